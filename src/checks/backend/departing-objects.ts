import {
  allWorkloadsOf,
  type ManifestObject,
  resourcePolicyAnnotation,
} from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import { isInRelease } from '../../facts/own-objects.ts';
import { unwrapOptional } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { fail, orElse, orPass } from '../results.ts';
import { awaited } from '../shared/coming-later.ts';
import type { Check, CheckResult } from '../types.ts';
import { collections, type NeededObject, neededForRestart } from './needed-objects.ts';

type Departing = Pick<NeededObject, 'kind' | 'name'>;

/** This is no part of XV-202, because a job may skip that check for good. */
export const departingObjectsCheck: Check = {
  id: 'XV-212',
  category: 'backend',
  title: 'The change deletes nothing that the pods need',
  why: 'helm deletes a Secret, ConfigMap or ServiceAccount that leaves the release, even if the pods still name it. That happens if you remove it from extraObjects, or name the chart’s own Secret as an existing one. If an object of the release may create it again, such as an ExternalSecret, the check only warns.',
  fix: `Annotate the live object with ${resourcePolicyAnnotation}=keep, or stop referring to it.`,
  reads: 'the annotations of the objects that leave the release, if the rendered pods name them',
  anyChart: true,
  stopsHelm: true,
  applies: (input) => findDeparting(input).length > 0,
  run: async (input, cluster) => {
    const results = await cluster.ask('the objects that leave the release', (api) =>
      Promise.all(
        findDeparting(input).map(async (one) => {
          const path = `${collections[one.kind](input.target.namespace)}/${one.name}`;
          return judge(one, unwrapOptional(await api.get(path, anyObject)), input);
        }),
      ),
    );
    return orPass(results.flat(), 'helm keeps what the pods need.');
  },
};

/** Finds what the new pods name, and only the old manifest has. A step of the change keeps every PVC. */
function findDeparting({ target, objects, current }: CheckInput): Departing[] {
  const pullSecrets = allWorkloadsOf(objects)
    .flatMap(({ object }) => object.spec.template?.spec.imagePullSecrets ?? [])
    .map(({ name }): Departing => ({ kind: 'Secret', name }));
  const named = [...neededForRestart(objects), ...pullSecrets];
  return [...new Map(named.map((one) => [`${one.kind}/${one.name}`, one])).values()].filter(
    (one) =>
      one.kind !== 'PersistentVolumeClaim' &&
      isInRelease({ target, objects: current?.recorded ?? [] }, one) &&
      !isInRelease({ target, objects }, one),
  );
}

type Annotated = { readonly metadata: Pick<ManifestObject['metadata'], 'annotations'> };

function judge(one: Departing, live: Annotated | undefined, input: CheckInput): CheckResult[] {
  const { kind, name } = one;
  // A pre-hook replaces the live object before helm deletes it.
  const hook = input.hookObjects?.find((it) => it.kind === kind && it.metadata.name === name);
  const deleted = hook ?? live;
  if (!deleted || deleted.metadata.annotations[resourcePolicyAnnotation] === 'keep') return [];

  const message = `This change deletes ${kind} ${name}, but the pods still need it.`;
  const keep = `${resourcePolicyAnnotation}=keep`;
  const remedies = [
    hook
      ? { text: `Annotate its hook with “${resourcePolicyAnnotation}: keep”.` }
      : {
          text: 'Tell helm to keep it. It then no longer belongs to the release.',
          command: cmd`kubectl -n ${input.target.namespace} annotate --overwrite ${kind.toLowerCase()} ${name} ${keep}`,
        },
    ...(takesValues(input) ? [orElse('remove the reference to it from your values.')] : []),
  ];
  return [awaited(input, one, message) ?? fail(message, { remedies })];
}
