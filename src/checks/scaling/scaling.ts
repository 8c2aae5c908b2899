import { serverNames } from '../../base/backends.ts';
import { xervFeatures } from '../../base/xerv-features.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { xervScaledObject } from '../../cluster/objects/xerv-objects.ts';
import { findXervExposures } from '../../facts/access/exposures.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { rangePathsOf } from '../../questions/starting-range.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';

const off = (section: 'keda' | 'autoscaling'): Remedy => ({
  text: `Turn ${section}.enabled off.`,
  changes: [{ path: [section, 'enabled'], value: false }],
});

const isScaled = ({ values }: Pick<CheckInput, 'values'>) => scalerOf(values) !== undefined;

/** Horizontal scaling, with KEDA or a HorizontalPodAutoscaler. */
export const scalingChecks: readonly Check[] = [
  {
    id: 'XV-401',
    category: 'scaling',
    title: 'No autoscaler scales raft',
    why: 'The Raft protocol has fixed members, and needs more than half of them. An autoscaler could remove too many.',
    fix: 'Turn the autoscaler off with --autoscaling none, or use Redis or NATS as the backend.',
    reads: 'dispatch.backend, autoscaling.enabled, keda.enabled',
    applies: ({ values }) => values.dispatch.backend === 'raft',
    run: ({ values }) => {
      const on = (['keda', 'autoscaling'] as const).filter((section) => values[section].enabled);
      if (on.length === 0) return pass('autoscaling and keda are off.');
      return fail('Raft needs a fixed number of replicas.', {
        evidence: ['dispatch.backend: raft', ...on.map((section) => `${section}.enabled: true`)],
        remedies: [
          {
            text: `Turn ${on.map((section) => `${section}.enabled`).join(' and ')} off.`,
            changes: on.map((section) => ({ path: [section, 'enabled'], value: false })),
          },
          orElse(`use a backend that can scale: ${serverNames.join(' or ')}.`),
        ],
      });
    },
  },
  {
    id: 'XV-403',
    category: 'scaling',
    title: 'The autoscaler’s minimum is not above its maximum',
    why: 'An autoscaler whose minimum exceeds its maximum is refused or misbehaves.',
    fix: 'Raise --max-replicas, or lower --min-replicas.',
    reads: 'minimum and maximum of the autoscaler; replicaCount',
    applies: isScaled,
    run: ({ values, given }) => {
      const { min, max } = replicaRange(values);
      const { minimum, maximum } = rangePathsOf(values);
      const evidence = [`${minimum.join('.')}: ${min}; ${maximum.join('.')}: ${max}`];
      if (min > max)
        return fail(`The minimum of ${min} replicas is above the maximum of ${max}.`, {
          evidence,
          remedies: [
            { text: `Raise the maximum to ${min}.`, changes: [{ path: maximum, value: min }] },
          ],
        });
      const count = getNode(given, ['replicaCount']);
      if (typeof count === 'number' && (count < min || count > max))
        return warn(`replicaCount ${count} has no effect: the autoscaler keeps ${min} to ${max}.`, {
          evidence: [...evidence, `replicaCount: ${count}`],
          remedies: [
            {
              text: 'Leave the number of replicas to the autoscaler.',
              changes: [{ path: ['replicaCount'], value: undefined }],
            },
          ],
        });
      return pass(`${min} to ${max} replicas.`, { evidence });
    },
  },
  {
    id: 'XV-407',
    category: 'scaling',
    title: 'XERV can wake from scale-to-zero',
    why: `At zero replicas only a schedule or a trigger of your own can start XERV again: its metrics come from its pods. ${xervFeatures.sharedQueue.missing} So nothing in Redis or NATS would wake it. Without such a trigger the chart keeps one replica.`,
    fix: 'Keep one replica with --min-replicas 1, or add a schedule in keda.triggers.cron.',
    reads: 'keda.minReplicaCount, compared with what the chart renders',
    applies: ({ values }) => scalerOf(values) === 'keda' && values.keda.minReplicaCount === 0,
    run: ({ objects }) => {
      const scaled = xervScaledObject(objects);
      const min = getNode(scaled, ['spec', 'minReplicaCount']);
      if (!scaled || min === 0) return pass('A schedule or your own trigger can wake XERV.');
      return warn(
        'keda.minReplicaCount 0 is ignored: nothing could wake XERV, so one replica stays.',
        {
          evidence: [`ScaledObject ${scaled.metadata.name}: spec.minReplicaCount: ${min}`],
          remedies: [
            {
              text: 'Set the values to match.',
              changes: [{ path: ['keda', 'minReplicaCount'], value: 1 }],
            },
            orElse('add a schedule: keda.triggers.cron.'),
          ],
        },
      );
    },
  },
  {
    id: 'XV-408',
    category: 'scaling',
    title: 'Nothing calls XERV at zero replicas',
    why: `At zero replicas API calls and webhooks are refused, not queued, and schedules inside flows do not run. ${xervFeatures.keptPipelines.missing}`,
    fix: 'Keep one replica: --min-replicas 1.',
    reads:
      'keda.minReplicaCount and idleReplicaCount as rendered; ingress, httpRoute, the Service type',
    applies: ({ values }) => scalerOf(values) === 'keda',
    run: ({ objects }) => {
      const scaled = xervScaledObject(objects);
      const path = (['minReplicaCount', 'idleReplicaCount'] as const).find(
        (key) => getNode(scaled, ['spec', key]) === 0,
      );
      if (path === undefined) return pass('At least one replica stays.');
      const exposures = findXervExposures(objects).map(({ kind, name }) => `${kind} ${name}`);
      return warn(
        'At zero replicas XERV loses queued work and pipelines posted by hand, and API calls fail.',
        {
          evidence: [
            `keda.${path}: 0`,
            ...exposures.map((exposure) => `${exposure} would have no backend`),
          ],
          remedies: [
            {
              text: 'Keep one replica.',
              changes: [
                { path: ['keda', path], value: path === 'minReplicaCount' ? 1 : undefined },
              ],
            },
          ],
        },
      );
    },
  },
  {
    id: 'XV-411',
    category: 'scaling',
    title: 'The KEDA fallback is within the maximum',
    why: 'KEDA falls back to this number of replicas while it cannot read its triggers; above the maximum it is never reached. With CPU and memory triggers only, KEDA accepts no fallback.',
    fix: 'Lower keda.fallback.replicas to the maximum, or turn keda.fallback off.',
    reads: 'keda.fallback.replicas, keda.maxReplicaCount; the triggers as rendered',
    applies: ({ values }) => scalerOf(values) === 'keda' && values.keda.fallback.enabled,
    run: ({ values: { keda }, objects, given }) => {
      if (scalesOnResourcesOnly(objects)) return judgeUnsupportedFallback(given);
      const evidence = [
        `keda.fallback.replicas: ${keda.fallback.replicas}; keda.maxReplicaCount: ${keda.maxReplicaCount}`,
      ];
      if (keda.fallback.replicas <= keda.maxReplicaCount)
        return pass(`It is ${keda.fallback.replicas}.`, { evidence });
      return fail('keda.fallback.replicas is above keda.maxReplicaCount.', {
        evidence,
        remedies: [
          {
            text: `Lower the fallback to ${keda.maxReplicaCount}.`,
            changes: [{ path: ['keda', 'fallback', 'replicas'], value: keda.maxReplicaCount }],
          },
          off('keda'),
        ],
      });
    },
  },
];

/** Whether KEDA scales on CPU and memory only. */
function scalesOnResourcesOnly(objects: CheckInput['objects']): boolean {
  const scaled = xervScaledObject(objects);
  const types = listAt(scaled, 'spec', 'triggers').map((trigger) => textAt(trigger, 'type'));
  return types.length > 0 && types.every((type) => type === 'cpu' || type === 'memory');
}

/** The chart omits the fallback; that is a failure only if the user asked for one. */
function judgeUnsupportedFallback(given: Tree): CheckResult {
  if (getNode(given, ['keda', 'fallback', 'enabled']) !== true)
    return pass('There is none: KEDA scales on CPU and memory only.');
  return fail('KEDA has no fallback when it scales on CPU and memory only.', {
    evidence: ['keda.fallback.enabled: true', 'triggers: cpu and memory only'],
    remedies: [
      {
        text: 'Turn the fallback off.',
        changes: [{ path: ['keda', 'fallback', 'enabled'], value: false }],
      },
    ],
  });
}
