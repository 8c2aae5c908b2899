import { expect, test } from 'vitest';
import { describeRecentEnds } from '../../../../src/release/status/recent-ends.ts';
import { printed } from '../../../support/printed.ts';
import {
  makePod,
  makeSnapshot,
  type PodOptions,
  protectedContainers,
} from '../../../support/snapshots.ts';

const now = Date.parse('2026-02-02T10:00:00Z');
const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const killed = { reason: 'OOMKilled', exitCode: 137, finishedAt: '2026-02-02T09:57:00Z' };

interface Row {
  readonly when: string;
  readonly end?: object;
  readonly container?: object;
  readonly pod?: PodOptions;
}

const podOf = ({ end, container, pod }: Omit<Row, 'when'>, name = 'xerv-0') =>
  makePod(name, {
    ready: true,
    spec: { containers: protectedContainers() },
    container: { restartCount: 1, lastState: { terminated: { ...killed, ...end } }, ...container },
    ...pod,
  });

const noticesOf = (...pods: ReturnType<typeof podOf>[]) =>
  describeRecentEnds(makeSnapshot({ pods }), target, now).map((notice) => printed(notice));

test.each<Row & { says: RegExp }>([
  {
    when: 'XERV ran out of memory',
    says: /^xerv-0 ran out of memory 3 minutes ago \(2026-02-02T09:57:00Z\).*posted pipelines.* resources.limits.memory=SIZE/,
  },
  {
    when: 'XERV crashed',
    end: { reason: 'Error', exitCode: 139 },
    says: /segmentation fault.*posted pipelines.*logs.*--previous/,
  },
  {
    when: 'XERV ended without an error',
    end: { reason: 'Completed', exitCode: 0 },
    says: /exit code 0/,
  },
  {
    when: 'XERV is starting again',
    end: { reason: 'Error' },
    pod: { ready: false },
    says: /exit code 137/,
  },
  {
    when: 'it is almost a day ago',
    end: { finishedAt: '2026-02-01T10:01:00Z' },
    says: /23 hours ago/,
  },
  {
    when: 'the node rebooted',
    end: { reason: 'Unknown', exitCode: 255 },
    says: /^xerv-0 restarted 3 minutes ago \S+ A restart loses posted pipelines\.$/,
  },
  {
    when: 'a node with Docker’s runtime rebooted',
    end: { reason: 'Error', exitCode: 255 },
    says: /exit code 255\. A restart of its node can also cause that\./,
  },
  {
    when: 'only the new start has a time',
    end: { reason: 'ContainerStatusUnknown', finishedAt: null },
    container: { state: { running: { startedAt: '2026-02-02T09:00:00Z' } } },
    says: /restarted 1 hour ago/,
  },
  {
    when: 'the node has removed the last run',
    container: { lastState: {}, state: { running: { startedAt: '2026-02-02T09:00:00Z' } } },
    says: /^xerv-0 restarted 1 hour ago \S+ A restart loses posted pipelines\.$/,
  },
  {
    when: 'the proxy ran out of memory',
    container: { name: 'auth' },
    says: /^Container auth of xerv-0(?!.*pipelines).*auth.resources.limits.memory/,
  },
  {
    when: 'an injected container ran out of memory',
    container: { name: 'istio-proxy' },
    says: /which a webhook has added, ran out.*podAnnotations/,
  },
  {
    when: 'an injected container ended with a code of its own',
    end: { reason: 'Error', exitCode: 126 },
    container: { name: 'istio-proxy' },
    says: /which a webhook has added, ended .* exit code 126\. /,
  },
  {
    when: 'an old pod has a sidecar that the values have dropped',
    container: { name: 'shipper' },
    pod: { revision: 'old' },
    says: /^(?!.*webhook).*do not define container shipper/,
  },
  {
    when: 'a sidecar crashed',
    end: { reason: 'Error', exitCode: 1 },
    container: { name: 'auth' },
    says: /^Container auth of xerv-0 ended 3 minutes ago(?!.*pipelines).*logs --previous -c auth/,
  },
  {
    when: 'a native sidecar ended without an error',
    end: { reason: 'Completed', exitCode: 0 },
    container: { name: 'shipper' },
    pod: { spec: { initContainers: [{ name: 'shipper', restartPolicy: 'Always' }] } },
    says: /^Container shipper of xerv-0 ended/,
  },
])('there is a notice if $when', ({ says, ...row }) => {
  expect(noticesOf(podOf(row))).toEqual([expect.stringMatching(says)]);
});

test.each<Row>([
  {
    when: 'nothing ended',
    container: {
      restartCount: 0,
      lastState: {},
      state: { running: { startedAt: '2026-02-02T09:00:00Z' } },
    },
  },
  { when: 'it is over a day ago', end: { finishedAt: '2026-02-01T09:59:00Z' } },
  { when: 'a reboot ended a sidecar', end: { reason: 'Unknown' }, container: { name: 'auth' } },
  {
    when: 'an init container needed a second try',
    end: { reason: 'Error' },
    container: { name: 'prepare' },
    pod: { spec: { initContainers: [{ name: 'prepare' }] } },
  },
  { when: 'a diagnosis explains it', pod: { ready: false } },
  { when: 'the pod is being deleted', pod: { deleted: '2026-02-02T09:56:00Z' } },
])('there is no notice if $when', (row) => {
  expect(noticesOf(podOf(row))).toEqual([]);
});

test('pods with the same cause share the notice of the latest', () => {
  const latest = podOf({ end: { finishedAt: '2026-02-02T09:59:00Z' } }, 'xerv-1');
  expect(noticesOf(podOf({}), latest, podOf({ end: { reason: 'Error' } }, 'xerv-2'))).toEqual([
    expect.stringMatching(/^xerv-1 ran out.*also happened in xerv-0\./),
    expect.stringMatching(/^xerv-2 ended/),
  ]);
});
