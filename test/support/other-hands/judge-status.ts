import { exitCodes } from '../../../src/base/exit-codes.ts';
import { askStatus, type StatusAnswer } from '../ask-status.ts';
import type { Play } from './judge.ts';
import { untilSettled } from './observe.ts';
import { calm } from './row.ts';

/** Makes a row's change. `status` must name it once, and be calm after the user has followed its advice. */
export async function judgeStatus(play: Play): Promise<void> {
  const { row, stage, expect } = play;
  const { code, names, headline, chooses = /./, fillsIn, byHand } = row.status;
  await row.change(stage);

  const answer = await askStatus(stage.run);

  const summary = JSON.stringify(answer, undefined, 2);
  const said = answer.statements.map(({ text }) => text);
  expect.soft(answer.code, summary).toBe(code);
  expect.soft(said, summary).toEqual(names.map((name) => expect.stringMatching(name)));
  if (headline) expect.soft(answer.headline).toMatch(headline);
  expectAllChecked(play, answer);
  if (row.status === calm) return expect(answer.health, summary).toBe('healthy');

  const commands = answer.statements.flatMap(
    ({ commands }) =>
      commands.find((command) => !onlyReads(command) && chooses.test(command)) ?? [],
  );
  for (const command of new Set(commands)) await follow(play, fillsIn?.(command, stage) ?? command);
  await byHand?.(stage);
  await untilSettled(stage);

  await expectCalm(play, summary);
}

const onlyReads = (command: string): boolean => /^kubectl .*\b(get|describe|logs) /.test(command);

/** The user gives consent. An admin runs kubectl for an editor. */
async function follow({ stage, expect }: Play, command: string): Promise<void> {
  const line = command.startsWith('kubectl')
    ? `export KUBECONFIG='${stage.cluster.kubeconfigs.admin}'; ${command}`
    : `${command} --yes`;
  const { code, stdout, stderr } = await stage.paste(line);
  expect(code, `${command}\n${stdout}${stderr}`).toBe(exitCodes.done);
}

/** An editor may not read the nodes, and `status` says so in one line. */
function expectAllChecked({ row, expect }: Play, { unchecked }: StatusAnswer): void {
  if (row.user) expect.soft(unchecked ?? '').not.toMatch(/\n|in time/);
  else expect.soft(unchecked).toBeUndefined();
}

async function expectCalm(play: Play, before: string): Promise<void> {
  // Admission works from caches, so it may refuse the next pod once more.
  const first = await askStatus(play.stage.run);
  const answer = first.statements.length > 0 ? await askStatus(play.stage.run) : first;
  play
    .expect(answer, `After the advice of ${before}`)
    .toMatchObject({ code: exitCodes.done, health: 'healthy', statements: [] });
  expectAllChecked(play, answer);
}
