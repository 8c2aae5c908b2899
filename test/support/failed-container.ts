import * as z from 'zod/mini';
import { pod as podSchema } from '../../src/cluster/objects/objects.ts';
import type { FailingValues } from '../../src/release/rollout/causes/possible-cause.ts';
import type { TypedCommand } from '../../src/shell/typed-command.ts';
import { diagnose } from './diagnose.ts';
import { makePod, makeSet, makeSnapshot } from './snapshots.ts';

export const named = (...names: string[]) =>
  names.map((name) => ({ name, image: `own/${name}:1` }));
const template = {
  initContainers: [{ name: 'volume-permissions', image: 'own/xerv:1' }, ...named('prepare')],
  containers: [...named('xerv', 'first'), { name: 'second', image: 'ghcr.io/ml-rust/xerv:0.1.0' }],
};
export const unpulled = { waiting: { reason: 'ErrImagePull', message: 'not found' } };
export const killed = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
export const rejected = { terminated: { exitCode: 1, message: 'Pipeline not loaded: "E801"' } };

interface Situation {
  readonly isFirstInstall?: boolean;
  readonly labels?: object;
  readonly failing?: FailingValues;
  readonly flags?: Readonly<Record<string, readonly (string | boolean)[]>>;
}

/** Diagnoses a pod in which one container fails. A webhook has added `proxy` in front. */
export function failureOf(name: string, state: object, situation: Situation = {}) {
  const { labels, failing, flags = {}, isFirstInstall = false } = situation;
  const { metadata } = makePod('xerv-0');
  const pod = z.parse(podSchema, {
    metadata: { ...metadata, labels: { ...metadata.labels, ...labels } },
    spec: { ...template, containers: [...named('proxy'), ...template.containers] },
    status: { phase: 'Pending', containerStatuses: [{ name, ready: false, state }] },
  });
  const live = makeSet({ spec: { template: { spec: template } } });
  const command = isFirstInstall ? 'install' : 'upgrade';
  const typed = () =>
    ({ command, operands: [], flags: new Map(Object.entries(flags)) }) as TypedCommand;
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined, typed };
  const [diagnosis] = diagnose(makeSnapshot({ live, pods: [pod] }), {
    target,
    now: 0,
    isFirstInstall,
    failing,
  });
  if (!diagnosis) throw new Error('nothing was found');
  return diagnosis;
}
