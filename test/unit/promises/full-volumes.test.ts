// XERV stays ready on a full volume, so `status` and every review ask how full it is.
import { expect, test, vi } from 'vitest';
import * as z from 'zod/mini';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import { pod } from '../../../src/cluster/objects/objects.ts';
import type { ReleaseClaim } from '../../../src/release/volumes/claims.ts';
import { fullNotices, measureVolumes, parseUse } from '../../../src/release/volumes/fullness.ts';
import { adviseOnGrowth } from '../../../src/release/volumes/growth.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { printed } from '../../support/printed.ts';

const gibibyte = 2 ** 20;
const df = (used: number, free: number) =>
  `Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/sdb ${(used + free) * gibibyte} ${Math.round(used * gibibyte)} ${Math.round(free * gibibyte)} 50% /data\n`;

test.each<[string, string, number | undefined]>([
  ['an empty volume', df(0, 10), 0],
  ['a full one', df(9.75, 0), 100],
  ['a share that df rounds up', df(8.95, 1.05), 90],
  ['a folder on a laptop’s disk at 91 %', df(910, 90), undefined],
  ['a folder on a disk without room for it', df(999.5, 0.5), 95],
  ['an image without df', '', undefined],
  ['a file system without blocks', df(0, 0), undefined],
])('the use of 10Gi: %s', (_, output, percent) => {
  expect(parseUse(output, '10Gi')?.percent).toBe(percent);
});

/** The volume of xerv-1 has this much of its 10Gi in use. */
async function openFilled(used: number, install = `${raft} --storage-size 10Gi`) {
  const lab = await openLab(install);
  const asked: string[] = [];
  lab.api.df = (pod) => {
    asked.push(pod);
    return { ran: true, exitCode: 0, stdout: pod === 'xerv-1' ? df(used, 10 - used) : df(1, 9) };
  };
  return { ...lab, asked };
}

const warning = /PVC data-xerv-1 is 90% full.*upgrade --storage-size SIZE/s;

test.each([
  [8.9, false],
  [9, true],
])('status shows %s of 10Gi, and keeps its exit code', async (used, warns) => {
  const { run } = await openFilled(used);
  const { code, text } = await run('status');
  expect(code).toBe(0);
  expect(text).toMatch(new RegExp(`data-xerv-1 .* ${used * 10}% used`));
  expect(warning.test(text)).toBe(warns);
  const { claims } = JSON.parse((await run('status -o json')).stdout);
  expect(claims).toMatchObject([10, used * 10, 10].map((usedPercent) => ({ usedPercent })));
});

test('the home screen shows the fullest volume, and asks each pod only once a minute', async () => {
  const { wizard, asked, waited } = await openFilled(9);
  const { last } = await wizard(['wait']);
  expect(JSON.stringify(last?.panel)).toMatch(/up to 90% used.*data-xerv-1 is 90% full/);
  expect(asked.length).toBeLessThanOrEqual(3 * (1 + Math.floor(waited() / 60)));
});

test.each(['upgrade --log-level debug --dry-run', 'plan --reuse-values', 'restart --dry-run'])(
  'warns before a pod stops: %s',
  async (line) => {
    const { code, text } = await (await openFilled(9)).run(line);
    expect(code, text).toBe(0);
    expect(text).toMatch(warning);
  },
);

test('the change that grows the volume gets no warning', async () => {
  const { run } = await openFilled(9);
  expect((await run('upgrade --storage-size 20Gi --dry-run')).text).not.toContain('% full');
});

test('says nothing without the right to run df', async () => {
  const { run, api } = await openFilled(9);
  api.df = () => ({ ran: false, why: 'pods "xerv-1" is forbidden' });
  const { code, text } = await run('status');
  expect(code).toBe(0);
  expect(text).not.toMatch(/%|forbidden|how full/);
});

test('names a volume whose pod does not answer in time', async () => {
  const { run, api } = await openFilled(9);
  const answer = api.df;
  api.df = (pod) => (pod === 'xerv-1' ? { ran: false, why: '', stoppedBy: 'signal' } : answer(pod));
  const { code, stdout } = await run('status -o json');
  expect(code).toBe(0);
  expect(JSON.parse(stdout).unchecked).toContain('how full PVC data-xerv-1 is.');
});

test('asks seven members at once, because all share one time limit', async () => {
  const { api } = await openLab('install --backend raft --replicas 7');
  const pods = api.all('Pod').map((one) => z.parse(pod, one));
  const claims = api
    .all('PersistentVolumeClaim')
    .map(({ metadata }) => ({ name: metadata.name }) as ReleaseClaim);
  const runInPod = vi.fn(() => new Promise<never>(() => {}));
  void measureVolumes({ runInPod }, 'xerv', pods, claims);
  await vi.waitFor(() => expect(runInPod).toHaveBeenCalledTimes(7));
});

test('does not advise growing a folder on a nearly full share', async () => {
  const { run, api } = await openFilled(9);
  api.df = () => ({ ran: true, exitCode: 0, stdout: df(999.5, 0.5) });
  const { text } = await run('status');
  expect(text).toMatch(/95% full.*Free some space/s);
  expect(text).not.toContain('Grow it');
});

test.each([
  ['the values create', true, 'in the values that create PVC models'],
  ['the user has created', false, 'patch pvc models'],
])('advises how to grow a PVC that %s', (_, isInValues, advice) => {
  const spec = { resources: { requests: { storage: '1Gi' } } };
  const object = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'models' },
    spec,
  };
  const objects = isInValues ? parseManifest(JSON.stringify(object)) : [];
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const context = { target, objects };
  const claim = { name: 'models' } as ReleaseClaim;
  const refused = { state: 'refused', size: '1Gi', request: '9Ti' } as const;
  expect(printed(fullNotices(context, [{ claim, percent: 95 }])[0])).toContain(advice);
  expect(printed(adviseOnGrowth(context, 'models', refused, true))).toContain(advice);
});

test('asks nothing of a release without a volume', async () => {
  const { run, asked } = await openFilled(9, 'install');
  await run('status');
  await run('restart --yes');
  expect(asked).toEqual([]);
});
