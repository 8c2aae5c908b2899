import { counted } from '../../base/text.ts';
import { memberClaims } from '../../cluster/objects/stateful-set-claims.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { claims } from '../../facts/reads/claims.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import { storageClasses } from '../../facts/reads/storage-classes.ts';
import { awaitAll } from '../../facts/reads.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { fail, fixText, orElse, pass } from '../results.ts';
import { bytesText } from '../shared/amounts.ts';
import {
  type Quota,
  type Shortage,
  shortagesOf,
  shortageText,
  withoutScopes,
} from '../shared/quotas.ts';
import { fewerReplicas } from '../shared/workloads.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import { type NewClaim, newClaims, storageClassPath } from './claims.ts';
import { possibleSizes, type SizeRange } from './possible-volumes.ts';

/** Do not suggest smaller volumes than this. */
const minVolumeSize = 2 ** 30;

/** Quotas on volumes. */
export const volumeQuotaChecks: readonly Check[] = [
  {
    id: 'XV-309',
    category: 'storage',
    title: 'The namespace’s quota has room for the volumes',
    why: 'A StatefulSet’s PVCs are created pod by pod, long after helm reported success. If the quota refuses one, its pod and those after it are never created.',
    fix: 'Use fewer replicas, or smaller volumes in a new release. Or ask the namespace’s owner to raise the quota.',
    reads:
      'the namespace’s quotas on storage and PVCs, and their usage; PVCs that are rendered or made from a template, and existing ones',
    applies: ({ objects }) => newClaims(objects, []).length > 0,
    run: async (input, cluster) => {
      const found = await cluster.read(quotas);
      if (found.length === 0) return pass('The namespace has no quota.');
      const isByClass = found.some(({ hard }) =>
        Object.keys(hard).some((key) => key.includes('.storageclass.')),
      );
      const [existing, classes = []] = await awaitAll([
        cluster.read(claims),
        isByClass ? cluster.ifKnown(storageClasses) : Promise.resolve([]),
      ]);
      const names = existing.map(({ name }) => name);
      const added = newClaims(input.objects, names);
      if (added.length === 0) return pass('No volume is new.');
      // XV-308 reports several default classes.
      const usual = classes.find(({ isDefault }) => isDefault)?.name;
      const short = volumeShortages(found, added, usual);
      const fits = (changed: readonly NewClaim[]) =>
        volumeShortages(found, changed, usual).length === 0;
      return short.length === 0
        ? pass(`There is room for ${counted(added.length, 'volume')}.`)
        : describe(input, added, short, fits, await possibleSizes(input, cluster));
    },
  },
];

/** Source: https://kubernetes.io/docs/concepts/policy/resource-quotas/#quota-for-storage */
export function volumeShortages(
  quotas: readonly Quota[],
  claims: readonly NewClaim[],
  defaultClass: string | undefined,
): readonly Shortage[] {
  return shortagesOf(withoutScopes(quotas), (name) => {
    const [, ofClass, resource = name] =
      /^(.+)\.storageclass\.storage\.k8s\.io\/(.+)$/.exec(name) ?? [];
    const counted = claims.filter(
      ({ storageClass }) => ofClass === undefined || (storageClass || defaultClass) === ofClass,
    );
    if (resource === 'requests.storage') return counted.reduce((sum, { size }) => sum + size, 0);
    return /^(count\/)?persistentvolumeclaims$/.test(resource) ? counted.length : undefined;
  });
}

function describe(
  input: CheckInput,
  claims: readonly NewClaim[],
  short: readonly Shortage[],
  fits: (claims: readonly NewClaim[]) => boolean,
  sizes: SizeRange,
): CheckResult {
  const { values } = input;
  const remedies: Remedy[] = [];

  const path = storageClassPath(values)?.slice(0, -1);
  const ofSizes = short.filter(({ resource }) => resource.endsWith('requests.storage'));
  const share = Math.min(...ofSizes.map(({ left }) => Math.floor(left / claims.length)));
  const size = Math.floor(Math.min(share, sizes.max) / minVolumeSize) * minVolumeSize;
  if (path && ofSizes.length === short.length && size >= Math.max(minVolumeSize, sizes.min))
    if (fits(claims.map((claim) => ({ ...claim, size }))))
      remedies.push({
        text: `Use volumes of ${bytesText(size)}.`,
        changes: [{ path: [...path, 'size'], value: bytesText(size) }],
      });

  const [main] = scheduledWorkloads(input.objects);
  if (values.dispatch.backend === 'raft' && main) {
    const count = fewerReplicas(input, main.replicas).find((fewer) => {
      const unneeded = memberClaims(main.name, fewer, main.replicas);
      return fits(claims.filter(({ name }) => !unneeded.includes(name)));
    });
    if (count)
      remedies.push({
        ...(remedies.length > 0
          ? orElse(`run ${count} of ${values.replicaCount} replicas.`)
          : { text: `Run ${count} of ${values.replicaCount} replicas.` }),
        changes: [{ path: ['replicaCount'], value: count }],
      });
  }

  remedies.push(fixText(remedies.length > 0, 'ask the namespace’s owner to raise the quota.'));
  return fail('The namespace’s quota has no room for all volumes.', {
    evidence: short.map(shortageText),
    remedies,
  });
}
