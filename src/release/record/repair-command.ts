import { commandForValues, typedCommand } from '../../cli/own-command.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { Command } from '../../shell/command.ts';
import type { Action } from '../events.ts';

/** What makes the chart create an object of a kind that not every cluster serves. */
const switches: Readonly<Record<string, string>> = {
  ServiceMonitor: 'metrics.serviceMonitor.enabled',
  PodMonitor: 'metrics.podMonitor.enabled',
  PrometheusRule: 'monitoring.alerts.enabled',
  ScaledObject: 'keda.enabled',
  TriggerAuthentication: 'keda.enabled',
  VerticalPodAutoscaler: 'vpa.enabled',
  HTTPRoute: 'httpRoute.enabled',
  VirtualService: 'serviceMesh.enabled',
  DestinationRule: 'serviceMesh.enabled',
  ServiceEntry: 'serviceMesh.enabled',
  PeerAuthentication: 'serviceMesh.enabled',
  AuthorizationPolicy: 'serviceMesh.enabled',
  ServiceProfile: 'serviceMesh.enabled',
  TrafficSplit: 'serviceMesh.enabled',
};

/**
 * The command that repairs helm's record and then continues as typed. Without typed values it is an
 * `upgrade`, which keeps those of the release.
 * @param unserved objects whose kind the cluster no longer serves; the command must not want them again
 */
export function repairCommand(
  target: CommandTarget,
  action: Action,
  unserved: readonly ManifestObject[] = [],
): Command {
  const changes = { confirm: [target.release], yes: [], 'dry-run': [] };
  if (action === 'rollback' || action === 'uninstall') return typedCommand(target, changes, action);
  const off = new Set(unserved.flatMap(({ kind }) => switches[kind] ?? []));
  const set = target.typed?.().flags.get('set') ?? [];
  return typedCommand(
    target,
    { set: [...set, ...[...off].map((path) => `${path}=false`)], ...changes },
    commandForValues(target),
  );
}
