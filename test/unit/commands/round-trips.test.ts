// With a distant API server, a command takes as long as its longest chain of requests.
// Before you raise a number, try to send the new request together with an earlier one: see src/plan/prefetch.ts.

import { expect, test } from 'vitest';
import { recordRoundTrips } from '../../support/memory/far-away.ts';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { both, openTeam, save } from '../../support/memory/team.ts';

const install = 'install --preset production-raft --replicas 3 --yes';
const deploy = 'install -f xerv-values.yaml --yes';
const upgrade = 'upgrade --memory 2Gi:4Gi --yes';

async function record(before: readonly string[], line: string): Promise<string[][]> {
  const lab = await openLab();
  const run = async (command: string) => {
    const { code, text } = await lab.run(command);
    expect(code, text).toBe(0);
  };
  for (const command of before) await run(command);
  return recordRoundTrips(lab.api, () => run(line));
}

test.each([
  { line: install, before: [], count: 17 },
  { line: deploy, before: [install, deploy], count: 18 },
  { line: upgrade, before: [install], count: 31 },
  { line: 'status', before: [install], count: 8 },
  { line: 'check -f xerv-values.yaml', before: [install], count: 5 },
  { line: 'plan --reuse-values --memory 2Gi:4Gi', before: [install], count: 11 },
  { line: 'rollback --yes', before: [install, upgrade], count: 35 },
  { line: 'update-files --dry-run', before: [install, upgrade], count: 4 },
  { line: 'history', before: [install, upgrade], count: 4 },
  { line: 'uninstall --keep-data --yes', before: [install], count: 27 },
])('$line waits for $count round trips', { tags: 'slow' }, async ({ line, before, count }) => {
  const rounds = await record(before, line);
  const timeline = rounds.map((requests, index) => `${index + 1}. ${requests.join('\n    ')}\n`);
  expect(rounds.length, timeline.join('')).toBe(count);
});

test.each(['--require-api-key', '--no-require-api-key'])(
  'status asks each pod once, with %s',
  async (flag) => {
    const requests = (await record([`${install} ${flag}`], 'status')).flat();
    const toPods = requests.filter((request) => /^exec |\/proxy\//.test(request));
    expect(toPods).toContain('exec xerv-2 df');
    expect(toPods).toEqual([...new Set(toPods)]);
  },
);

test.each([
  { flag: '--require-api-key', rounds: 8 },
  { flag: '--no-require-api-key', rounds: 9 },
])(
  'comparing the files adds no round trip to status, with $flag',
  { tags: 'slow' },
  async ({ flag, rounds }) => {
    const lab = await openTeam(flag);
    const saveUrl = (password: string) =>
      save(
        lab,
        'url.yaml',
        `dispatch: {backend: redis, redis: {url: "redis://:${password}@redis"}}`,
      );
    const deploy = `install ${both} -f url.yaml ${flag} --confirm=xerv:backend`;
    const count = async () =>
      (await recordRoundTrips(lab.api, () => outputOf(lab, 'status'))).length;
    await saveUrl('first-password');
    await outputOf(lab, deploy);
    const withoutDifferences = await count();

    await saveUrl('second-password');
    await outputOf(lab, deploy);
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    await saveUrl('third-password');
    expect([withoutDifferences, await count()]).toEqual([rounds, rounds]);
  },
);
