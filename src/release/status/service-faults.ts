import * as z from 'zod/mini';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { labelPairs } from '../../cluster/api/paths.ts';
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { coreId, findById } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { mapOf } from '../../cluster/objects/parts.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { selectsPodsOf } from '../../cluster/objects/xerv-objects.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { RolloutState } from '../rollout/rollout-state.ts';
import { isPodReady, type Snapshot, xervWorkloads } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { Fault } from './fault.ts';
import { podsOf } from './status-pods.ts';

/** Finds the Services that XERV's workload lacks. It only warns, because no record says that they should exist. */
export function findMissingServices(
  target: Target,
  { running, foreign = [], unlisted }: CurrentObjects,
  snapshot: Snapshot,
): Fault[] {
  const [main] = xervWorkloads(snapshot);
  if (!main?.live || unlisted?.includes('Service')) return [];

  const services = [...running, ...foreign].filter(({ kind }) => kind === 'Service');
  const warnIfMissing = (name: string, effect: string): Fault[] => {
    if (services.some(({ metadata }) => metadata.name === name)) return [];
    const message = `Service ${name} is missing, so ${effect}.`;
    const next = advise('To restore it', ownCommand(target, 'upgrade'));
    return [{ problem: { message, next }, onlyWarns: true }];
  };

  // The main Service may have another name: the chart shortens a StatefulSet's, and users patch manifests.
  const isServed = services.some(
    (one) => !/-(?:headless|metrics)$/.test(one.metadata.name) && selectsPodsOf(one, main.live),
  );
  const peers = main.live.spec.serviceName;
  return [
    ...(isServed ? [] : warnIfMissing(main.name, 'its callers cannot reach XERV')),
    ...(peers ? warnIfMissing(peers, 'the Raft members cannot find each other') : []),
  ];
}

const service = z.looseObject({ spec: z.looseObject({ selector: mapOf(z.string()) }) });

function selectorIn(objects: readonly ManifestObject[], name: string, { namespace }: Target) {
  const found = findById(objects, coreId('Service', name, namespace), namespace);
  return found && readFields(service, found).spec.selector;
}

/** Finds out whether the main Service, which has the workload's name, selects none of the ready pods. */
export function findEmptyService(
  target: Target,
  { running, recorded }: CurrentObjects,
  snapshot: Snapshot,
  rollout: RolloutState,
): Fault[] {
  const [main] = xervWorkloads(snapshot);
  const ready = podsOf(snapshot).filter(isPodReady);
  const selector = main && selectorIn(running, main.name, target);
  if (!selector || !rollout.done || ready.length === 0) return [];

  // Unlike other selectors, an empty one selects nothing in a Service.
  const pairs = labelPairs(selector);
  const unmet = ready.map(({ metadata }) =>
    pairs.filter((pair) => !labelPairs(metadata.labels).includes(pair)),
  );
  if (pairs.length > 0 && unmet.some((lacking) => lacking.length === 0)) return [];

  // An upgrade with helm 3 would keep a label that someone has added.
  const { name, live } = main;
  const labels = selectorIn(recorded, name, target) ?? live?.spec.selector?.matchLabels ?? {};
  const command = ['set', 'selector', `service/${name}`, labelPairs(labels).join(',')];
  const problem = {
    message: `XERV gets no requests: Service ${name} selects none of its ready pods.`,
    why:
      pairs.length > 0
        ? `Its selector asks for ${[...new Set(unmet.flat())].join(', ')}.`
        : 'It has no selector.',
    next: `Restore the selector: ${kubectlCommand(target, ...command)}`,
  };
  return [{ problem, field: `Service/${name} spec.selector` }];
}
