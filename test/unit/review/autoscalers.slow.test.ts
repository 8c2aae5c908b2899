// @module-tag slow
import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';
import { rollOut } from '../../support/memory/workloads.ts';

const fourPods = 'install --backend redis --redis-bundled --replicas 4';
const hpa = '--autoscaling hpa --min-replicas 1 --skip-check XV-410=lab';
const mayStop = 'the autoscaler may stop up to 3 of 4 pods';

test('the review, the plan and the wizard say that a new autoscaler may stop pods', async () => {
  const { run, wizard } = await openLab(fourPods);
  const plan = await run(`plan --reuse-values ${hpa} -o json`);
  expect(JSON.parse(plan.stdout).disruption).toEqual([
    { workload: 'Deployment/xerv', restarts: 0, atOnce: 0, message: mayStop },
  ]);
  const { screens } = await wizard(['Review my changes'], `${hpa} --context lab`);
  expect(JSON.stringify(screens)).toContain(mayStop);
  const { code, text } = await run(`upgrade ${hpa} --yes`);
  expect([code, text]).toEqual([0, expect.stringContaining(mayStop)]);
  expect(text).toMatch(/✓ Turned on HPA\. (?!Scaled|Changed)/);
});

test('a new autoscaler leaves the earlier rows of the history as they were', async () => {
  const { run } = await openLab(fourPods, 'upgrade --replicas 2', `upgrade ${hpa}`);
  expect((await run('history')).stdout).toMatch(/ {2}2 replicas$/m);
});

test.each([
  { flags: '--autoscaling none --replicas 4', says: /✓ Turned off HPA\. (?!Scaled|Changed)/ },
  { flags: '--autoscaling none --replicas 2', says: '✓ Turned off HPA. Scaled to 2 replicas.' },
])('the outcome of $flags on four pods is $says', async ({ flags, says }) => {
  const { api, run } = await openLab(fourPods, `upgrade ${hpa}`);
  rollOut(api, api.patch('Deployment', 'xerv', { spec: { replicas: 4 } }));
  expect((await run(`upgrade ${flags} --yes`)).text).toMatch(says);
});

test('the outcome leads with the largest change', async () => {
  const { run } = await openLab(fourPods);
  const { text } = await run('upgrade --backend raft --replicas 5 --confirm=xerv:backend');
  expect(text).toContain('✓ Switched from Redis to Raft. Scaled to 5');
});

test('the review says that Kubernetes picks the pod only if some of the named pods stay', async () => {
  const { run } = await openLab(fourPods, 'upgrade --replicas 5');
  expect((await run('rollback --dry-run')).text).toMatch(
    /1 pod stops for good\s+Kubernetes picks among xerv-/,
  );
  expect((await run('upgrade --replicas 4 --log-level debug --dry-run')).text).toMatch(
    /4 pods restart.*\s+To undo[\s\S]*may stop xerv-/,
  );
});
