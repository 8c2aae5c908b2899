import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openLab, unpullable } from '../../support/memory/lab.ts';

const install = 'install --memory 1Gi:4Gi';
const halved = 'The memory request rises, but the limit falls from 4Gi to 2Gi.';
const byAnswer = 'To keep the limit, give the memory as 2Gi:4Gi (request:limit).';
const byValue = 'To keep the limit, set resources.limits.memory to 4Gi.';

async function warningsAfter(history: readonly string[], flags: string): Promise<string[]> {
  const { run, directory } = await openLab(...history);
  const resources = 'resources: {requests: {memory: 2Gi}, limits: {memory: 2Gi}}\n';
  await writeFile(join(directory, 'more.yaml'), resources);
  const { stdout } = await run(`plan --reuse-values ${flags} -o json`);
  return JSON.parse(stdout).warnings.filter((text: string) => text.includes('memory request'));
}

test.each([
  ['XERV_DEPLOY_MEMORY=2Gi', [`${halved} ${byAnswer}`]],
  ['--set resources.requests.memory=2Gi,resources.limits.memory=2Gi', [`${halved} ${byValue}`]],
  ['-f more.yaml', [`${halved} ${byValue}`]],
  ['--memory 2Gi:4096Mi', []],
  ['--memory 1024Mi:2Gi', []],
  ['--memory 512Mi', []],
  ['--memory 2Gi --set resources.limits.memory=null', []],
  ['--cpu 500m', []],
])(
  'only a higher memory request with a lower limit gets a warning: %s',
  { tags: 'slow' },
  async (flags, warns) => {
    expect(await warningsAfter([install], flags)).toEqual(warns);
  },
);

test('a first limit counts as a lower one', async () => {
  expect(
    await warningsAfter(['install --set resources.limits.memory=null'], 'XERV_DEPLOY_MEMORY=2Gi'),
  ).toEqual([
    'The memory request rises, but the pods also get a limit of 2Gi. To run them without one, set resources.limits.memory to null.',
  ]);
});

test.each([
  [
    '1Gi:4Gi',
    '8Gi',
    'XERV_DEPLOY_MEMORY=2Gi',
    [`${halved} ${byAnswer}`.replace('The', 'Compared with revision 1, the')],
  ],
  ['512Mi:1Gi', '1Gi:4Gi', 'XERV_DEPLOY_MEMORY=2Gi', [`${halved} ${byAnswer}`]],
  ['2Gi', '1Gi:4Gi', '--memory 2Gi', []],
  ['1Gi:4Gi', '2Gi:2Gi', '--log-level warn', []],
])(
  'after %s ran and %s failed, %s is compared with both',
  { tags: 'slow' },
  async (ran, failed, flags, warns) => {
    const history = [`install --memory ${ran}`, `upgrade --memory ${failed} ${unpullable}`];
    expect(await warningsAfter(history, flags)).toEqual(warns);
  },
);

test('a rollback shows the earlier limit, without a warning', async () => {
  const { run } = await openLab('install --memory 2Gi', 'upgrade --memory 1Gi:4Gi');
  const { text } = await run('rollback --dry-run');
  expect(text).toContain('memory 1Gi (limit 4Gi) → memory 2Gi (limit 2Gi)');
  expect(text).not.toContain('request rises');
});

test('the result and the history name each new limit, also beside other changes', {
  tags: 'slow',
}, async () => {
  const { run } = await openLab(`${install} --no-require-api-key`);

  const { stdout } = await run('upgrade --cpu 2 --memory 2Gi:2Gi --require-api-key --yes');

  const amounts = 'CPU 2 (limit 2), memory 2Gi (limit 2Gi)';
  expect(stdout).toContain(`Resources: now ${amounts}.`);
  expect(stdout).toMatch(/Access: .*API key/);
  expect((await run('history')).stdout).toContain(amounts);
});
