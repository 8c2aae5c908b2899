// A review can stay open for hours. Meanwhile, a Secret may go or a Raft member may fail.

import type { Problem } from '../base/errors.ts';
import { collect } from '../base/refuse.ts';
import { byCause } from '../checks/causes.ts';
import { paths } from '../cluster/api/paths.ts';
import { refuseGaps } from '../cluster/hiccups/complete-reads.ts';
import { findingProblems } from '../plan/findings/finding-problems.ts';
import type { Plan } from '../plan/plan.ts';
import { dangersOf, reasonOf } from '../plan/summary/dangers.ts';
import type { PlannedSecret } from '../values/secrets.ts';

const freshMilliseconds = 60_000;

/** Whether the checks must run again before a plan that was shown at this time is applied. */
export const isOldReview = ({ session }: Plan, shownAt: number): boolean =>
  session.now() - shownAt > freshMilliseconds;

interface Objection {
  /** A short clause that can follow "because". */
  readonly reason: string;
  readonly problems: readonly Problem[];
}

/** Plans again, and returns what now speaks against the reviewed plan. The new plan is never applied. */
export async function findObjection(reviewed: Plan): Promise<Objection | undefined> {
  const problems: Problem[] = [];
  const current = await collect(() => checkAgain(reviewed), problems);
  if (!current) return { reason: 'the plan could not be checked again', problems };

  // The user may have agreed to a lost majority, because the change is its repair.
  const loss = reviewed.preview.lostMajority ? undefined : current.preview.lostMajority;
  // No check misses one of our own Secrets, because a new plan creates it. The reviewed plan would not.
  const goneSecrets = newSecretsOf(current).filter(
    ({ pending }) => !newSecretsOf(reviewed).some((one) => one.pending.backend === pending.backend),
  );

  // The consent covers only the dangers that the review has shown.
  const seen = dangersOf(reviewed).map(({ level }) => level.danger);
  const unseen = dangersOf(current).filter(({ level }) => !seen.includes(level.danger));
  const failures = findingProblems(byCause(current.findings));

  problems.push(
    ...(failures.length > 0 ? failures : unseen.map((one) => ({ message: reasonOf(one) }))),
    ...(loss ? [{ message: loss.message }] : []),
    ...goneSecrets.map(({ name }) => ({ message: `Secret ${name} no longer exists.` })),
  );
  const reason = 'the cluster changed while the review was open';
  return problems.length > 0 ? { reason, problems } : undefined;
}

/** Like the first plan, this one may do without an optional read. But without the server, its checks have seen nothing. */
async function checkAgain({ session, planAgain }: Plan): Promise<Plan> {
  const current = await planAgain(session);
  await refuseGaps(session, ({ api }) => api.text(paths.version));
  return current;
}

const newSecretsOf = ({ change }: Plan): PlannedSecret[] =>
  change.secrets.filter(({ exists }) => !exists);
