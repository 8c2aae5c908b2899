// XERV stays ready on a full volume, so `status` and every review ask how full it is.
import { expect, test } from 'vitest';
import { usedPercentOf } from '../../../src/release/volumes/fullness.ts';
import { openLab, raft } from '../../support/memory/lab.ts';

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
  expect(usedPercentOf(output, '10Gi')).toBe(percent);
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
  expect(text).not.toMatch(/%|forbidden/);
});

test('asks nothing of a release without a volume', async () => {
  const { run, asked } = await openFilled(9, 'install');
  await run('status');
  await run('restart --yes');
  expect(asked).toEqual([]);
});
