import { expect, test } from 'vitest';
import { judgeRestartQuota } from '../../../../src/checks/pods/restart-quota.ts';
import type { Pod } from '../../../../src/cluster/objects/objects.ts';
import { known, savedClusterReader } from '../../../../src/facts/reads.ts';
import { specsOf } from '../../../../src/plan/compare/rollouts.ts';
import { hasEnded } from '../../../../src/release/pods/leftovers.ts';
import { checkInput } from '../../../support/check-input.ts';
import { half, quota } from '../../../support/limit-situations.ts';
import {
  makeNamespaceFact,
  makeWorkload,
  type WorkloadOptions,
} from '../../../support/workloads.ts';

const rolling = { ...half, spec: { strategy: { type: 'RollingUpdate' } } };
const meshed = { ...rolling, podLabels: { 'sidecar.istio.io/inject': 'true' } };
const podWith = (phase: string, ...names: string[]) =>
  ({
    spec: { containers: names.map((name) => ({ name, resources: half })) },
    status: { phase },
  }) as unknown as Pod;
const one = podWith('Running', 'xerv');
const five = Array.from({ length: 5 }, () => one);
const evicted = podWith('Failed', 'xerv');
const withProxy = podWith('Running', 'xerv', 'istio-proxy');

test.each<[string, WorkloadOptions, Pod[], hard: string, used: string, string]>([
  ['room for two', rolling, [one], '2Gi', '1Gi', 'They have room'],
  ['room for one', rolling, [one], '1536Mi', '1Gi', 'extra pod'],
  ['an evicted pod frees nothing', rolling, [one, evicted], '1536Mi', '1Gi', 'extra pod'],
  ['the old pod stops first', half, [one], '1Gi', '1Gi', 'They have room'],
  ['a failed rollout has the extra pod', rolling, [one, one], '2Gi', '2Gi', 'They have room'],
  ['a proxy that does not run', meshed, [one], '2Gi', '1Gi', 'They have room'],
  ['a proxy that runs', meshed, [withProxy], '3Gi', '2Gi', 'extra pod'],
  ['room for one of two extra pods', { ...rolling, replicas: 5 }, five, '6Gi', '5Gi', 'may stall'],
  ['room for both extra pods', { ...rolling, replicas: 5 }, five, '7Gi', '5Gi', 'They have room'],
  ['a quota below its use', half, [one], '512Mi', '1Gi', 'even after the old ones'],
  ['a limit that the pod lacks', { limits: {} }, [one], '9Gi', '0', 'to set resources'],
])('XV-802 says $5 before a restart: %s', async (_, workload, pods, hard, used, said) => {
  const others = specsOf(pods.filter((pod) => !hasEnded(pod)));
  const cluster = savedClusterReader({
    rollouts: known({
      'Deployment/xerv': { replicas: 1, restarts: true, pods: { cleared: [], others } },
    }),
    quotas: known([quota({ 'limits.memory': hard }, { 'limits.memory': used })]),
    limitRanges: known([]),
    namespace: known(makeNamespaceFact()),
  });
  const result = await judgeRestartQuota(
    checkInput({ objects: [makeWorkload(workload)], live: {} }),
    cluster,
  );
  expect(result.message).toContain(said);
});
