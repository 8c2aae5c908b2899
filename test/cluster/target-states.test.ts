// @module-tag extended
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandTable } from '../../src/cli/command-table.ts';
import { describeCluster, kubectl, makeNamespace, type SharedCluster } from '../support/cluster.ts';
import { applyAsArgoCd, applyAsHelmRelease } from '../support/gitops.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';
import { packageRoot } from '../support/terminal.ts';

/** A command that must be refused runs with consent. One that must work only shows what it would do. */
const commands = {
  status: [],
  list: [],
  history: [],
  get: ['values'],
  'api-key': [],
  logs: [],
  check: [],
  plan: [],
  install: ['--yes'],
  upgrade: ['--log-level', 'debug', '--yes'],
  restart: ['--yes'],
  rollback: ['--yes'],
  'hand-over': ['--yes'],
  uninstall: ['--yes'],
} as const;
type CommandName = keyof typeof commands;

/** The exit code, and what the output says. */
type Answer = readonly [code: number, says: RegExp];

interface Place {
  readonly namespace: string;
  readonly release?: string;
}

interface State {
  /** @returns the target, if it is not release xerv in the given namespace */
  readonly make: (cluster: SharedCluster, namespace: string) => Promise<Place | undefined>;
  /** The answer of the commands that `answers` leaves out. */
  readonly usually: Answer;
  readonly answers: Partial<Record<CommandName, Answer>>;
  /** No command says this. */
  readonly never?: RegExp;
  /** Without the manual's Role, the user is a viewer. */
  readonly isViewer?: true;
}

const values = { auth: { enabled: true, existingSecret: 'team-key' } };

async function installWithHelm(cluster: SharedCluster, namespace: string): Promise<undefined> {
  const args = [
    'install',
    'xerv',
    bundledChart,
    '--set-json',
    `auth=${JSON.stringify(values.auth)}`,
  ];
  await plainHelm(cluster, { namespace }, args);
}

async function loseRecord(cluster: SharedCluster, namespace: string): Promise<undefined> {
  await kubectl(cluster, ['-n', namespace, 'delete', 'secret', '-l', 'owner=helm']);
}

/** The hand-over of releases up to 0.6.0, which left helm's annotations and fields. */
const handedOver =
  (apply: (cluster: SharedCluster, namespace: string) => Promise<unknown>): State['make'] =>
  async (cluster, namespace) => {
    await installWithHelm(cluster, namespace);
    await apply(cluster, namespace);
    return loseRecord(cluster, namespace);
  };

const applyAs = (manager: string) => async (cluster: SharedCluster, namespace: string) => {
  const { stdout } = await plainHelm(cluster, { namespace }, ['get', 'manifest', 'xerv']);
  const apply = ['apply', '--server-side', '--force-conflicts', `--field-manager=${manager}`];
  const applied = await kubectl(cluster, ['-n', namespace, ...apply, '-f', '-'], { input: stdout });
  expect(applied.code, applied.stderr).toBe(0);
};

async function installAsFlux(cluster: SharedCluster, namespace: string) {
  const recordNamespace = await makeNamespace(cluster);
  const release = await applyAsHelmRelease(cluster, { namespace, recordNamespace, values });
  return { release, recordNamespace };
}

const reading = {
  list: [0, /xerv +memory +1\/1/],
  'api-key': [0, /^k{48} $/],
  logs: [0, /INFO xerv: starting/],
} as const;

const dryRun = [0, /Dry run: nothing was written/] as const;
const checksPass = [0, /\d+ checks: .*\d+ passed/] as const;

const absent = {
  list: [0, /Found no XERV release/],
  history: [3, /Found no XERV revisions/],
  get: [3, /Found no XERV revisions/],
  'api-key': [3, /Found no API key/],
  logs: [3, /Found no XERV pods/],
  check: checksPass,
  plan: [0, /Plan: 3 created/],
  install: dryRun,
} as const;

/** Without a record, no command may say that nothing runs, or lead to an install over XERV. */
const misleads = /Nothing is installed|elsewhere|deploy (?:upgrade|rollback)|To install it/;

function underTool(make: State['make'], tool: RegExp): State {
  const refused = [3, new RegExp(`${tool.source}.* manages it\\..*XV-902`)] as const;
  return {
    make,
    usually: [3, new RegExp(`managed by ${tool.source}.*Git repository`)],
    answers: {
      ...reading,
      status: [0, new RegExp(`managed by ${tool.source}.*Git repository`)],
      check: [3, /XV-902/],
      plan: [3, /XV-902/],
      install: refused,
      // Flux's own helm release has nothing to hand over.
      'hand-over': [0, new RegExp(`(?:Hands over to|Nothing to do:) ${tool.source}`)],
    },
    never: new RegExp(`${misleads.source}|deploy install|is a copy|Error:.*XV-102`),
  };
}

/** Values that are silent on the API key keep the one that runs. */
const takeOver = {
  check: checksPass,
  plan: [0, /Take-over:.*API key: on \(stays\)/],
  install: [0, /Take-over.*API key: on \(stays\).*Dry run/],
} as const;

const states: Readonly<Record<string, State>> = {
  nothing: {
    make: async () => undefined,
    usually: [3, /Nothing is installed/],
    answers: absent,
  },
  'kept data': {
    make: async (cluster, namespace) => {
      const persistence = ['--set', 'persistence.enabled=true', '--wait'];
      await plainHelm(cluster, { namespace }, ['install', 'xerv', bundledChart, ...persistence]);
      await plainHelm(cluster, { namespace }, ['uninstall', 'xerv']);
      return undefined;
    },
    usually: [3, /Nothing is installed/],
    answers: {
      ...absent,
      status: [3, /left its data: xerv-data/],
      list: [0, /Kept data: xerv/],
      uninstall: [0, /xerv-data/],
    },
  },
  'a helm release': {
    make: installWithHelm,
    usually: dryRun,
    answers: {
      ...reading,
      status: [0, /is deployed at revision 1/],
      history: [0, /the first install/],
      get: [0, /existingSecret: team-key/],
      check: checksPass,
      plan: [0, /Plan: no object changes/],
      install: [0, /Already up to date/],
      uninstall: [0, /Removes .*Deployment xerv.*Nothing was removed/],
      rollback: [3, /No earlier revision/],
      'hand-over': [3, /Neither Flux nor Argo CD/],
    },
  },
  'an unreadable record': {
    make: installWithHelm,
    isViewer: true,
    usually: [3, /helm's record/],
    answers: { ...reading, 'api-key': [3, /Secret team-key/] },
  },
  'a copied record': {
    make: async (cluster, namespace) => {
      const origin = await makeNamespace(cluster);
      await installWithHelm(cluster, origin);
      const all = [
        'get',
        'secrets,configmaps,serviceaccounts,deployments',
        '-n',
        origin,
        '-o',
        'json',
      ];
      const { items } = JSON.parse((await kubectl(cluster, all)).stdout);
      for (const { metadata } of items)
        Object.assign(metadata, { namespace, uid: undefined, resourceVersion: undefined });
      const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
      await kubectl(cluster, ['create', '-f', '-'], { input });
      return undefined;
    },
    usually: [3, /is a copy of the one in/],
    answers: { list: reading.list, logs: reading.logs },
  },
  'a lost record': {
    make: handedOver(async () => {}),
    usually: [3, /has no helm record/],
    answers: {
      ...reading,
      ...takeOver,
      status: [0, /has no helm record/],
      'hand-over': [3, /Neither Flux nor Argo CD/],
      uninstall: [3, /kubectl .* delete deployment\/xerv/],
    },
    never: misleads,
  },
  'kubectl apply': {
    make: handedOver(applyAs('kubectl')),
    usually: [3, /managed by kubectl apply/],
    answers: {
      ...reading,
      ...takeOver,
      check: [0, /XV-906.*API key: on \(stays\)/],
      install: [2, /API key: on \(stays\).*--confirm=xerv:take-over/],
      status: [0, /managed by kubectl apply/],
      'hand-over': [3, /Neither Flux nor Argo CD/],
      uninstall: [3, /kubectl apply.* delete deployment\/xerv/],
    },
    never: misleads,
  },
  'Argo CD': underTool(
    handedOver((cluster, namespace) => applyAsArgoCd(cluster, { namespace, values })),
    /Argo CD \(Application xerv\)/,
  ),
  'a HelmRelease whose record lies elsewhere': underTool(
    async (cluster, namespace) => ({ namespace, ...(await installAsFlux(cluster, namespace)) }),
    /Flux \(HelmRelease \S+\/xerv\)/,
  ),
  'the record of that HelmRelease': {
    make: async (cluster, namespace) => {
      const { release, recordNamespace } = await installAsFlux(cluster, namespace);
      return { release, namespace: recordNamespace };
    },
    usually: [3, /Flux \(HelmRelease \S+\) manages release \S+, which runs in namespace/],
    answers: { list: absent.list },
    never: /is a copy|--confirm|(which runs in).*\1/,
  },
};

const page = await readFile(join(packageRoot, 'docs/production.md'), 'utf8');
const [, role = ''] = /^# role\.yaml\n([^`]*)```/m.exec(page) ?? [];

test('the table has every command that looks at a release', () => {
  const onRelease = Object.entries(commandTable).filter(([, { groups }]) =>
    groups.includes('target'),
  );
  // `port-forward` finds its pods as `logs` does, and never ends by itself.
  const names = [...Object.keys(commands), 'port-forward'];
  expect(onRelease.map(([name]) => name).filter((name) => !names.includes(name))).toEqual([]);
});

describeCluster('every command agrees on what is here', (cluster) => {
  test.each(Object.entries(states))(
    '%s',
    async (_, { make, usually, answers, never, isViewer }) => {
      const runsIn = await makeNamespace(cluster);
      const key = `--from-literal=api-key=${'k'.repeat(48)}`;
      await kubectl(cluster, ['-n', runsIn, 'create', 'secret', 'generic', 'team-key', key]);
      const { namespace, release = 'xerv' } = (await make(cluster, runsIn)) ?? {
        namespace: runsIn,
      };
      const admin = await openWorkplace(cluster, namespace);
      await writeFile(join(admin.directory, 'role.yaml'), role);
      await admin.paste(
        `kubectl -n ${namespace} apply -f role.yaml && kubectl -n ${namespace} create rolebinding deployer --role xerv-deployer --user deployer`,
      );
      await admin.kubectl('wait', 'deployment', '--all', '--for=condition=Available');
      const { run } = isViewer
        ? await openWorkplace(cluster, namespace, { user: 'viewer' })
        : admin;
      const kinds = 'deployments,services,configmaps,secrets,pvc';
      const versions = ['get', kinds, '-o', 'jsonpath={.items[*].metadata.resourceVersion}'];
      const before = (await admin.kubectl(...versions)).stdout;

      await Promise.all(
        Object.entries(commands).map(async ([command, args]) => {
          const [code, says] = answers[command as CommandName] ?? usually;
          const line = [
            command,
            ...args.map((arg) => (arg === '--yes' && code === 0 ? '--dry-run' : arg)),
            ...['-n', namespace, '--release', release],
            ...(isViewer ? [] : ['--as', 'deployer']),
          ];
          const result = await run(line);
          const text = `${result.stdout}${result.stderr}`.replace(/\s+/g, ' ');
          expect.soft(result.code, `${command}: ${text}`).toBe(code);
          expect.soft(text, command).toMatch(says);
          if (never) expect.soft(text, command).not.toMatch(never);
        }),
      );

      expect((await admin.kubectl(...versions)).stdout).toBe(before);
    },
  );
});
