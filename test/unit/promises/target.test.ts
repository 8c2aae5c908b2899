import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  helmAccessArguments,
  kubectlAccessArguments,
} from '../../../src/cluster/process/access-arguments.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { editRecord, loseRecord, recordsOf } from '../../support/memory/helm.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { fluxLabels, syncWithFlux } from '../../support/memory/others.ts';

test.each([
  { argumentsOf: kubectlAccessArguments, flags: ['--context=lab', '--as=ana', '--as-group=ops'] },
  {
    argumentsOf: helmAccessArguments,
    flags: ['--kube-context=lab', '--kube-as-user=ana', '--kube-as-group=ops'],
  },
])('the context and the user become $flags', ({ argumentsOf, flags }) => {
  expect(
    argumentsOf({ context: 'lab', impersonateUser: 'ana', impersonateGroups: ['ops'] }),
  ).toEqual(flags);
  expect(
    argumentsOf({ context: undefined, impersonateUser: undefined, impersonateGroups: [] }),
  ).toEqual([]);
});

test.each([
  { release: 'xerv', neighbour: 'xerv-two' },
  { release: 'xerv-two', neighbour: 'xerv' },
])(
  'the whole life of $release leaves $neighbour untouched',
  { tags: 'slow' },
  async ({ release, neighbour }) => {
    const install = `${raft} --require-api-key`;
    const { api, run } = await openLab(`${install} --release ${neighbour}`);
    const objects = () => api.objects.filter(({ kind }) => kind !== 'PersistentVolume');
    const before = structuredClone(objects());
    for (const line of [install, 'upgrade --log-level warn', 'rollback', 'uninstall --delete-data'])
      expect(await run(`${line} --release ${release} --confirm=${release}`)).toMatchObject({
        code: 0,
      });
    expect(objects()).toEqual(before);
  },
);

describe('a values file', () => {
  const edits = {
    'this release': (text: string) => text,
    'another release': (text: string) => text.replace(/(release:) xerv/, '$1 two'),
    'another namespace': (text: string) => text.replace(/(namespace:) xerv/, '$1 team'),
    'another cluster': (text: string) =>
      text.replace(/(context:) lab/, '$1 prod').replace(/\w{8}-\w{4}-/, '00000000-0000-'),
    'a cluster of the same name': (text: string) => text.replace(/\w{8}-\w{4}-/, '00000000-0000-'),
  };
  const openSaved = cacheLab(async () => {
    const lab = await openLab();
    await lab.run('install --yes');
    return lab;
  });
  async function openWithFile(of: keyof typeof edits) {
    const lab = await openSaved();
    const file = join(lab.directory, 'xerv-values.yaml');
    await writeFile(file, edits[of](await readFile(file, 'utf8')));
    await writeFile(join(lab.directory, 'extra.yaml'), 'podLabels: {team: a}');
    return lab;
  }
  const install = 'install -f xerv-values.yaml -f extra.yaml --yes';

  test.each<{ of: keyof typeof edits; flags: string; advises?: string }>([
    { of: 'this release', flags: '' },
    { of: 'another release', flags: '-n xerv --context lab', advises: '--release two' },
    { of: 'another release', flags: '--release xerv', advises: 'a copy without the header' },
    { of: 'another namespace', flags: '--release xerv', advises: '--context lab -n team' },
    { of: 'another namespace', flags: '-n xerv', advises: 'a copy without the header' },
    { of: 'another cluster', flags: '-n xerv', advises: '--context prod' },
    { of: 'another cluster', flags: '--kubeconfig FILE', advises: '--context prod' },
    { of: 'another cluster', flags: '--context lab', advises: 'a copy without the header' },
    { of: 'a cluster of the same name', flags: '', advises: '--kubeconfig' },
    {
      of: 'a cluster of the same name',
      flags: '--kubeconfig FILE',
      advises: 'a copy without the header',
    },
  ])('of $of with $flags is refused in favour of $advises', async ({ of, flags, advises }) => {
    const lab = await openWithFile(of);
    const result = await lab.run(`${install} ${flags.replace('FILE', lab.env.KUBECONFIG ?? '')}`);
    expect(result).toMatchObject(
      advises
        ? { code: 2, writes: [], stderr: expect.stringContaining(advises) }
        : { code: 0, stderr: '' },
    );
  });

  test('of another release does not overwrite a XERV without a record', async () => {
    const { api, run } = await openWithFile('another release');
    loseRecord(api);
    expect(await run(install)).toMatchObject({ code: 2, writes: [] });
  });

  test.each([
    { of: 'another release', uninstallWarns: true },
    { of: 'another cluster', uninstallWarns: true },
    { of: 'a cluster of the same name', uninstallWarns: false },
  ] as const)(
    'of $of does not stop an uninstall that names its namespace, nor a new install',
    { tags: 'slow' },
    async ({ of, uninstallWarns }) => {
      const { run } = await openWithFile(of);
      expect((await run('uninstall -n xerv --yes')).stderr.includes('another release')).toBe(
        uninstallWarns,
      );
      expect(await run(install)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('xerv-values.yaml belongs to'),
      });
    },
  );
});

describe('a hand-over', () => {
  const ofHelm = (release: string, namespace: string) => ({
    annotations: {
      'meta.helm.sh/release-name': release,
      'meta.helm.sh/release-namespace': namespace,
    },
  });
  const labels = { 'helm.sh/chart': 'xerv-0.8.0', 'app.kubernetes.io/instance': 'xerv' };
  const ownerReferences = [true, false].map((controller) => ({
    kind: 'Operator',
    name: 'a',
    uid: 'a',
    controller,
  }));

  const objects = [
    { object: 'with helm’s annotations', metadata: ofHelm('xerv', 'xerv'), isOurs: true },
    { object: 'with the chart’s labels', metadata: { labels }, isOurs: true },
    {
      object: 'that we have put elsewhere',
      metadata: { labels, namespace: 'grafana', ...ofHelm('xerv', 'xerv') },
      isOurs: true,
    },
    { object: 'of another release', metadata: { labels, ...ofHelm('two', 'xerv') } },
    { object: 'of a namesake elsewhere', metadata: { labels, ...ofHelm('xerv', 'team') } },
    { object: 'with a namesake’s labels', metadata: { labels, namespace: 'team' } },
    {
      object: 'with another release’s labels',
      metadata: { labels: { ...labels, 'app.kubernetes.io/instance': 'two' } },
    },
    { object: 'of another chart', metadata: { labels: { ...labels, 'helm.sh/chart': 'shop-1' } } },
    { object: 'that a controller has made', metadata: { labels, ownerReferences } },
    {
      object: 'that is being deleted',
      metadata: { labels, deletionTimestamp: '2026-01-01T00:00:00Z' },
    },
  ];

  test('changes only the release’s own objects', async () => {
    const { api, run } = await openLab(raft);
    syncWithFlux(api);
    loseRecord(api);
    for (const [index, { metadata }] of objects.entries())
      api.put({
        kind: 'ConfigMap',
        metadata: { name: `it-${index}`, managedFields: [{ manager: 'helm' }], ...metadata },
      });

    const { code, writes, text } = await run('hand-over --yes');

    const changed = objects.filter((_, index) => writes.includes(`PATCH configmaps/it-${index}`));
    expect([code, changed]).toEqual([0, objects.filter(({ isOurs }) => isOurs)]);
    expect(text).not.toMatch(/Could not list|HELM_DRIVER/);
  });

  test.each([
    { controller: 'kustomize', isRecordOfFlux: false },
    { controller: 'helm', isRecordOfFlux: false },
    { controller: 'helm', isRecordOfFlux: true },
  ] as const)(
    'to the $controller controller keeps the record: $isRecordOfFlux',
    { tags: 'slow' },
    async ({ controller, isRecordOfFlux }) => {
      const { api, run } = await openLab(raft, 'install --release two');
      syncWithFlux(api, controller);
      const marks = Object.entries(fluxLabels('helm')).map((label) => `\n    ${label.join(': ')}`);
      if (isRecordOfFlux)
        editRecord(api, 1, (record) => {
          record.manifest = record.manifest.replace(/^ {2}labels:$/gm, `$&${marks.join('')}`);
        });
      expect(await run('hand-over --yes')).toMatchObject({ code: 0 });
      expect([recordsOf(api).length, recordsOf(api, 'two').length]).toEqual([
        Number(isRecordOfFlux),
        1,
      ]);
      expect((await run('hand-over')).text).not.toContain('HELM_DRIVER');
    },
  );

  test('needs a tool, and every object of the record', async () => {
    const { api, run } = await openLab(raft);
    expect(await run('hand-over --yes')).toMatchObject({ code: 3, writes: [] });
    syncWithFlux(api);
    api.refuse(/^GET services/);
    expect(await run('hand-over --yes')).toMatchObject({ code: 3, writes: [] });
  });

  test('names what it cannot reach', async () => {
    const { api, run } = await openLab(raft);
    syncWithFlux(api);
    loseRecord(api);
    api.put({
      kind: 'ConfigMap',
      metadata: { name: 'record', labels: { owner: 'helm', name: 'xerv' } },
    });
    api.refuse(/^GET services/);
    expect((await run('hand-over --yes')).text).toMatch(
      /kinds: Service\.[\s\S]*HELM_DRIVER=configmap/,
    );
  });
});

test.each(['status', 'history', 'upgrade', raft, 'rollback', 'restart', 'uninstall'])(
  '%s knows that Flux manages a XERV without a record',
  async (line) => {
    const { api, run, env } = await openLab(raft);
    syncWithFlux(api);
    loseRecord(api);
    env.XERV_DEPLOY_YES = 'true';
    expect(await run(line)).toMatchObject({ writes: [], text: expect.stringContaining('Flux') });
  },
);

test.each([
  { line: 'uninstall xerv', server: 'https://other.invalid', code: 2 },
  { line: 'rollback xerv', server: 'https://cluster.invalid:6443', code: 2 },
  { line: 'uninstall xerv', server: 'https://Cluster.invalid:443/', code: 0 },
  { line: 'rollback xerv 1', server: 'cluster.invalid', code: 0 },
  { line: 'uninstall xerv --context lab', server: 'https://other.invalid', code: 0 },
  { line: 'uninstall --release xerv', server: 'https://other.invalid', code: 0 },
])('$line exits with $code if HELM_KUBEAPISERVER is $server', async ({ line, server, code }) => {
  const { run, env } = await openLab('install', 'upgrade --log-level debug');
  env.HELM_KUBEAPISERVER = server;
  const result = await run(`${line} --yes`);
  expect(result.code, result.text).toBe(code);
  expect(result.writes.length === 0).toBe(code === 2);
  expect(result.stderr.includes('--context NAME or --kubeconfig FILE')).toBe(code === 2);
});

test('the wizard, too, refuses to uninstall if HELM_KUBEAPISERVER names another server', async () => {
  const { wizard, env } = await openLab('install');
  env.HELM_KUBEAPISERVER = 'https://other.invalid';
  expect(await wizard([], 'uninstall xerv')).toMatchObject({ code: 2, screens: [], writes: [] });
});
