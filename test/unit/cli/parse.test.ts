import { describe, expect, it } from 'vitest';
import { trimVariables } from '../../../src/cli/environment-flags.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { printed } from '../../support/printed.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const parse = (line: string, environment: Record<string, string> = {}) =>
  parseInvocation(line.split(' ').filter(Boolean), environment);
const messages = (line: string, environment: Record<string, string> = {}) =>
  parse(line, environment).problems.map(({ message }) => message);

describe('parseInvocation', () => {
  it('defaults to install', () => {
    expect(parse('')).toMatchObject({ command: 'install', commandGiven: false, problems: [] });
  });

  it('reads flags before and after the command, in both long forms and the short one', () => {
    const { command, flags, problems } = parse(
      '-n prod upgrade --preset a --preset=b -f one.yaml -f - -y --context=eu',
    );
    expect(problems).toEqual([]);
    expect(command).toBe('upgrade');
    expect(flags.text('namespace')).toBe('prod');
    expect(flags.list('preset')).toEqual(['a', 'b']);
    expect(flags.list('values')).toEqual(['one.yaml', '-']);
    expect(flags.isOn('yes')).toBe(true);
    expect(flags.text('context')).toBe('eu');
  });

  it('distinguishes "not given" from "no"', () => {
    expect(parse('install').flags.choice('interactive')).toBeUndefined();
    expect(parse('install --no-interactive').flags.choice('interactive')).toBe(false);
    expect(parse('install --interactive').flags.choice('interactive')).toBe(true);
  });

  it('lists every problem at once, each with a suggestion', () => {
    expect(messages('install --contxt eu --output yaml --replicas')).toEqual([
      'There is no flag --contxt. Did you mean --context?',
      expect.stringContaining('--output cannot be "yaml"'),
      '--replicas needs a value: --replicas N',
    ]);
  });

  it('takes a long flag with one dash for one mistake, and repeats no other word', () => {
    expect(messages('install -preset nats')).toEqual([
      'There is no flag -preset. Did you mean --preset?',
    ]);
    expect(messages('install -yzebra')).toEqual(['There is no flag -z']);
    expect(messages('install -yn flows')).toEqual([]);
  });

  it('suggests the right flag for one with a long dash, once each', () => {
    expect(messages('install —preset evaluation –-namespace flows –yes —context=lab –n a')).toEqual(
      [
        '—preset begins with a long dash. Did you mean --preset?',
        '–-namespace begins with a long dash. Did you mean --namespace?',
        '–yes begins with a long dash. Did you mean --yes?',
        '—context begins with a long dash. Did you mean --context?',
        '–n begins with a long dash. Did you mean -n?',
      ],
    );
  });

  it('trims carriage returns and spaces from variables', () => {
    const variables = {
      XERV_DEPLOY_REDIS_URL: ' redis://redis.data:6379\r',
      XERV_DEPLOY_YES: 'true\r\n',
      XERV_DEPLOY_PRESET: 'redis\r\nistio \r\n',
      XERV_DEPLOY_BACKEND: 'redis\r',
      XERV_DEPLOY_CONTEXT: ' \r',
      KUBECONFIG: '/home/me/lab\r',
      OTHER: ' x ',
    };
    trimVariables(variables);
    expect(variables).toMatchObject({ KUBECONFIG: '/home/me/lab', OTHER: ' x ' });
    const { flags, problems } = parse('install', variables);
    expect(problems).toEqual([]);
    expect(flags.text('redis-url')).toBe('redis://redis.data:6379');
    expect(flags.isOn('yes')).toBe(true);
    expect(flags.list('preset')).toEqual(['redis', 'istio']);
    expect(flags.text<string>('backend')).toBe('redis');
    expect(flags.text('context')).toBeUndefined();
  });

  it('refuses flags that exclude each other', () => {
    expect(
      messages(
        'install --redis-url redis://r:6379 --redis-secret mine --expose none --ingress-host a.example',
      ),
    ).toEqual([
      '--redis-secret and --redis-url cannot be used together.',
      '--expose none and --ingress-host cannot be used together.',
    ]);
    expect(messages('upgrade --image xerv:1 --xerv-version 2')).toEqual([
      '--image with a version and --xerv-version cannot be used together.',
    ]);
    expect(messages('upgrade --image localhost:5000/xerv --xerv-version 2')).toEqual([]);
    // The wizard prints such a line: no Secret, but a URL.
    expect(messages('upgrade --redis-secret= --redis-url redis://r:6379')).toEqual([]);
    expect(messages('install --expose ingress --ingress-host a.example')).toEqual([]);
  });

  it('lets a typed flag override a conflicting variable, and says so', () => {
    const { flags, notices, problems } = parse('install --redis-secret mine', {
      XERV_DEPLOY_REDIS_URL: 'redis://:hunter2@r:6379',
    });
    expect({ problems, url: flags.text('redis-url') }).toEqual({ problems: [], url: undefined });
    expect(notices).toEqual(['XERV_DEPLOY_REDIS_URL is not used: --redis-secret excludes it.']);
    expect(messages('uninstall --delete-data', { XERV_DEPLOY_KEEP_DATA: '1' })).toEqual([
      '--delete-data and XERV_DEPLOY_KEEP_DATA cannot be used together.',
    ]);
  });

  it('says which command a flag belongs to', () => {
    expect(messages('install --delete-data')).toEqual([
      'install has no --delete-data; it belongs to uninstall',
    ]);
  });

  it('refuses operands that a command does not take', () => {
    expect(parse('logs web').problems).toEqual([
      {
        message: 'logs takes no argument "web"',
        next: 'Name the release with --release web, and the namespace with -n NAMESPACE.',
      },
    ]);
    expect(printed(parse('install --set a=1 b=2').problems)).toMatchObject([
      { next: expect.stringContaining('--set a=1 --set b=2') },
    ]);
    expect(printed(parse('explain a b').problems)).toMatchObject([
      { next: expect.stringMatching(/--help$/) },
    ]);
    expect(parse('presets redis').operands).toEqual(['redis']);
  });

  it('prints no command that lacks a part of what was typed', () => {
    const { problems } = parse('install --set a=1 b=2 --replicaz 3');
    expect(printed(problems.map(({ next }) => next))).toEqual([
      undefined,
      expect.stringContaining('--help'),
    ]);
  });

  it('does not repeat the password in a misplaced argument', () => {
    const { problems } = parse('install redis://:hunter2@r:6379 --wait');
    expectNoSecret(problems, 'hunter2');
  });

  it('takes flags from the environment if they are not on the command line', () => {
    const environment = {
      XERV_DEPLOY_CONTEXT: 'from-environment',
      XERV_DEPLOY_NAMESPACE: 'ignored',
      XERV_DEPLOY_PRESET: 'a\nb',
      XERV_DEPLOY_YES: 'true',
    };
    const { flags, fromEnvironment, problems } = parse('install -n given', environment);
    expect(problems).toEqual([]);
    expect(flags.text('context')).toBe('from-environment');
    expect(flags.text('namespace')).toBe('given');
    expect(flags.list('preset')).toEqual(['a', 'b']);
    expect(flags.isOn('yes')).toBe(true);
    expect([...fromEnvironment].sort()).toEqual(['context', 'preset', 'yes']);
  });

  it('does not repeat the value of a wrong variable, which may be secret', () => {
    const [message] = messages('install', { XERV_DEPLOY_BACKEND: 'redis://:hunter2@host' });
    expect(message).toContain('XERV_DEPLOY_BACKEND');
    expectNoSecret(message, 'hunter2');
  });
});

describe('flags of yes-or-no questions', () => {
  it('take no value and have an opposite', () => {
    const { flags, problems } = parse('install --alerts --no-metrics --dashboards=false');
    expect(problems).toEqual([]);
    expect(flags.answer<string>('alerts')).toBe('true');
    expect(flags.answer<string>('metrics')).toBe('false');
    expect(flags.answer<string>('dashboards')).toBe('false');
    expect(flags.answer<string>('service-monitor')).toBeUndefined();
  });

  it('are taken from the environment, too', () => {
    const environment = { XERV_DEPLOY_ALERTS: 'false', XERV_DEPLOY_MESH: 'istio' };
    const { flags } = parse('install', environment);
    expect(flags.answer<string>('alerts')).toBe('false');
    expect(flags.answer<string>('mesh')).toBe('istio');
    expect(messages('install', { XERV_DEPLOY_ALERTS: 'maybe' })).toEqual([
      'XERV_DEPLOY_ALERTS must be true or false',
    ]);
  });
});

it('refuses a path that Git Bash has rewritten', () => {
  const args = ['install', '--set', 'ingress.path=C:/Program Files/Git/api', '-f', 'C:/Git/a.yaml'];
  const [problem, ...others] = parseInvocation(args, { MSYSTEM: 'MINGW64' }).problems;
  expect(problem?.message).toBe(
    'Git Bash changed ingress.path=/api to ingress.path=C:/Program Files/Git/api',
  );
  expect(others).toEqual([]);
  expect(parseInvocation(args, {}).problems).toEqual([]);
});

describe('a flag without its value', () => {
  it.each(['--dry-run', '-y', '-ojson', '--context=eu', '--no-alerts', '--dryrun', '--wait', '--'])(
    'does not swallow %s',
    (next) => {
      expect(messages(`upgrade --values-out ${next}`)).toContain(
        '--values-out needs a value: --values-out FILE',
      );
    },
  );

  it('does not affect the next flag', () => {
    const { flags, problems } = parse('-yn -o json upgrade');
    expect(problems).toMatchObject([{ message: '--namespace needs a value: --namespace NAME' }]);
    expect(flags.text('output')).toBe('json');
  });

  it('is not dropped from a command for helm', () => {
    expect(messages('upgrade --kube-context --yes')).toContain(
      '--context needs a value: --context NAME',
    );
  });

  it('differs from a value that begins with a dash', () => {
    const { flags, problems } = parse('upgrade --values-out=--odd -f - -f -1.yaml');
    expect(problems).toEqual([]);
    expect([flags.text('values-out'), ...flags.list('values')]).toEqual(['--odd', '-', '-1.yaml']);
  });
});
