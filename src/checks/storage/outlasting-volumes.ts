import * as z from 'zod/mini';
import { joinWithAnd } from '../../base/text.ts';
import { foreignClaimNames } from '../../cluster/objects/manifest.ts';
import { defineRead } from '../../facts/reads.ts';
import { fail, orPass, warn } from '../results.ts';
import {
  describeRisk,
  describeTerminating,
  isRetained,
  nameTerminating,
  rescueRemedies,
  type TerminatingClaim,
} from '../shared/describe-terminating.ts';
import type { Check, CheckResult } from '../types.ts';
import { newClaims } from './claims.ts';

/** The command supplies this read, because it knows which PVCs belong to the release. */
export const terminatingClaims = defineRead({
  name: 'terminatingClaims',
  words: 'whether a PVC is being deleted',
  isSaved: false,
  schema: z.custom<readonly TerminatingClaim[]>(),
});

/**
 * Only the steps of a change say which pods stop, and they are chosen after the checks. So `run` only
 * warns, and a plan replaces its result: see `plan/steps/protect-volumes.ts`.
 */
export const terminatingClaimsCheck: Check = {
  id: 'XV-312',
  category: 'storage',
  title: 'The volumes outlast their pods',
  why: 'Kubernetes keeps a deleted PVC only while a pod mounts it. When that pod stops, the volume is deleted, unless its reclaim policy is Retain. So this check fails an upgrade, rollback or restart that may stop the pod. With Retain it warns, because XERV does not find the volume again by itself. `check` only warns. A change also gets a warning if it may stop a pod whose file system has failed to grow, because the next pod may be unable to mount it.',
  fix: 'Set the reclaim policy of the PersistentVolume to Retain, which may need a cluster admin. Then follow “When a PVC is being deleted” in docs/volumes.md. If a file system has failed to grow, back up its data, and ask a cluster admin to check it.',
  reads:
    'the PVCs that the pods mount, and the reclaim policy of their volumes; in a change, also their conditions',
  anyChart: true,
  danger: { name: 'data' },
  applies: ({ current }) => {
    const running = current?.running ?? [];
    return newClaims(running, []).length + foreignClaimNames(running).length > 0;
  },
  run: async (_, cluster) => judgeTerminating(await cluster.read(terminatingClaims), []),
};

/** @param stopping those of the PVCs whose pods the change may stop */
export function judgeTerminating(
  claims: readonly TerminatingClaim[],
  stopping: readonly TerminatingClaim[],
): readonly CheckResult[] {
  const erased = stopping.filter((claim) => !isRetained(claim));
  const retained = stopping.filter(isRetained);
  const staying = claims.filter((claim) => !stopping.includes(claim));

  const results: CheckResult[] = [];
  if (erased.length > 0)
    results.push(fail(`${describeStop(erased)} The data is then lost.`, detailsOf(erased)));
  if (retained.length > 0)
    results.push(
      warn(
        `${describeStop(retained)} The data is retained, but XERV will not find it again by itself.`,
        detailsOf(retained),
      ),
    );
  if (staying.length > 0)
    results.push(
      warn(`${nameTerminating(staying)}. ${describeRisk(staying)}`, {
        ...detailsOf(staying),
        withoutTypedName: true,
      }),
    );
  return orPass(results, 'No PVC is being deleted.');
}

/**
 * Warns of the PVCs whose file system has failed to grow, and whose pods may stop. It never fails, because
 * a repair may need that restart.
 */
export function warnOfDamaged(claims: readonly { name: string; error: string }[]): CheckResult[] {
  if (claims.length === 0) return [];
  const names = joinWithAnd(claims.map(({ name }) => name));
  const subject =
    claims.length === 1 ? `file system of PVC ${names} has` : `file systems of PVCs ${names} have`;
  return [
    warn(
      `The ${subject} failed to grow. If this change stops a pod, the next one may be unable to mount its volume.`,
      {
        evidence: claims.slice(0, 1).map(({ error }) => error),
        remedies: [
          { text: 'First back up the data, and ask a cluster admin to check the file system.' },
        ],
      },
    ),
  ];
}

const describeStop = (claims: readonly TerminatingClaim[]): string =>
  `${nameTerminating(claims)}, and this change may stop ${claims.length === 1 ? 'its pod' : 'their pods'}.`;

const detailsOf = (claims: readonly TerminatingClaim[]) => ({
  evidence: claims.map(describeTerminating),
  remedies: rescueRemedies(claims),
});
