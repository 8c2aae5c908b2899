import { expect, test, vi } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

const crashed = (name: string, minute: number, state: object = { running: {} }) => ({
  name,
  restartCount: 1,
  state,
  lastState: {
    terminated: { exitCode: 1, containerID: name, finishedAt: `2026-01-01T10:0${minute}:00Z` },
  },
});
const backOff = { waiting: { reason: 'CrashLoopBackOff' } };

test.each([
  { what: 'a sidecar', statuses: [crashed('shipper', 1)], reads: 'shipper' },
  { what: 'an init container', init: [crashed('migrate', 1, backOff)], reads: 'migrate' },
  {
    what: 'the latest crash',
    statuses: [crashed('xerv', 1), crashed('shipper', 2)],
    reads: 'shipper',
    names: 'xerv',
  },
  {
    what: 'XERV while it fails',
    statuses: [crashed('xerv', 1, backOff), crashed('shipper', 2)],
    reads: 'xerv',
    names: 'shipper',
  },
  {
    what: 'the container of -c',
    flag: '-c xerv',
    statuses: [crashed('xerv', 1), crashed('shipper', 2)],
    reads: 'xerv',
  },
])('logs --previous reads $what', async ({ statuses = [], init = [], flag = '', reads, names }) => {
  const { api, run } = await openLab('install');
  const [pod] = api.all('Pod');
  Object.assign(pod?.status, { containerStatuses: statuses, initContainerStatuses: init });
  const send = vi.spyOn(api, 'send');

  // The lab has no logs, so only the request shows the container.
  const { stderr } = await run(`logs --previous ${flag}`);
  expect(JSON.stringify(send.mock.calls)).toContain(`log?container=${reads}&`);
  expect(stderr.includes(`previous log of container ${reads}`)).toBe(reads !== 'xerv');
  expect(/restarted, too: .*(?:-c|--container) (\w+)/.exec(stderr)?.[1]).toBe(names);
});
