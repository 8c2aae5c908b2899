import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { bundledChartVersion } from '../../../src/base/bundled-chart.ts';
import type { Problem } from '../../../src/base/errors.ts';
import { commandAliases } from '../../../src/cli/command-table.ts';
import { candidatesFor } from '../../../src/cli/completion.ts';
import { helmFlags } from '../../../src/cli/helm/flags.ts';
import { helpFor } from '../../../src/cli/help.ts';
import { commandTarget, typedCommand } from '../../../src/cli/own-command.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import type { CommandContext } from '../../../src/command-context.ts';
import { chartOf } from '../../../src/plan/input/chart.ts';
import { keepsLiveValues, readRequest } from '../../../src/plan/input/request.ts';
import { printed } from '../../support/printed.ts';
import { expectNoSecret } from '../../support/secrets.ts';

type Variables = Record<string, string>;

const parse = (line: string, variables: Variables = {}) =>
  parseInvocation(line.split(' '), variables, undefined, (folder) => folder === 'charts/xerv');

function contextOf(line: string): CommandContext {
  const invocation = parse(line);
  return { invocation, flags: invocation.flags, packageRoot: '.', env: {} } as CommandContext;
}

/** The line as the program prints it. */
function repeat(line: string, variables: Variables = {}, changes = {}): string {
  const command = typedCommand(commandTarget(parse(line, variables)), changes);
  return printed(command).replace('create-xerv-deploy ', '');
}

test.each([
  [
    'upgrade --install shop xerv/xerv -n shop --create-namespace --wait --kube-context lab -f a.yaml',
    'upgrade shop xerv/xerv --install -f a.yaml --context lab -n shop',
  ],
  [
    'upgrade -i --wait shop --atomic=True --cleanup-on-fail my/xerv -f=a.yaml,b.yaml -n=shop',
    'upgrade shop my/xerv --install --rollback-on-failure -f a.yaml -f b.yaml -n shop',
  ],
  [
    'install shop xerv --repo https://charts.xerv.io --wait=legacy --timeout 5m0s -o table',
    'install shop xerv --timeout 5m0s -o text -n xerv',
  ],
  ['install xerv/xerv --name-template shop', 'install shop xerv/xerv -n xerv'],
  [
    'install --set a= xerv ./x.tgz --dry-run=server',
    'install xerv ./x.tgz --set a= --dry-run -n xerv',
  ],
  [
    'upgrade a oci://r.example/xerv --version 1.0.0 --reset-then-reuse-values --history-max 3',
    'upgrade a oci://r.example/xerv --reuse-values --history-max 3 -n xerv --chart-version 1.0.0',
  ],
  [
    'upgrade shop --force-conflicts --force=false',
    'upgrade --manual-changes overwrite -n xerv --release shop',
  ],
  ['status shop --show-resources --yes', 'status -n xerv --release shop'],
  ['upgrade --server-side auto a xerv/xerv', 'upgrade a xerv/xerv --reuse-values -n xerv'],
  ['rollback --server-side true 3', 'rollback 3 -n xerv'],
  ['upgrade --set-literal a,b=x,y', 'upgrade --set-literal a,b=x,y -n xerv'],
  ['status logs', 'status -n xerv --release logs'],
  ['hist shop -o json', 'history -o json -n xerv --release shop'],
  ['get values shop -a', 'get values --all -n xerv --release shop'],
  ['rollback shop 3 --wait', 'rollback 3 -n xerv --release shop'],
  ['rollback shop 0', 'rollback -n xerv --release shop'],
  ['rollback 3', 'rollback 3 -n xerv'],
  ['delete shop --wait --ignore-not-found', 'uninstall --ignore-not-found -n xerv --release shop'],
  ['ls -aA', 'list --all-namespaces -n xerv'],
  [
    'template shop xerv/xerv -a a/v1 --include-crds --kube-context lab --yes',
    'render shop xerv/xerv --api-versions a/v1 -n xerv',
  ],
  [
    'diff upgrade --install shop xerv/xerv -f a.yaml --atomic --wait --timeout 5m',
    'plan shop xerv/xerv -f a.yaml -n xerv',
  ],
  ['diff rollback shop 2', 'rollback 2 --dry-run -n xerv --release shop'],
])('%s runs without a warning', (line, ours) => {
  expect(parse(line)).toMatchObject({ problems: [], notices: [] });
  expect(repeat(line)).toBe(ours);
  expect(repeat(ours)).toBe(ours);
});

test.each([
  ['install tempo grafana/tempo', /grafana\/tempo is not XERV's chart/],
  ['install a oci://r.example/xerv-operator', /is not XERV's chart/],
  ['upgrade xerv/xerv -f a.yaml', /needs the name of the release/],
  ['upgrade a xerv/xerv --release b', /names the release twice/],
  ['upgrade a ./xerv --chart ./other', /names the chart twice/],
  ['upgrade values.yaml', /put -f before it/],
  ['install redis', /--release redis/],
  ['uninstall a b', /once for each release/],
  ['uninstall a --keep-history', /cannot use --keep-history/],
  ['uninstall a --cascade orphan', /always removes the pods/],
  ['upgrade a xerv/xerv --force', /--manual-changes overwrite/],
  ['upgrade a xerv/xerv --wait=soon', /Write --wait alone/],
  ['install a xerv --repo https://example.com', /helm repo add/],
  ['install a xerv/xerv --password hunter2', /helm pull/],
  ['upgrade a xerv/xerv --content-cache /tmp/cache', /helm env/],
  ['status --token hunter2', /--kubeconfig/],
  ['repo add xerv https://charts.xerv.io', /needs no repository/],
])('%s is refused', (line, advice) => {
  const { problems } = parse(line);
  expect(problems).toHaveLength(1);
  expect(JSON.stringify(problems)).toMatch(advice);
  expectNoSecret(problems, 'hunter2');
});

test.each(['--wait=false', '--wait=hookOnly', '--cleanup-on-fail'])('%s gets a warning', (flag) => {
  expect(parse(`upgrade a xerv/xerv ${flag}`)).toMatchObject({
    problems: [],
    notices: [expect.stringContaining(`${flag} has no effect`)],
  });
});

test('--server-side takes the next word only where helm does', () => {
  expect(parse('upgrade a xerv/xerv --server-side false')).toMatchObject({
    problems: [],
    notices: [expect.stringContaining('--server-side=false has no effect')],
  });
  expect(parse('install --server-side auto xerv/xerv').flags.text('release')).toBe('auto');
});

test('a printed command masks all of a password in --set-literal', () => {
  const line = repeat('upgrade --set-literal a.password=hunter,canary');
  expect(line).toContain("--set-literal 'a.password=[secret]'");
});

describe('the live values', () => {
  test.each([
    ['upgrade a xerv/xerv', true],
    ['upgrade a xerv/xerv --set replicaCount=1', false],
    ['upgrade -i a xerv/xerv --preset evaluation', false],
    ['upgrade a xerv/xerv -f /dev/null', false],
    ['upgrade a xerv/xerv --log-level debug', true],
    ['upgrade a xerv/xerv --set replicaCount=1 --reuse-values', true],
    ['upgrade a xerv/xerv --set replicaCount=1 --reuse-values=false', false],
    ['upgrade a xerv/xerv --set replicaCount=1 --reset-then-reuse-values', true],
    ['upgrade a xerv/xerv --reset-values', false],
    ['upgrade a xerv/xerv --reset-values --reuse-values', false],
    ['diff upgrade a xerv/xerv --set replicaCount=1', false],
    ['diff upgrade a xerv/xerv --log-level debug', true],
    ['diff upgrade a xerv/xerv --reset-values', false],
    ['upgrade --set replicaCount=1', true],
    ['upgrade --install a --set replicaCount=1', true],
    ['upgrade --chart ./xerv --set replicaCount=1', true],
    ['plan --log-level debug', false],
    ['install', false],
  ])('stay after %s: %s', async (line, stay) => {
    const context = contextOf(line);
    const problems = [...context.invocation.problems];
    const request = await readRequest(context, problems);
    expect([problems, keepsLiveValues(context, request)]).toEqual([[], stay]);
  });

  test('stay if a printed command adds the first --set', () => {
    expect(repeat('upgrade a xerv/xerv', {}, { set: ['a=1'] })).toBe(
      'upgrade a xerv/xerv --reuse-values --set a=1 -n xerv',
    );
  });
});

describe('the chart', () => {
  const read = (line: string) => {
    const problems: Problem[] = [];
    return { ...chartOf(contextOf(line), problems), problems: printed(problems) };
  };

  test.each([bundledChartVersion, `v${bundledChartVersion}`, '>=0.1,<9', '*', ''])(
    'of this program matches --version=%s',
    (version) => {
      expect(read(`install a xerv/xerv --version=${version}`)).toMatchObject({
        bundled: true,
        problems: [],
      });
    },
  );

  test('in a folder wins over a repository of that name', () => {
    expect(read('install a charts/xerv')).toMatchObject({ reference: 'charts/xerv' });
  });

  test.each([
    [
      'upgrade --version 0.1.1',
      'upgrade --xerv-version 0.1.1 -n xerv',
      'upgrade -n xerv --chart-version 0.1.1 --chart xerv/xerv',
    ],
    [
      'install a my/xerv --version 0.1.1',
      'install a my/xerv --xerv-version 0.1.1 -n xerv',
      'install a my/xerv -n xerv --chart-version 0.1.1 --chart my/xerv',
    ],
  ])('%s leads to either version', (line, ...commands) => {
    const next = read(line).problems[0]?.next;
    for (const command of commands) {
      expect(next).toContain(`create-xerv-deploy ${command}\n`);
      expect([parse(command).problems, read(command).problems]).toEqual([[], []]);
    }
  });
});

describe("helm's variables", () => {
  const shop = { HELM_NAMESPACE: 'shop' };

  test('set the target of a line with NAME and CHART', () => {
    const all = {
      ...shop,
      HELM_KUBECONTEXT: 'lab',
      HELM_KUBEASUSER: 'ci',
      HELM_KUBEASGROUPS: 'a,b',
    };
    expect(parse('install a xerv/xerv', all)).toMatchObject({ notices: [], problems: [] });
    expect(repeat('install a xerv/xerv', all)).toBe(
      'install a xerv/xerv --context lab -n shop --as ci --as-group a --as-group b',
    );
    expect(repeat('template a xerv/xerv', all)).toBe('render a xerv/xerv -n shop');
  });

  test('are overridden by an explicit namespace', () => {
    for (const named of [
      parse('install a xerv/xerv -n mine', shop),
      parse('uninstall', { ...shop, XERV_DEPLOY_NAMESPACE: 'mine' }),
    ]) {
      expect(named).toMatchObject({ notices: [], helmNamespace: undefined });
      expect(named.flags.text('namespace')).toBe('mine');
    }
  });

  test('leave the namespace of other lines to the cluster, also in printed commands', () => {
    expect(parse('uninstall', shop).helmNamespace).toBe('shop');
    expect(repeat('uninstall', shop)).toBe('uninstall');
  });

  test.each<[string, Variables, RegExp]>([
    ['render', shop, /HELM_NAMESPACE does not change.* -n shop$/],
    ['ls', shop, /HELM_NAMESPACE is not used.* -n shop$/],
    ['status', { HELM_KUBEASUSER: 'ci' }, /HELM_KUBEASUSER is not used.* --as ci$/],
    ['status', { HELM_KUBETOKEN: 'hunter2' }, /^Warning: HELM_KUBETOKEN is not used[^2]*$/],
  ])('get a warning if they are ignored: %s %j', (line, variables, warning) => {
    expect(parse(line, variables).notices).toEqual([expect.stringMatching(warning)]);
  });

  test('stop a line that helm would send to another server', () => {
    const server = { HELM_KUBEAPISERVER: 'https://other.example' };
    expect(parse('install a xerv/xerv', server).problems).toHaveLength(1);
    expect(parse('install a xerv/xerv --kube-context lab', server).problems).toEqual([]);
    expect(parse('install', server).problems).toEqual([]);
  });
});

test("help and completion understand helm's names, but show only ours", () => {
  expect(helpFor(['ls', '--help'])).toBe(helpFor(['list', '--help']));
  const offered = ['', 'delete -'].flatMap((line) => candidatesFor(line, {}) ?? []);
  const names = offered.map(({ name }) => name);
  expect(names).toContain('--keep-data');
  for (const name of [...commandAliases.keys(), '--kube-context', '--wait'])
    expect(names).not.toContain(name);
});

test('docs/helm.md lists every helm command and flag that the program accepts', async () => {
  const page = await readFile(new URL('../../../docs/helm.md', import.meta.url), 'utf8');
  const flags = helmFlags
    .filter(({ instead, commands = [] }) => !instead && !commands.includes('logs'))
    .flatMap(({ names }) => names.filter((name) => name.length > 1).map((name) => `--${name}`));
  for (const name of [...flags, ...commandAliases.keys()])
    expect(page).toMatch(new RegExp(`\`${name}[\` =]`));
});
