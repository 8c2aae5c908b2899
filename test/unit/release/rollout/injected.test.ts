import { expect, test } from 'vitest';
import { findAwaitedContainers } from '../../../../src/release/rollout/container-wait.ts';
import { logKey } from '../../../../src/release/rollout/snapshot.ts';
import { type TimedContainer, timeContainers } from '../../../../src/release/rollout/staying-up.ts';
import { diagnose } from '../../../support/diagnose.ts';
import { printed } from '../../../support/printed.ts';
import { makeEvent, makePod, makeSet, makeSnapshot } from '../../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const own = [{ name: 'xerv' }, { name: 'shipper' }];

/** A pod in which one container has this state. A webhook has added `proxy`. */
function snapshotOf(name: string, state: object, event?: ReturnType<typeof makeEvent>) {
  const spec = { containers: [{ name: 'proxy' }, ...own] };
  return makeSnapshot({
    live: makeSet({ spec: { template: { spec: { containers: own } } } }),
    pods: [makePod('xerv-0', { spec, container: { name, state, restartCount: 2 } })],
    events: event ? [event] : [],
    logs: new Map([[logKey('xerv-0', name), ['its last words']]]),
  });
}

const rootRefusal = 'container has runAsNonRoot and image will run as root';

test.each([
  { what: 'exit code 126', state: { terminated: { exitCode: 126 } }, ours: 'not executable' },
  { what: 'exit code 127', state: { terminated: { exitCode: 127 } }, ours: 'not found' },
  {
    what: 'a lack of memory',
    state: { terminated: { exitCode: 137, reason: 'OOMKilled' } },
    ours: 'limits.memory',
  },
  {
    what: 'a failed hook',
    state: { terminated: { exitCode: 137 } },
    event: makeEvent('xerv-0', 'FailedPostStartHook', 'PostStartHook failed'),
    ours: 'must exit with 0',
  },
  {
    what: 'a failed probe',
    state: { terminated: { exitCode: 137 } },
    event: makeEvent('xerv-0', 'Killing', 'failed startup probe'),
    ours: 'failureThreshold',
  },
  {
    what: 'a refused user',
    state: { waiting: { reason: 'CreateContainerConfigError', message: rootRefusal } },
    ours: 'Set runAsUser',
    quote: rootRefusal,
  },
])('$what is explained for our container, and quoted for an injected one', (row) => {
  const { state, event, ours, quote = 'its last words' } = row;
  const textOf = (name: string) =>
    diagnose(snapshotOf(name, state, event), { target, now: 0 })
      .flatMap(({ message, evidence, next }) => [message, ...evidence, printed(next)])
      .join('\n');

  expect(textOf('shipper')).toContain(ours);
  expect(textOf('shipper')).not.toContain('webhook');
  expect(textOf('proxy')).toContain('Container proxy of xerv-0, which a webhook has added, ');
  expect(textOf('proxy')).toContain(quote);
  expect(textOf('proxy')).not.toContain(ours);
});

test.each([
  { name: 'shipper', advice: 'livenessProbe in your values' },
  { name: 'proxy', advice: 'A webhook has added that container' },
])('the warning about the liveness probe of $name says $advice', async ({ name, advice }) => {
  const snapshot = snapshotOf(name, { running: {} });
  const time = timeContainers(() => true);
  time(snapshot, 0);
  const checkLiveness = async (containers: readonly TimedContainer[]) =>
    containers.map((one) => ({ ...one, mayBeKilled: false, hasRecovered: false }));

  const wait = findAwaitedContainers({ checkLiveness } as never, time(snapshot, 60_000), 60_000);

  expect(JSON.stringify((await wait.next()).value)).toContain(advice);
});
