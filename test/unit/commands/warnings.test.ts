import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';

test('status, its JSON and the home name a kill of a ready pod', async () => {
  const { api, run, wizard } = await openLab(raft);
  const terminated = { reason: 'OOMKilled', exitCode: 137, finishedAt: new Date().toISOString() };
  const container = { name: 'xerv', ready: true, restartCount: 14, lastState: { terminated } };
  api.patch('Pod', 'xerv-1', { status: { containerStatuses: [container] } });
  const says = expect.stringMatching(
    /xerv-1 ran out of memory.*ago.*limit is.*posted pipelines.*more memory/,
  );
  expect(await run('status')).toMatchObject({ code: 0, stdout: says });
  expect(JSON.parse((await run('status -o json')).stdout)).toMatchObject({
    health: 'healthy',
    notices: [says],
  });
  expect((await wizard(['esc'], '--context lab')).last?.panel?.notes).toEqual([
    { sign: 'warning', text: says },
  ]);
});

test.each([
  { when: 'the streams are apart', flags: '', errors: 1 },
  { when: 'it is rolled back', flags: '--rollback-on-failure', errors: 1 },
  { when: 'the streams go to one place', flags: '', sharesStderr: true, errors: 0 },
  { when: 'the output is JSON', flags: '-o json', errors: 1 },
  { when: 'JSON and errors go to one place', flags: '-o json', sharesStderr: true, errors: 0 },
  { when: 'all text is there already', flags: '--values-out -', errors: 0 },
])(
  'a failed change adds $errors errors to standard error if $when',
  async ({ flags, errors, sharesStderr = false }) => {
    const { run, streams } = await openLab(raft);
    streams.sharesStderr = sharesStderr;
    const { code, stderr } = await run(`upgrade ${unpullable} --confirm=xerv ${flags}`);
    expect(code).toBe(4);
    expect(stderr.match(/✗ Error:/g) ?? [], stderr).toHaveLength(errors);
    if (errors > 0) expect(stderr).toMatch(/unpullable.*still at revision 1/s);
  },
);

test.each([
  { line: 'check --dry-run', warns: true },
  { line: 'plan --out plan.json --dry-run', warns: true },
  { line: 'render --dry-run=client', warns: true },
  { line: 'render --dry-run=none', warns: false },
  { line: 'check --dry-run=false', warns: false },
  { line: 'check --fix --dry-run', warns: false },
  { line: 'upgrade --dry-run', warns: false },
])('$line gets a warning: $warns', ({ line, warns }) => {
  expect(parseInvocation(line.split(' '), {})).toMatchObject({
    problems: [],
    notices: warns ? [expect.stringContaining('--dry-run has no effect')] : [],
  });
});

const noticesFor = (name: string) =>
  parseInvocation(['status'], { [`XERV_DEPLOY_${name}`]: 'hunter2' }).notices;

test.each([
  ['DRYRUN', 'DRY_RUN'],
  ['dry-run', 'DRY_RUN'],
  ['NAMESPCE', 'NAMESPACE'],
  ['REDIS_URI', 'REDIS_URL'],
  ['KUBCTL', 'KUBECTL'],
  ['KUBE_CONTEXT', 'CONTEXT'],
])('the variable %s gets a warning that names %s', (name, meant) => {
  expect(noticesFor(name)).toEqual([
    `Warning: XERV_DEPLOY_${name} is unknown and has no effect. Did you mean XERV_DEPLOY_${meant}?`,
  ]);
});

test.each([
  ...['HELM', 'REDIS_URL', 'TOKEN', 'CACHE', 'GO_URL', 'GO_SHA256', 'FUZZ_RUNS', 'FUZZ_SEED'],
  ...['RECORDED_RELEASE', 'TEST_COUNTS', 'TEST_NEWEST'],
])('the variable %s gets no warning', (name) => {
  expect(noticesFor(name)).toEqual([]);
});

test.each(['text', 'json'])(
  'the %s review of an uninstall says that the values cannot be saved',
  async (output) => {
    const { api, run, directory, moveTo } = await openLab(raft);
    // Root may write to any folder that exists.
    const folder = mkdtempSync(join(directory, 'gone-'));
    moveTo(folder);
    api.before(/^GET/, () => rmSync(folder, { recursive: true }));
    const { code, stdout } = await run(`uninstall --dry-run -o ${output}`);
    expect(code).toBe(0);
    expect(stdout).toMatch(/values cannot be saved.*get.* values/s);
  },
);
