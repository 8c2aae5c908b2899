import { isProgram } from '../../cluster/objects/field-managers.ts';
import { describeName, idOf, idsOf, workloadId } from '../../cluster/objects/identity.ts';
import { isBuiltIn, workloadsOf } from '../../cluster/objects/manifest.ts';
import { otherObjects, xervClaim } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { ManualChange } from '../../facts/reads/change.ts';
import { ReadError } from '../../facts/reads.ts';
import { findUnreadable } from '../../facts/unreadable.ts';
import { mayScaleToZero, readLiveAutoscalers } from '../../release/autoscalers/autoscalers.ts';
import type { FieldChange } from '../../release/preview.ts';
import { restartedAt } from '../../release/rollout/pod-template.ts';
import { isSmaller } from '../../values/quantity.ts';
import { getNode, isTree, type Tree } from '../../values/tree.ts';
import { hasValue, withEncodedData } from './apply-locally.ts';
import { managersOf, readField, readParent } from './field-path.ts';
import { namesOf, plannable } from './fields.ts';
import { keepReplicas, type ObjectsInput, planObjects } from './objects.ts';
import { readLiveObjects } from './read-live.ts';
import { findStuckPorts, isDisownedByPatch, type PortsInput } from './stuck-ports.ts';

export interface ManualChangesInput
  extends Pick<PortsInput, 'wanted' | 'recorded' | 'newest' | 'serverSide'> {
  readonly namespace: string;
  /** The API server's dry-run results. */
  readonly dryRuns: Promise<ObjectsInput['dryRuns']>;
  /** Whether helm has applied all of the recorded objects. */
  readonly isDeployed: boolean;
}

/**
 * Finds the manual changes that a change of the release would revert. helm 4 refuses to, and
 * helm 3 does it without a word. A field whose value stays the same does not count.
 */
export async function findManualChanges(
  api: ReadApi,
  input: ManualChangesInput,
  signal?: AbortSignal,
): Promise<ManualChange[]> {
  const { namespace, wanted, recorded, serverSide, isDeployed } = input;
  const before = new Map(
    recorded.map((object) => [idOf(object, namespace), object as unknown as Tree]),
  );
  const [live, dryRuns] = await Promise.all([
    readLiveObjects(
      api,
      namespace,
      wanted.filter((object) => before.has(idOf(object, namespace))),
      signal,
    ),
    input.dryRuns,
  ]);
  for (const object of live.values())
    if (object.state === 'unknown') throw new ReadError('failed', object.why);

  const unreadable = findUnreadable(recorded).map(({ object }) => idOf(object, namespace));
  // A controller that updates its custom resource drops the fields that are `false`.
  const custom = idsOf(
    recorded.filter((object) => !isBuiltIn(object)),
    namespace,
  );
  const extra = idsOf(otherObjects(recorded), namespace);
  const kept = keepReplicas({ namespace, wanted, dryRuns, recorded, live });
  const planned = planObjects({ ...kept, serverSide });
  const found = planned.flatMap(({ id, action, changes, ...name }): ManualChange[] => {
    const object = live.get(id);
    const given = before.get(id);
    if (action !== 'changed' || object?.state !== 'present' || !given) return [];
    // `plannable` drops kubectl's copy of the object from the annotations.
    const [inRelease, inCluster] = [plannable(withEncodedData(given)), plannable(object.object)];
    return changes
      .filter((change) => !isRestart(change) && !isOmittedZero(change, given))
      .map(({ path }) => ({
        id,
        object: describeName(name),
        path,
        by: managersOf(object.object, path).filter((manager) => !isProgram(manager)),
        release: readField(inRelease, path),
        live: readField(inCluster, path),
        namesBeside: namesOf([readParent(inRelease, path), readParent(inCluster, path)]),
        ...((extra.has(id) || name.namespace !== undefined) && { isExtra: true }),
      }))
      .filter(({ path, by, release, live: current }) => {
        if (hasValue(current, release, custom.has(id))) return false;
        // The API server itself may have dropped a field that we cannot read.
        if (current === undefined && unreadable.includes(id)) return false;
        if (release !== undefined && isDisownedByPatch(object.object, path)) return isDeployed;
        // Nobody owns a field that was removed, nor replicas that were scaled to zero.
        return current === undefined || (current === 0 && release !== undefined)
          ? isDeployed
          : by.length > 0;
      }) as ManualChange[];
  });

  const ports = findStuckPorts({ ...input, live, dryRuns });
  const others = found.filter(
    ({ id, path }) => !ports.some((port) => port.id === id && port.path === path),
  );
  return withoutIdleZero(api, input, [...ports, ...markGrownVolume(others, input)], signal);
}

/** Marks the growth of the chart's PVC. It leaves it out if the PVC is to grow further, which loses nothing. */
function markGrownVolume(
  changes: readonly ManualChange[],
  { wanted, namespace }: ManualChangesInput,
): ManualChange[] {
  const claim = xervClaim(wanted);
  return changes.flatMap((change): ManualChange[] => {
    const { id, path, live } = change;
    if (!claim || id !== idOf(claim, namespace) || path !== 'spec.resources.requests.storage')
      return [change];
    const wantedSize = String(getNode(claim, path.split('.')));
    return isSmaller(wantedSize, String(live)) ? [{ ...change, isGrownVolume: true }] : [];
  });
}

/** Zero replicas have no field manager, so only XERV's autoscalers can tell whether a person set them. */
async function withoutIdleZero(
  api: ReadApi,
  { namespace, recorded }: ManualChangesInput,
  changes: ManualChange[],
  signal: AbortSignal | undefined,
): Promise<ManualChange[]> {
  const [main] = workloadsOf(recorded);
  if (!main) return changes;
  const isZero = ({ id, path, live }: ManualChange) =>
    id === workloadId(main, namespace) && path === 'spec.replicas' && live === 0;
  const isIdle =
    changes.some(isZero) && mayScaleToZero(await readLiveAutoscalers(api, namespace, main, signal));
  return isIdle ? changes.filter((change) => !isZero(change)) : changes;
}

/** `kubectl rollout restart` changes the pod template, but no setting that could be lost. */
function isRestart({ path, before }: FieldChange): boolean {
  const keys = path.endsWith('.annotations') && isTree(before) ? Object.keys(before) : [path];
  return keys.every((key) => key.includes(restartedAt));
}

/**
 * Whether a field is absent only because the API server omits most that are 0, false or empty.
 * If the dry run brings the same value back, the server does store it, so someone has removed it.
 */
function isOmittedZero({ path, before, after }: FieldChange, recorded: Tree): boolean {
  const value = readField(recorded, path);
  return before === undefined && !value && after !== value;
}
