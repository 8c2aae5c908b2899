// A deleted PVC, or a damaged file system, lasts only while its pod runs. Every step declares the pods that
// it may stop, so one rule protects such a volume in an upgrade, a rollback and a restart.

import type { Step } from '../../apply/steps/step.ts';
import { unanswered } from '../../checks/results.ts';
import { toFindings } from '../../checks/run.ts';
import {
  isRetained,
  type TerminatingClaim,
  terminatingProblems,
} from '../../checks/shared/describe-terminating.ts';
import {
  judgeTerminating,
  terminatingClaims,
  terminatingClaimsCheck,
  warnOfDamaged,
} from '../../checks/storage/outlasting-volumes.ts';
import type { Finding } from '../../checks/types.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { ApiResult } from '../../cluster/types.ts';
import type { PlannedData } from '../../release/preview.ts';
import { oneLine } from '../../release/rollout/causes/possible-cause.ts';
import { claimsOfPod } from '../../release/rollout/pod-state.ts';
import type { Target } from '../../release/target.ts';
import { claimsInUse } from '../../release/volumes/claim-sizes.ts';
import { type ReleaseClaim, readReleaseClaims } from '../../release/volumes/claims.ts';
import { findTerminating } from '../../release/volumes/terminating.ts';
import { withTerminating } from '../compare/data.ts';

interface TerminatingInput {
  readonly target: Target;
  readonly running: readonly ManifestObject[];
  readonly claims: ApiResult<readonly ReleaseClaim[]>;
  /** The release's pods. An ended pod counts, because it keeps its PVCs, too. */
  readonly pods: readonly Pod[];
  /** Whether further pods may stop, which could not be read. */
  readonly hasUnknownPods?: boolean;
  readonly steps: readonly Step[];
  /** What happens to the PVCs if nobody has deleted them. */
  readonly data: readonly PlannedData[];
}

interface TerminatingPlan {
  /** The results of XV-312, for `withTerminatingFindings`. */
  readonly findings: readonly Finding[];
  readonly data: readonly PlannedData[];
  /** The same steps. They do not start if someone deletes a PVC after the review. */
  readonly steps: readonly Step[];
}

/** Judges what the steps do to the PVCs that are being deleted, or whose file system has failed to grow. */
export function planTerminatingClaims(input: TerminatingInput): TerminatingPlan {
  const { target, running, claims, pods, hasUnknownPods, steps, data } = input;
  const mounted = [...claimsInUse(running), ...pods.flatMap(claimsOfPod)];
  if (mounted.length === 0) return { findings: [], data, steps };
  if (!claims.ok) {
    const results = unanswered(terminatingClaims.words, [claims]);
    return {
      findings: toFindings(terminatingClaimsCheck, results, { target }),
      data,
      steps,
    };
  }

  const stops = steps.flatMap(({ stops = [], deletesEnded = [] }) => [...stops, ...deletesEnded]);
  const unmounted = hasUnknownPods
    ? mounted
    : pods.filter(({ metadata }) => stops.includes(metadata.name)).flatMap(claimsOfPod);
  const terminating = findTerminating(claims.value);
  const stopping = terminating.filter(({ name }) => unmounted.includes(name));
  const planned = withTerminating(data, terminating, stopping);

  const damaged = claims.value.flatMap(({ name, openGrowth: growth }) =>
    growth?.state === 'damaged' && unmounted.includes(name)
      ? [{ name, error: oneLine(growth.error) }]
      : [],
  );
  const results = [...warnOfDamaged(damaged), ...judgeTerminating(terminating, stopping)];

  const announced = planned.filter(({ fate }) => fate === 'deleted').map(({ claim }) => claim);
  const guarded = unmounted.filter((name) => !announced.includes(name));
  const claimsPrecondition = noneDeletedSince(input, guarded, stopping);
  return {
    findings: toFindings(terminatingClaimsCheck, results, { target }),
    data: planned,
    steps: guarded.length > 0 ? steps.map((step) => ({ ...step, claimsPrecondition })) : steps,
  };
}

/** Replaces the results that XV-312 gave before the steps were chosen. */
export const withTerminatingFindings = (
  findings: readonly Finding[],
  judged: readonly Finding[],
): Finding[] => [...findings.filter(({ check }) => check !== terminatingClaimsCheck.id), ...judged];

/** @param reviewed the PVCs that the review has named, which stay harmless only while they are retained */
function noneDeletedSince(
  { target, running }: TerminatingInput,
  names: readonly string[],
  reviewed: readonly TerminatingClaim[],
): NonNullable<Step['claimsPrecondition']> {
  const isReviewed = (claim: TerminatingClaim) =>
    isRetained(claim) && reviewed.some(({ name }) => name === claim.name);
  return async ({ api, access }) => {
    const claims = await readReleaseClaims(api, target, running);
    if (!claims.ok)
      return { failure: describeApiFailure(claims.failure, { doing: 'read the PVCs', access }) };
    const deleted = findTerminating(claims.value).filter(
      (claim) => names.includes(claim.name) && !isReviewed(claim),
    );
    return terminatingProblems(deleted, target)[0];
  };
}
