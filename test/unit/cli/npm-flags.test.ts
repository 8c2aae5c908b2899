import { expect, test } from 'vitest';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { cmd } from '../../../src/shell/command.ts';
import { printed } from '../../support/printed.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const problemsOf = (line: string, environment: Record<string, string>) =>
  parseInvocation(line.split(' ').filter(Boolean), environment, cmd`npx create-xerv-deploy`)
    .problems;

// As npm 11.19 passes them on.
test.each<[typed: string, received: string, Record<string, string>, works: string]>([
  [
    'npm create xerv-deploy upgrade --replicas=3 --context=staging --dry-run',
    'upgrade',
    { npm_command: 'init', npm_config_dry_run: 'true', npm_config_context: 'staging' },
    'npm create xerv-deploy -- upgrade --context=staging --dry-run',
  ],
  [
    'npm create xerv-deploy --context=staging',
    '',
    { npm_command: 'init', npm_config_context: 'staging' },
    'npm create xerv-deploy -- --context=staging',
  ],
  [
    'npm create xerv-deploy upgrade --context lab',
    'upgrade lab',
    { npm_command: 'init', npm_config_context: 'true' },
    'npm create xerv-deploy -- upgrade --context=lab',
  ],
  [
    'npm create xerv-deploy upgrade --kube-context=lab',
    'upgrade',
    { npm_command: 'init', npm_config_kube_context: 'lab' },
    'npm create xerv-deploy -- upgrade --context=lab',
  ],
  [
    'npm create xerv-deploy upgrade shop xerv/xerv -n shop --atomic',
    'upgrade shop xerv/xerv shop',
    { npm_command: 'init', npm_config_yes: '', npm_config_atomic: 'true' },
    'npm create xerv-deploy -- upgrade shop xerv/xerv --rollback-on-failure -n shop',
  ],
  [
    'npm create xerv-deploy upgrade --no-hooks',
    'upgrade',
    { npm_command: 'init', npm_config_hooks: '' },
    'npm create xerv-deploy -- upgrade --no-hooks',
  ],
  [
    'npm create xerv-deploy install -n team',
    'install team',
    { npm_command: 'init', npm_config_yes: '' },
    'npm create xerv-deploy -- install -n team',
  ],
  [
    'npm create xerv-deploy uninstall -n flows --keep-data --yes',
    'uninstall flows',
    { npm_command: 'init', npm_config_keep_data: 'true', npm_config_yes: 'true' },
    'npm create xerv-deploy -- uninstall --keep-data -n flows',
  ],
  [
    'npm create xerv-deploy uninstall -n flows --yes',
    'uninstall flows',
    { npm_command: 'init', npm_config_yes: 'true' },
    'npm create xerv-deploy -- uninstall -n flows',
  ],
  [
    'npm create xerv-deploy install --preset redis -f a.yaml',
    'install redis a.yaml',
    { npm_command: 'init', npm_config_preset: 'true', npm_config_force: 'true' },
    'npm create xerv-deploy -- install --preset=NAME -f FILE',
  ],
  [
    'npm exec create-xerv-deploy install --set=a=1 --set=b=2 --no-alerts',
    'install',
    { npm_command: 'exec', npm_config_set: 'a=1\n\nb=2', npm_config_alerts: '' },
    'npx create-xerv-deploy install --set=a=1 --set=b=2 --no-alerts',
  ],
  [
    'npm run deploy --dry-run',
    'upgrade --yes',
    { npm_command: 'run', npm_lifecycle_event: 'deploy', npm_config_dry_run: 'true' },
    'npm run deploy -- --dry-run',
  ],
])('%s is refused with the line that works', (_, received, environment, works) => {
  expect(printed(problemsOf(received, environment))).toEqual([
    expect.objectContaining({ next: `Run this instead: ${works}` }),
  ]);
});

test.each<[why: string, line: string, Record<string, string>]>([
  ['npx --yes', 'upgrade', { npm_command: 'exec', npm_config_yes: 'true' }],
  ['a release after npx --yes', 'status shop', { npm_command: 'exec', npm_config_yes: 'true' }],
  ['a setting of an .npmrc', 'install', { npm_command: 'exec', npm_config_cpu: 'x64' }],
  [
    'a script that reads the setting',
    'upgrade --context=eu',
    { npm_command: 'run', npm_config_context: 'eu' },
  ],
  [
    'a flag that the command does not have',
    'status',
    { npm_command: 'init', npm_config_dry_run: 'true' },
  ],
  ['a setting that is off', 'upgrade', { npm_command: 'exec', npm_config_dry_run: '' }],
  ['no npm at all', 'upgrade', { npm_config_dry_run: 'true' }],
])('%s is accepted', (_, line, environment) => {
  expect(problemsOf(line, environment)).toEqual([]);
});

test('hides a password in a flag that npm took', () => {
  const problems = problemsOf('install', {
    npm_command: 'init',
    npm_config_redis_url: 'redis://:hunter2@redis:6379',
  });
  expect(problems).toHaveLength(1);
  expectNoSecret(problems, 'hunter2');
});

test.each(['exec', 'init'])(
  'after npm %s, the line that works keeps the package’s source',
  (npm_command) => {
    const env = { npm_command, npm_config_dry_run: 'true' };
    const { problems } = parseInvocation(['upgrade'], env, cmd`npx file:/a.tgz`);
    expect(printed(problems)).toMatchObject([
      { next: 'Run this instead: npx file:/a.tgz upgrade --dry-run' },
    ]);
  },
);
