import { advise, ownCommand } from '../../cli/own-command.ts';
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { selectsPodsOf } from '../../cluster/objects/xerv-objects.ts';
import { type Snapshot, xervWorkloads } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { Fault } from './fault.ts';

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
