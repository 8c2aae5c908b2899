import type { Problem } from '../../base/errors.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { findAddress } from '../../cluster/api/address.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { describeHeld } from '../../cluster/objects/finalizers.ts';
import { nameInSentence } from '../../cluster/objects/identity.ts';
import { isPartOfRelease, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { isExpiringJob } from '../rollout/jobs.ts';
import { describeMoved } from './moved-kinds.ts';
import { repairCommand } from './repair-command.ts';

/** The live state of an object of the release. */
export interface ObjectState {
  readonly object: ManifestObject;
  /** The object's own namespace, or else the release's. */
  readonly namespace: string;
  /** `unknown`: the user may not read it. `not-served`: the cluster no longer serves its kind. */
  readonly state: 'present' | 'deleting' | 'missing' | 'not-served' | 'unknown';
  readonly finalizers: readonly string[];
  /** Set if the cluster serves its kind only in this other API version. */
  readonly servedAs?: string;
  /** The object with the spec and annotations that it has in the cluster. */
  readonly live?: ManifestObject;
}

/** Reads each object from the cluster, because helm's record only says what helm sent. */
export async function readObjectStates(
  api: ReadApi,
  { namespace: ofRelease }: Pick<CommandTarget, 'namespace'>,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<ObjectState[]> {
  return Promise.all(
    objects.filter(isPartOfRelease).map(async (object): Promise<ObjectState> => {
      const namespace = object.metadata.namespace ?? ofRelease;
      const address = await findAddress(api, ofRelease, object, signal);
      const moved = address.state === 'moved' && { servedAs: address.apiVersion };
      const base = { object, namespace, finalizers: [], ...moved };
      if (address.path === undefined) return { ...base, state: address.state };
      const found = await optional(api.get(address.path, anyObject, signal));
      if (!found.ok) return { ...base, state: 'unknown' };
      if (!found.value) return { ...base, state: 'missing' };
      const { deletionTimestamp, finalizers, annotations } = found.value.metadata;
      const metadata = { ...object.metadata, annotations };
      const live = { ...object, metadata, spec: found.value.spec };
      return { ...base, live, finalizers, state: deletionTimestamp ? 'deleting' : 'present' };
    }),
  );
}

/** Whether the object is one of these PVCs of the release's namespace. */
export const isOneOfClaims = (
  { object: { kind, metadata }, namespace }: ObjectState,
  claims: readonly { readonly name: string }[],
  target: Pick<CommandTarget, 'namespace'>,
): boolean =>
  kind === 'PersistentVolumeClaim' &&
  namespace === target.namespace &&
  claims.some(({ name }) => name === metadata.name);

/** Names the objects that are being deleted. */
export function nameDeleting(states: readonly ObjectState[], target: CommandTarget): string[] {
  return states
    .filter(({ state }) => state === 'deleting')
    .map(({ object }) => nameInSentence(object, target.namespace));
}

/** Explains what blocks the deletion of an object. */
function describeDeleting(state: ObjectState, target: CommandTarget): Problem {
  const { object, namespace, finalizers } = state;
  const resource = object.kind.toLowerCase();
  return describeHeld({ resource, name: object.metadata.name, namespace, finalizers }, target);
}

/** Explains why objects still exist after helm deleted them. */
export function leftProblems(states: readonly ObjectState[], target: CommandTarget): Problem[] {
  return states.flatMap((state): Problem[] => {
    if (state.state === 'deleting') return [describeDeleting(state, target)];
    if (state.state !== 'present') return [];
    return [
      {
        message: `${nameInSentence(state.object, target.namespace)} still exists, or exists again.`,
        why: 'helm has deleted it, so something else creates it: Flux, Argo CD or a pipeline.',
        next: 'Remove XERV there, too.',
      },
    ];
  });
}

/**
 * Reports objects of the release that are missing, being deleted, or of a kind or API version that
 * is no longer served. Objects that the user may not read count as fine, and so do Jobs that their TTL removes.
 */
export function objectProblems(states: readonly ObjectState[], target: CommandTarget): Problem[] {
  const lasting = states.filter(({ object }) => !isExpiringJob(object));
  const named = (wanted: ObjectState['state']) =>
    lasting
      .filter(({ state }) => state === wanted)
      .map(({ object }) => nameInSentence(object, target.namespace));
  const missing = named('missing');
  const unserved = named('not-served');
  const gone = states.filter(({ state }) => state === 'not-served').map(({ object }) => object);
  const moved = states.flatMap(({ object, servedAs }) => (servedAs ? { ...object, servedAs } : []));

  return [
    ...(missing.length > 0
      ? [
          {
            message: `Missing in the cluster: ${missing.join(', ')}.`,
            why: 'They belong to the release.',
            next: advise('Create them', ownCommand(target, 'upgrade')),
          },
        ]
      : []),
    ...(unserved.length > 0
      ? [
          {
            message: `The cluster no longer serves the kind of ${unserved.join(', ')}.`,
            why: 'Its CustomResourceDefinition was deleted after the install. helm can neither change nor remove the release.',
            next: advise(
              'Install it again, or remove the object from helm’s record',
              repairCommand(target, 'upgrade', gone),
            ),
          },
        ]
      : []),
    ...(moved.length > 0
      ? [
          {
            message: `The cluster serves ${describeMoved(moved)}.`,
            why: 'helm’s record names the old version, so helm can neither change nor remove the release.',
            next: advise(
              'Write the served version in your values files, and repair the record',
              repairCommand(target, 'upgrade', gone),
            ),
          },
        ]
      : []),
    ...lasting
      .filter(({ state }) => state === 'deleting')
      .map((state) => describeLeaving(state, target)),
  ];
}

/** The release still needs this object. A PVC has advice of its own, because a new one would be empty. */
function describeLeaving(state: ObjectState, target: CommandTarget): Problem {
  const problem = describeDeleting(state, target);
  if (state.object.kind === 'PersistentVolumeClaim') return problem;
  const again = advise('Once it is gone, create it again', ownCommand(target, 'upgrade'));
  return { ...problem, next: `${problem.next}\n${again}` };
}
