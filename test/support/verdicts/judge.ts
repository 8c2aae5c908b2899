import { exitCodes } from '../../../src/base/exit-codes.ts';
import { crash, type Release, skipRoomChecks, type Verdict } from './release.ts';
import type { Rollout } from './rollout.ts';

export interface Judgement {
  readonly ruling: 'completed' | 'failed rightly' | 'exempt' | 'wrong';
  readonly why: string;
  readonly verdict: Verdict;
}

interface Attempt {
  readonly result: 'done' | 'failed' | 'refused';
  readonly verdict: Verdict;
}

/** How long Kubernetes gets to complete a change that we have given up. */
const patienceSeconds = 180;
/** The 120 seconds of a stall, less the time by which two watches on a busy machine may differ. */
const stallSeconds = 115;

const newPods = '--set=podAnnotations.round=second';

/** Makes the change with the program, and lets Kubernetes and helm judge its verdict. */
export async function judge(release: Release, { change, replicas }: Rollout): Promise<Judgement> {
  const { result, verdict } = await attempts[change](release);
  const rule = (ruling: Judgement['ruling'], why: string) => ({ ruling, why, verdict });
  if (result === 'done')
    return (await release.completesWithin(0))
      ? rule('completed', `It took ${release.secondsSinceChange()} s.`)
      : rule('wrong', 'We reported success before Kubernetes had completed it.');

  const still = release.stillSeconds();
  const mayStall = hasQuotaWarning(verdict) && change !== 'rollback to refused pods';
  if (result === 'failed' && mayStall && still >= stallSeconds)
    return rule('exempt', `We warned, and it stood still for ${still} s.`);

  const { now, before } = release.readyPods();
  if (result === 'failed' && change.includes('rollback') && now < Math.min(before, replicas))
    return rule('wrong', `We let a rollback through that left ${now} of ${before} ready pods.`);

  const ours =
    result === 'failed'
      ? `We failed it after ${release.secondsSinceChange()} s, and it stood still for ${still} s.`
      : 'We refused it, so helm made the change.';
  if (result === 'refused')
    await (change.includes('upgrade') ? release.helmUpgrade(newPods) : release.helmRollback());
  return (await release.completesWithin(patienceSeconds))
    ? rule('wrong', `${ours} Kubernetes completed it in ${release.secondsSinceChange()} s.`)
    : rule('failed rightly', `${ours} Kubernetes did not complete it.`);
}

const hasQuotaWarning = ({ stdout }: Verdict): boolean =>
  stdout.includes('"level":"warning","message":"XV-802: ');

/**
 * Upgrades to pods that crash. Without spare room the checks may refuse that, which would leave
 * nothing to roll back. It skips them only then, because a skip could also cover the rollback.
 * The new pod may then fit on no node, for which the program would wait five minutes.
 */
async function breakRelease({ run }: Release, ...flags: string[]): Promise<Verdict> {
  let verdict = await run('upgrade', crash, ...flags);
  if (verdict.code === exitCodes.notReady)
    verdict = await run('upgrade', crash, ...flags, ...skipRoomChecks, '--timeout=45s');
  if (verdict.code !== exitCodes.applyFailed) throw unexpected(verdict);
  return verdict;
}

async function runSecondRevision({ helmUpgrade, completesWithin }: Release): Promise<void> {
  // Recreate needs no spare room, and the rollback brings the first strategy back.
  await helmUpgrade(
    newPods,
    '--set=updateStrategy.type=Recreate,updateStrategy.rollingUpdate=null',
  );
  if (!(await completesWithin(patienceSeconds)))
    throw new Error('The second revision did not start.');
}

/** Plain helm does not record that a revision ran, so the program needs its number. */
const rollBackToFirst = async ({ run }: Release) => readExitCode(await run('rollback', '1'));

const attempts: Readonly<Record<Rollout['change'], (release: Release) => Promise<Attempt>>> = {
  upgrade: async ({ run }) => readExitCode(await run('upgrade', newPods)),

  'corrected upgrade': async (release) => {
    await breakRelease(release);
    return readExitCode(
      await release.run('upgrade', newPods, crash.replace('crash-loop', 'slow-start')),
    );
  },

  rollback: async (release) => {
    await runSecondRevision(release);
    return rollBackToFirst(release);
  },

  'rollback to refused pods': async (release) => {
    await runSecondRevision(release);
    await release.refusePods();
    return rollBackToFirst(release);
  },

  'rollback of a crash': async (release) => {
    await breakRelease(release);
    return readExitCode(await release.run('rollback'));
  },

  'automatic rollback': async (release) => {
    const verdict = await breakRelease(release, '--rollback-on-failure');
    const { result } = verdict.outcome.rollback ?? {};
    if (result === 'restored') return { result: 'done', verdict };
    if (result === 'skipped') return { result: 'refused', verdict };
    if (result === 'failed') return { result: 'failed', verdict };
    throw unexpected(verdict);
  },
};

function readExitCode(verdict: Verdict): Attempt {
  if (verdict.code === exitCodes.done) return { result: 'done', verdict };
  if (verdict.code === exitCodes.notReady) return { result: 'refused', verdict };
  if (verdict.code === exitCodes.applyFailed) return { result: 'failed', verdict };
  throw unexpected(verdict);
}

const unexpected = ({ code, outcome, stderr }: Verdict): Error =>
  new Error(`Unexpected end with exit code ${code}: ${JSON.stringify(outcome)}\n${stderr}`);
