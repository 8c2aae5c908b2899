import { isInRange } from '../../base/versions.ts';
import { xervScaledObject } from '../../cluster/objects/xerv-objects.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { keda } from '../../facts/reads/keda.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { questions } from '../../questions/catalogue.ts';
import { printPath } from '../../values/path.ts';
import { getNode } from '../../values/tree.ts';
import { orElse, pass, unknown, warn } from '../results.ts';
import { describeUpgrade } from '../shared/add-ons.ts';
import { type Check, type CheckResult, unnumbered } from '../types.ts';

const key = 'activationLagCount';

/** Where the trigger's threshold comes from: `metadata` overrides the value. */
function thresholdPath({ keda }: CheckInput['values']): readonly string[] {
  const isOverridden = key in keda.triggers.redisStreams.metadata;
  return ['keda', 'triggers', 'redisStreams', ...(isOverridden ? ['metadata'] : []), key];
}

function hasTrigger({ objects }: CheckInput, name: string): boolean {
  const scaled = xervScaledObject(objects);
  const triggers = [getNode(scaled, ['spec', 'triggers'])].flat();
  return triggers.some((one) => getNode(one, ['name']) === name);
}

const hasZeroThreshold = (input: CheckInput): boolean =>
  hasTrigger(input, 'redisStreams') &&
  Number(getNode(input.effective, thresholdPath(input.values)) ?? 0) === 0;

/** The values that KEDA reads as HOST:PORT, each with its question, and the keys of `metadata` that override it. */
const addresses = [
  {
    trigger: 'redisStreams',
    name: 'address',
    question: 'keda-redis-address',
    overrides: ['address', 'addresses'],
  },
  {
    trigger: 'natsJetstream',
    name: 'monitoringEndpoint',
    question: 'keda-nats-endpoint',
    overrides: ['natsServerMonitoringEndpoint'],
  },
] as const;

/** Warns of a URL in such a value, and proposes the same address as its flag. */
function judgeAddresses(input: CheckInput): CheckResult[] {
  return addresses.flatMap(({ trigger, name, question, overrides }) => {
    if (overrides.some((one) => one in input.values.keda.triggers[trigger].metadata)) return [];
    const path = ['keda', 'triggers', trigger, name];
    const text = String(getNode(input.effective, path) ?? '');
    const answer = questions.find(({ id }) => id === question)?.write(text);
    if (answer?.ok || !answer?.proposal || !hasTrigger(input, trigger)) return [];
    return warn(`${printPath(path)} is a URL, so KEDA cannot connect.`, {
      remedies: [
        { text: 'Give only its host and port.', changes: [{ path, value: answer.proposal }] },
      ],
      [unnumbered]: true,
    });
  });
}

export const kedaRedisCheck: Check = {
  id: 'XV-425',
  category: 'scaling',
  title: 'KEDA accepts the trigger on Redis or NATS',
  why: `KEDA takes no URL as an address, and KEDA 2.16 refuses a Redis trigger whose ${key} is 0. The install succeeds, but KEDA never scales on the queue.`,
  fix: `Write the address as HOST:PORT. With KEDA 2.16, set keda.triggers.redisStreams.${key} to 1, or upgrade KEDA to 2.17 or newer.`,
  reads: 'keda.triggers.redisStreams, keda.triggers.natsJetstream; the version of KEDA',
  applies: (input) => hasZeroThreshold(input) || judgeAddresses(input).length > 0,
  run: async (input, cluster) => {
    const urls = judgeAddresses(input);
    return urls.length > 0 ? urls : judgeThreshold(input, cluster);
  },
};

/** Source: kedacore/keda, pkg/scalers/redis_streams_scaler.go at v2.16.1. */
async function judgeThreshold({ values }: CheckInput, cluster: ClusterReader) {
  const { controllers } = await cluster.read(keda);
  const { version } = controllers.find(({ name }) => name === 'keda-operator') ?? {};
  // XV-405 or XV-406 reports it.
  if (version === undefined) return [];
  const refuses = isInRange(version, '>=2.16 <2.17');
  if (refuses === false) return pass(`KEDA ${version} does.`);
  const path = thresholdPath(values);
  const details = {
    evidence: [`${path.join('.')}: 0`],
    remedies: [
      {
        text: 'Set it to 1. From zero replicas, XERV then starts at the second waiting entry.',
        changes: [{ path, value: 1 }],
      },
      orElse(`upgrade ${describeUpgrade('KEDA', '2.17')}`),
    ],
  };
  return refuses
    ? warn(`KEDA ${version} refuses the trigger on Redis, because ${key} is 0.`, details)
    : unknown('Could not see whether KEDA is 2.16, which refuses the trigger on Redis.', details);
}
