import { expect, test } from 'vitest';
import { opensWizard, withoutWizard, withWizard } from '../../../src/cli/opens-wizard.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';

const opens = (args: string, interactive = true) =>
  opensWizard(parseInvocation(args.split(' ').filter(Boolean), {}), { interactive });

test.each([
  '',
  '--preset redis -n team',
  '--resume',
  '--backend raft --set a=b',
  'uninstall',
  'uninstall -n team',
  'uninstall --fresh',
  'uninstall --resume',
])('"%s" opens the wizard on a terminal, and nowhere else', (args) => {
  expect(opens(args)).toBe(true);
  expect(opens(args, false)).toBe(false);
});

test.each([
  '--yes',
  '--dry-run',
  '-o json',
  '--chart oci://example/xerv',
  '-f -',
  'install',
  'upgrade',
  'status',
  'uninstall --yes',
  'uninstall --keep-data',
  'uninstall --delete-data --confirm=xerv',
])('"%s" does not need the wizard', (args) => {
  expect(opens(args)).toBe(false);
});

test('refuses --resume and --fresh without the wizard', () => {
  const { problems } = withoutWizard(parseInvocation(['install', '--resume', '--fresh'], {}));
  expect(problems.flatMap(({ where }) => where ?? [])).toEqual(['--resume', '--fresh']);
  expect(withoutWizard(parseInvocation(['install'], {})).problems).toEqual([]);
});

test('the wizard refuses --rollback-on-failure, and says that it ignores the variable', () => {
  expect(withWizard(parseInvocation(['--rollback-on-failure'], {})).problems).toMatchObject([
    { next: 'Add install or upgrade, or leave the flag out.' },
  ]);
  expect(withWizard(parseInvocation([], { XERV_DEPLOY_ROLLBACK_ON_FAILURE: '1' }))).toMatchObject({
    problems: [],
    notices: [expect.stringContaining('XERV_DEPLOY_ROLLBACK_ON_FAILURE is not used')],
  });
  expect(withWizard(parseInvocation([], {}))).toMatchObject({ problems: [], notices: [] });
});

test('the refusal of --resume names a pipe that keeps the wizard closed', () => {
  const whyFor = (...args: string[]) =>
    withoutWizard(parseInvocation(args, {}), { redirected: 'output' }).problems[0]?.why;
  expect(whyFor('--resume')).toContain('output goes to a pipe');
  expect(whyFor('install', '--resume')).toBeUndefined();
});
