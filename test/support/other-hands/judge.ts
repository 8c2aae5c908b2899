import type { ExpectStatic } from 'vitest';
import type { Problem } from '../../../src/base/errors.ts';
import { exitCodes } from '../../../src/base/exit-codes.ts';
import { outcomeOf } from '../on-cluster.ts';
import { runProgram } from '../run.ts';
import { observe, untilHarmed, untilSettled } from './observe.ts';
import { type Cell, type Command, commands, type Row } from './row.ts';
import type { Stage } from './stage.ts';

export interface Play {
  readonly row: Row;
  readonly stage: Stage;
  readonly expect: ExpectStatic;
}

interface Answer {
  readonly code: number;
  readonly problems: readonly Problem[];
  /** The ids of the failed checks. */
  readonly failed: readonly string[];
  /** For the message of a failed assertion. */
  readonly summary: string;
}

/** Each replaces all pods. Plain helm does not record that a revision ran, so `rollback` needs its number. */
const commandLines: Readonly<Record<Command, readonly string[]>> = {
  restart: ['restart'],
  rollback: ['rollback', '1'],
  upgrade: ['upgrade', '--set=podAnnotations.round=third'],
};

/** For a rollout that cannot finish. */
const shortWait = '--timeout=5s';

/** Makes a row's change, and runs its commands. Refusals come first, because they leave the release as it is. */
export async function judgeRow(play: Play): Promise<void> {
  const { row, stage } = play;
  const cells = commands.flatMap((command) => {
    const cell = row.cells?.[command];
    return cell ? [{ command, cell }] : [];
  });
  const failed = new Map<Command, readonly string[]>();

  await row.change(stage);
  for (const { command, cell } of cells)
    if (cell.result === 'refuses') failed.set(command, await expectRefusal(play, command, cell));

  const writing = cells.filter(({ cell }) => cell.result !== 'refuses');
  for (const [index, { command, cell }] of writing.entries()) {
    if (index > 0) await row.change(stage);
    await (cell.result === 'stalls' ? expectStall(play, command) : expectRun(play, command));
  }

  if (!row.skipped) return;
  if (writing.length > 0) await row.change(stage);
  const [command, harm] = row.skipped;
  const before = await observe(stage);
  const skips = (failed.get(command) ?? []).map((id) => `--skip-check=${id}=test`);
  const consent = harm === 'volume lost' ? ['--confirm=xerv:data'] : [];
  const { code, summary } = await ask(play, command, ...skips, ...consent, shortWait);
  play.expect([exitCodes.done, exitCodes.applyFailed], summary).toContain(code);
  await untilHarmed(stage, harm, before);
}

async function ask({ row, stage }: Play, command: Command, ...flags: string[]): Promise<Answer> {
  const own = command === 'restart' ? [] : (row.flags ?? []);
  const args = [...commandLines[command], ...own, ...flags, '--yes', '--output=json'];
  const result = await stage.run(args);
  const { code, stderr } = result;
  const { problems = [], message } = outcomeOf(result) as {
    problems?: Problem[];
    message?: string;
  };
  const failed = [...new Set(problems.flatMap(({ where }) => where?.match(/^XV-\d+$/) ?? []))];
  const summary = `${args.join(' ')} exited with ${code}: ${stderr || message}\n`;
  return { code, problems, failed, summary };
}

type Refusal = Extract<Cell, { result: 'refuses' }>;

/** @returns the ids of the failed checks */
async function expectRefusal(play: Play, command: Command, { checks }: Refusal) {
  const { row, stage, expect } = play;
  const before = await observe(stage);

  const { code, problems, failed, summary } = await ask(play, command, shortWait);

  expect({ code, ...(await observe(stage)) }, summary).toEqual({
    code: exitCodes.notReady,
    ...before,
  });
  if (checks.length > 0) expect.soft(failed, summary).toContainEqual(expect.toBeOneOf([...checks]));
  if (command === 'upgrade') return failed;

  const advice = problems.map(({ next = '' }) => next).join('\n');
  expect.soft(await findForeignFlags(command, advice), summary).toEqual([]);
  if (row.needsOwner) expect.soft(advice, summary).not.toMatch(/deploy upgrade\b(?!.*--set)/);
  return failed;
}

/** Finds the flags that advice gives to a command, although its help does not list them. */
async function findForeignFlags(command: Command, advice: string): Promise<string[]> {
  const flagsIn = (text: string): string[] => text.match(/(?<![\w-])--[a-z][a-z-]*/g) ?? [];
  const isForOthers = new RegExp(`\\b(kubectl|istioctl|helm|xerv-deploy (?!${command}\\b))`);
  const flags = advice
    .replaceAll('\\\n', '')
    .split(/\n|&&/)
    .filter((line) => !isForOthers.test(line))
    .flatMap(flagsIn);
  if (flags.length === 0) return [];
  const known = flagsIn((await runProgram([command, '--help'])).stdout);
  return flags.filter((flag) => !known.includes(flag));
}

async function expectRun(play: Play, command: Command): Promise<void> {
  const { row, stage, expect } = play;
  const before = await observe(stage);

  const { code, summary } = await ask(play, command);

  expect(code, summary).toBe(exitCodes.done);
  await untilSettled(stage);
  const now = await observe(stage);
  expect(
    now.ready.filter((uid) => before.ready.includes(uid)),
    summary,
  ).toEqual([]);
  expect(now.volumes, summary).toEqual(before.volumes);
  expect(now.proxies, summary).toBe(before.proxies > 0 ? now.ready.length : 0);
  // A rollback also undoes the replicas of the second revision.
  if (!row.secondValues?.replicaCount) expect(now.ready, summary).toHaveLength(before.ready.length);
}

async function expectStall(play: Play, command: Command): Promise<void> {
  const { stage, expect } = play;
  const { ready, volumes } = await observe(stage);

  const { code, summary } = await ask(play, command, shortWait);

  expect(code, summary).toBe(exitCodes.applyFailed);
  expect(await observe(stage), summary).toMatchObject({ ready, volumes });
}
