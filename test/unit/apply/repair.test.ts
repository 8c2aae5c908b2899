import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { findDamage, repairRecord, unservedProblems } from '../../../src/apply/repair.ts';
import { commandTarget } from '../../../src/cli/own-command.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { createObjectStorage } from '../../../src/cluster/helm/storage/objects.ts';
import { changeRecord } from '../../../src/cluster/helm/storage/record.ts';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import { withServedVersions } from '../../../src/release/record/moved-kinds.ts';
import { objectProblems, readObjectStates } from '../../../src/release/record/object-states.ts';
import { repairCommand } from '../../../src/release/record/repair-command.ts';
import type { ReleaseWriter } from '../../../src/release/types.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { lockRecord, upgradeAsColleague } from '../../support/memory/others.ts';
import { printed } from '../../support/printed.ts';
import { run } from '../../support/release.ts';
import { memoryApi } from '../release/memory-api.ts';
import { type StoredRelease, storeRelease } from './stored-release.ts';

const manifest = `---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
---
apiVersion: gauges.example.com/v1
kind: Gauge
metadata:
  name: xerv
`;
const target = {
  context: 'c',
  server: 's',
  identity: 'i',
  namespace: 'team',
  release: 'xerv',
  flags: undefined,
};

/** A cluster with one revision of a release. */
function clusterWith(status: string, groups: Parameters<typeof memoryApi>[1] = {}) {
  const record = {
    name: 'xerv',
    version: 1,
    namespace: 'team',
    manifest,
    config: {},
    info: { status, first_deployed: '', last_deployed: '', description: '' },
    chart: { metadata: { name: 'xerv', version: '0.3.0' }, values: {} },
  };
  const stored = gzipSync(JSON.stringify(record)).toString('base64');
  const name = 'sh.helm.release.v1.xerv.v1';
  const secrets = '/api/v1/namespaces/team/secrets';
  const labels = { owner: 'helm', name: 'xerv', version: '1', status };
  const data = { release: Buffer.from(stored).toString('base64') };
  const { api, objects } = memoryApi(
    {
      [`${secrets}/${name}`]: { metadata: { name, labels }, data },
      '/api/v1/namespaces/team/configmaps/settings': { metadata: { name: 'settings' } },
    },
    groups,
  );
  let time = 0;
  const deps = {
    api,
    releases: createObjectStorage(api, 'secrets'),
    access: {},
    now: () => time,
    sleep: async (milliseconds: number) => {
      time += milliseconds;
    },
  } as unknown as ReleaseWriter;
  const recordOf = (key: string) => {
    const { release = '' } = (objects[`${secrets}/${key}`]?.data ?? {}) as { release?: string };
    const packed = Buffer.from(Buffer.from(release, 'base64').toString(), 'base64');
    return JSON.parse(gunzipSync(packed).toString());
  };
  const backups = () =>
    Object.keys(objects).flatMap((path) => /[^/]+-record-v1-[0-9a-f]+$/.exec(path)?.[0] ?? []);
  return { api, deps, objects, recordOf, backups, time: () => time, path: `${secrets}/${name}` };
}

async function historyOf({ releases }: ReleaseWriter) {
  const read = await releases.history({ namespace: 'team', name: 'xerv' });
  if (!read.ok || !read.value) throw new Error('no release');
  return read.value;
}

test('an object whose kind was deleted is reported and removed from the record', async () => {
  const cluster = clusterWith('deployed');
  const { api, deps } = cluster;
  const states = await readObjectStates(api, target, parseManifest(manifest));
  expect(states.map(({ state }) => state)).toEqual(['present', 'not-served']);
  expect(objectProblems(states, target)[0]?.message).toContain('Gauge xerv');

  const history = await historyOf(deps);
  const damage = await findDamage(api, history, 'uninstall');
  if (!damage) throw new Error('no damage');
  expect(printed(unservedProblems(damage, target, 'uninstall')[0]?.next)).toContain(
    'create-xerv-deploy uninstall',
  );
  const never = new AbortController().signal;
  const { result } = await run(repairRecord(deps, target, history, damage, never));
  expect(result).toBeUndefined();
  const { newest } = await historyOf(deps);
  expect(newest.status).toBe('deployed');
  expect(newest.manifest.objects.map(({ kind }) => kind)).toEqual(['ConfigMap']);
  expect(await findDamage(api, await historyOf(deps), 'uninstall')).toBeUndefined();
  const [backup = ''] = cluster.backups();
  expect(cluster.recordOf(backup).manifest).toBe(manifest);
});

test('the command that repairs the record turns off what the cluster does not support', () => {
  const commandFor = (line: string) => {
    const typed = commandTarget(parseInvocation(line.split(' '), {}));
    const [monitor] = parseManifest(
      'apiVersion: v1\nkind: ServiceMonitor\nmetadata: {name: xerv}\n',
    );
    return printed(repairCommand(typed, 'upgrade', monitor ? [monitor] : []));
  };
  const off = '--set metrics.serviceMonitor.enabled=false';
  // Without typed values, the release keeps its own.
  for (const line of ['status', 'install --yes'])
    expect(commandFor(line)).toBe(`create-xerv-deploy upgrade ${off} -n xerv`);
  expect(commandFor('check --preset redis --set a=1')).toBe(
    `create-xerv-deploy install --preset redis --set a=1 ${off} -n xerv`,
  );
  // Only the typed command gets consent.
  expect(commandFor('upgrade --yes')).toBe(
    `create-xerv-deploy upgrade ${off} --confirm=xerv:repair -n xerv`,
  );
});

test('a lock is released after a minute, but not while helm is working', async () => {
  const never = new AbortController().signal;
  const stuck = clusterWith('pending-upgrade');
  const damage = { isLocked: true, unserved: [], moved: [] };
  const history = await historyOf(stuck.deps);
  await run(repairRecord(stuck.deps, target, history, damage, never));
  expect(stuck.time()).toBeGreaterThanOrEqual(60_000);
  expect((await historyOf(stuck.deps)).newest.status).toBe('failed');
  expect(stuck.objects[stuck.path]?.metadata.labels?.status).toBe('failed');
  expect(stuck.backups()).toHaveLength(1);

  const busy = clusterWith('pending-upgrade');
  const before = await historyOf(busy.deps);
  Object.assign(busy.objects, {
    [busy.path]: clusterWith('deployed').objects[busy.path],
  });
  await run(repairRecord(busy.deps, target, before, damage, never));
  expect(busy.time()).toBeLessThan(10_000);
  expect(busy.backups()).toEqual([]);
});

/** Revision 2 is deployed, and a killed helm has left revision 3 pending. */
async function storeLocked() {
  const stored = await storeRelease([manifest, manifest, manifest]);
  const { api, deps, change, signal } = stored;
  editRecord(api, 2, ({ info }) => Object.assign(info, { status: 'deployed' }));
  lockRecord(api);
  const history = await stored.readHistory();
  const repair = (unserved = parseManifest(manifest).slice(1)) =>
    run(
      repairRecord(deps, change.target, history, { isLocked: true, unserved, moved: [] }, signal),
    );
  return { ...stored, repair };
}

test.each([
  { damage: 'a lock', unserved: [], writes: ['POST v3', 'PATCH v3'] },
  { damage: 'a lock and a deleted kind', writes: ['POST v3', 'PATCH v3', 'POST v2', 'PATCH v2'] },
])('repairing $damage saves each record first, and fails only the newest', async (row) => {
  const { api, repair, readHistory } = await storeLocked();
  await repair(row.unserved);
  expect(api.writes.map((write) => write.replace(/ .*(v\d).*/, ' $1'))).toEqual(row.writes);
  const { revisions } = await readHistory();
  expect(revisions.map(({ status }) => status)).toEqual(['failed', 'deployed', 'superseded']);
});

test.each<{ when: string; act: (stored: StoredRelease) => void }>([
  { when: 'the user presses Ctrl+C', act: ({ pressCtrlC }) => pressCtrlC() },
  {
    when: 'another helm begins a revision',
    act: ({ api }) => {
      upgradeAsColleague(api);
      lockRecord(api);
    },
  },
])('nothing is repaired if $when during the wait', async ({ act }) => {
  const stored = await storeLocked();
  stored.api.before(/^GET/, () => act(stored));
  await stored.repair();
  expect(stored.sent).toEqual([]);
});

test('a repair ends at the first write that is refused', async () => {
  const { api, repair } = await storeLocked();
  api.refuse(/^POST .*-v3-/);
  expect((await repair()).result).toHaveProperty('message');
  expect(api.writes).toEqual([]);
});

const servesAsV2 = (kind: string) => ({
  '/apis/gauges.example.com/v2': { resources: [{ name: 'gauges', kind, namespaced: true }] },
});

test('an object whose kind is served in another version stays in the record', async () => {
  const { api, deps, objects } = clusterWith('deployed', servesAsV2('Gauge'));
  objects['/apis/gauges.example.com/v2/namespaces/team/gauges/xerv'] = {
    metadata: { name: 'xerv' },
  };
  const message =
    'The cluster serves Gauge xerv as gauges.example.com/v2, not as gauges.example.com/v1.';
  const states = await readObjectStates(api, target, parseManifest(manifest));
  expect(objectProblems(states, target)).toMatchObject([{ message }]);

  const history = await historyOf(deps);
  const damage = await findDamage(api, history, 'upgrade');
  if (!damage) throw new Error('no damage');
  expect(unservedProblems(damage, target, 'upgrade')).toMatchObject([{ message }]);
  await run(repairRecord(deps, target, history, damage, new AbortController().signal));
  const repaired = await historyOf(deps);
  expect(repaired.newest.manifest.text).toBe(manifest.replace('com/v1', 'com/v2'));
  expect(await findDamage(api, repaired, 'upgrade')).toBeUndefined();

  // Only a rollback takes its objects from an earlier revision.
  const old = parseManifest(manifest);
  expect(await findDamage(api, repaired, 'upgrade', undefined, old)).toBeUndefined();
  expect((await findDamage(api, repaired, 'rollback', undefined, old))?.moved).toHaveLength(1);
});

test('a kind is gone if another version of its group serves only other kinds', async () => {
  const { api, deps } = clusterWith('deployed', servesAsV2('Dial'));
  const damage = await findDamage(api, await historyOf(deps), 'upgrade');
  expect(damage).toMatchObject({ unserved: [{ kind: 'Gauge' }], moved: [] });
});

test('a kind is not gone while another version of its group cannot be read', async () => {
  const { api, deps } = clusterWith('deployed', { '/apis/gauges.example.com/v2': {} });
  expect(await findDamage(api, await historyOf(deps), 'upgrade')).toBeUndefined();
});

test('the served version reaches manifest, hooks and values, and nothing else changes', async () => {
  const recordWith = (apiVersion: string) => {
    const gauge = { apiVersion, kind: 'Gauge', metadata: { name: 'a' }, spec: { max: 'LARGE' } };
    const dial = { apiVersion: 'example.com/v1', kind: 'Dial', metadata: { name: 'a' } };
    const list = { apiVersion: 'v1', kind: 'List', items: [gauge, dial, gauge] };
    const yaml = `# A comment.\napiVersion: "${apiVersion}"\nkind: Gauge\nspec: {of: example.com/v1}\n`;
    const template = `{{- if true }}\napiVersion: ${apiVersion}\nkind: Gauge\n{{- end }}\n`;
    return JSON.stringify({
      info: { status: 'deployed' },
      manifest: `---\n${yaml}---\n${JSON.stringify(list)}\n`,
      hooks: [{ manifest: yaml, weight: -1 }],
      config: { extraObjects: [gauge, dial, list, yaml, template] },
    }).replaceAll(':"LARGE"', ':12345678901234567891');
  };
  const moved = { apiVersion: 'example.com/v1', kind: 'Gauge', servedAs: 'example.com/v2' };
  const stored = gzipSync(recordWith(moved.apiVersion)).toString('base64');
  const changed = await changeRecord(stored, withServedVersions([moved]));
  const json = gunzipSync(Buffer.from(changed ?? '', 'base64')).toString();
  expect(json).toBe(recordWith(moved.servedAs));
});
