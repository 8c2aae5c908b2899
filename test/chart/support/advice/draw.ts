import * as fc from 'fast-check';
import { getNode, type Tree } from '../../../../src/values/tree.ts';
import type { KnownFacts } from '../../../support/check-input.ts';
import { type Amounts, quota, range } from '../../../support/limit-situations.ts';
import { nats, raft, redis } from '../situations/some-values.ts';
import { changes } from './changes.ts';
import type { World } from './world.ts';

const backends: Readonly<Record<string, Tree>> = { memory: {}, redis: redis(), nats, raft: raft() };

const volumes = (size: string, name = '', accessMode = 'ReadWriteOnce'): Tree => ({
  storage: { size, class: name, accessMode },
  persistence: { enabled: true, size, storageClass: name, accessMode },
});

/** What a release has before the change. */
const starts: readonly Tree[] = [
  {},
  volumes('10Gi'),
  volumes('1Gi', 'fixed'),
  volumes('4Gi', 'fast-ssd', 'ReadWriteMany'),
];

/** What changes besides, so that the rules of the namespace matter. */
const growths: readonly Tree[] = [
  {},
  { replicaCount: 4 },
  { replicaCount: 5 },
  { storage: { size: '20Gi' }, persistence: { size: '20Gi' } },
  { resources: { requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '2', memory: '2Gi' } } },
];

const hard = (amounts: Amounts): KnownFacts => ({ quotas: [quota(amounts)] });
const bounds = (...given: Parameters<typeof range>): KnownFacts => ({
  limitRanges: [range(...given)],
});

const rules: readonly KnownFacts[] = [
  {},
  hard({ 'requests.storage': '35Gi' }),
  hard({ persistentvolumeclaims: '4' }),
  hard({ pods: '3' }),
  hard({ pods: '4' }),
  hard({ 'requests.cpu': '1', 'requests.memory': '1Gi' }),
  hard({ 'limits.cpu': '4', 'limits.memory': '4Gi' }),
  bounds('Container', {
    min: { cpu: '100m', memory: '90Mi' },
    max: { cpu: '500m', memory: '512Mi' },
  }),
  bounds('PersistentVolumeClaim', { max: { storage: '5Gi' } }),
  bounds('PersistentVolumeClaim', { min: { storage: '8Gi' } }),
];

const parts = fc.record({
  backend: fc.constantFrom(...Object.keys(backends)),
  isRunning: fc.constantFrom(true, true, false),
  start: fc.constantFrom(...starts),
  growth: fc.constantFrom(...growths),
  rule: fc.constantFrom(...rules),
});

/** Consecutive seeds go through all changes. The seed draws the rest. */
export async function draw(
  seed: number,
): Promise<{ readonly world: World; readonly values: Tree }> {
  const change = changes[seed % changes.length];
  const [drawn] = await fc.sample(fc.noBias(parts), { seed, numRuns: 1 });
  if (!change || !drawn) throw new Error(`Seed ${seed} draws nothing.`);
  const { values: wanted, ...place } = change;
  const backend = String(getNode(wanted, ['dispatch', 'backend']) ?? drawn.backend);
  const before = change.live ?? overlay(backends[backend] ?? {}, drawn.start);
  return {
    world: {
      ...place,
      live: change.live ?? (drawn.isRunning ? before : undefined),
      facts: { ...drawn.rule, ...change.facts },
    },
    values: overlay(overlay(change.live ? {} : before, drawn.growth), wanted),
  };
}

/** Merges maps. It keeps a null, which removes a default of the chart. */
function overlay(base: Tree, over: Tree): Tree {
  const isMap = (node: unknown): node is Tree => node?.constructor === Object;
  const merged = Object.entries(over).map(([key, node]) => {
    const below = base[key];
    return [key, isMap(below) && isMap(node) ? overlay(below, node) : node];
  });
  return { ...base, ...Object.fromEntries(merged) };
}
