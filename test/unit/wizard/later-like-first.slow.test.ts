// @module-tag slow
import { expect, test } from 'vitest';
import type { Answers } from '../../../src/base/question-id.ts';
import { questions } from '../../../src/questions/catalogue.ts';
import { chartDefaults, typedValues } from '../../../src/values/chart-values.ts';
import { coalesce } from '../../../src/values/merge.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import { deployedValues } from '../../support/memory/helm.ts';
import type { Lab } from '../../support/memory/lab.ts';

const titles = {
  Backend: 'Where should XERV keep queued work?',
  Replicas: 'How many replicas?',
  Mesh: 'Use a service mesh?',
  Autoscaling: 'Use autoscaling?',
  Observability: 'How do you want to monitor XERV?',
} as const;

type Topic = keyof typeof titles;
type Picks = Partial<Record<Topic, string>>;

/** Presses the first keys, then the picks on their screens and Enter on all others, and agrees to the review. */
async function deploy({ wizard, api }: Lab, firstKeys: readonly string[], picks: Picks) {
  const keys = [...firstKeys];
  const pending = new Map<string, string>(
    Object.entries(picks).map(([topic, key]) => [titles[topic as Topic], key]),
  );
  let hasAgreed = false;
  let screensLeft = 30;
  const { screens, writes, text } = await wizard(({ title = '', verb, typed }) => {
    if (hasAgreed || screensLeft-- === 0) return undefined;
    hasAgreed = verb !== undefined;
    if (hasAgreed) return typed?.word ?? 'y';
    const pick = pending.get(title);
    pending.delete(title);
    return keys.shift() ?? pick ?? 'enter';
  }, '--context lab --fresh --values-out /dev/null');

  const seen = [...screens.map((screen) => `${screen.title} ${screen.text}`), text].join('\n');
  // A failed check would have refused the consent.
  expect(writes, seen).toContain('helm upgrade xerv');
  expect([...pending], seen).toEqual([]);
  // A later change removes a value with null, where an install leaves it out.
  const values = typedValues(coalesce(chartDefaults, deployedValues(api)));
  const open = questions.filter(({ when }) => when?.(values) !== false);
  return { values, answers: Object.fromEntries(open.map(({ id, read }) => [id, read(values)])) };
}

interface Row {
  readonly topic: Topic;
  readonly on: string;
  readonly off: string;
  /** The other choices of the install. */
  readonly base?: Picks;
  /** What the choice and its suggestions must give. */
  readonly gives: Answers;
  /** The values of the running release that stay, where an install gets others. */
  readonly keeps?: Tree;
}

const redis: Picks = { Backend: 'Redis', Replicas: '3' };
const tick = (label: string, gives: Answers): Row => ({
  topic: 'Observability',
  on: `space ${label}`,
  off: `space ${label}`,
  gives,
});

const rows: readonly Row[] = [
  {
    topic: 'Backend',
    on: 'Raft',
    off: 'Memory',
    gives: { 'storage-class': 'standard', replicas: '3' },
    keeps: { replicaCount: 1 },
  },
  { topic: 'Backend', on: 'Redis', off: 'Memory', gives: { 'redis-bundled': 'true' } },
  { topic: 'Backend', on: 'NATS', off: 'Memory', gives: { 'nats-bundled': 'true' } },
  { topic: 'Replicas', on: '10', off: '3', base: redis, gives: { replicas: '10' } },
  { topic: 'Mesh', on: 'Istio', off: 'None', gives: { 'istio-revision': 'canary' } },
  { topic: 'Mesh', on: 'Linkerd', off: 'None', gives: { mesh: 'linkerd' } },
  { topic: 'Autoscaling', on: 'HPA', off: 'No', base: redis, gives: { 'min-replicas': '3' } },
  { topic: 'Autoscaling', on: 'KEDA', off: 'No', base: redis, gives: { 'keda-triggers': 'cpu' } },
  tick('ServiceMonitor', { 'prometheus-labels': 'release=kps' }),
  tick('Alerts', { 'prometheus-labels': 'release=kps' }),
  tick('Dashboard', { dashboards: 'true' }),
  // JSON logs are on by default, so this row unticks them first.
  tick('JSON logs', { 'log-format': 'compact' }),
  tick('Tracing', { 'tracing-endpoint': 'http://tempo.monitoring.svc:4317' }),
];

/** Chooses the first pick, takes every fix on offer, and then chooses the second pick from the review. */
async function chooseAndUndo({ wizard }: Lab, topic: Topic, picks: readonly [string, string]) {
  const keys = ['Change settings', topic, picks[0]];
  let isUndone = false;
  let screensLeft = 30;
  const { screens, last, writes } = await wizard(({ verb, panel, actions = [] }) => {
    if (keys.length > 0) return keys.shift();
    if (panel || (verb && isUndone) || screensLeft-- === 0) return undefined;
    if (!verb) return 'enter';
    if (actions.some(({ key }) => key === 'f')) return 'f';
    isUndone = true;
    keys.push('enter', picks[1]);
    return 'e';
  }, '--context lab --fresh --values-out /dev/null');

  const seen = screens.map((screen) => `${screen.title} ${screen.text}`).join('\n');
  // The fix "turn the Ingress off" undoes a choice by itself, so the only sure sign of a change is its review.
  expect(
    screens.some(({ verb }) => verb),
    seen,
  ).toBe(true);
  expect(writes).toEqual([]);
  expect(JSON.stringify(last?.panel ?? ''), seen).toContain('Already up to date');
}

test.each(rows)(
  '$topic: $on gives the same later as at the install, and can be undone before and after it is applied',
  async ({ topic, on, off, base = {}, gives, keeps }) => {
    const first = await deploy(await openLabWithAddOns(), ['Custom'], { ...base, [topic]: on });
    expect(first.answers).toMatchObject(gives);

    const lab = await openLabWithAddOns();
    const change = (key: string) => deploy(lab, ['Change settings', topic], { [topic]: key });
    const before = await deploy(lab, ['Custom'], base);
    await chooseAndUndo(lab, topic, [on, off]);
    expect.soft((await change(on)).values).toEqual({ ...first.values, ...keeps });

    await chooseAndUndo(lab, topic, [off, on]);
    expect((await change(off)).answers).toEqual(before.answers);
  },
);
