import type { Problem } from '../../base/errors.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { redact } from '../../values/redact.ts';
import { paths } from '../api/paths.ts';
import type { ReadApi } from '../types.ts';
import { describeHeld, findHeldObjects } from './finalizers.ts';
import { ownerOf, whereToEdit } from './object-owner.ts';
import { apiService, conditionOf, namespaceObject } from './objects.ts';

/** What blocks the deletion of a namespace, each with its fix. */
export async function findNamespaceHolders(
  api: ReadApi,
  target: CommandTarget,
  signal?: AbortSignal,
): Promise<Problem[]> {
  const [services, objects] = await Promise.all([
    findDeadApis(api, target, signal),
    findHeldObjects(api, target.namespace, signal),
  ]);
  return [...services, ...objects.map((object) => describeHeld(object, target))];
}

/**
 * Kubernetes deletes a namespace only if it can list every kind in it. An add-on that was removed
 * without its APIService prevents that for all namespaces.
 */
async function findDeadApis(
  api: ReadApi,
  target: CommandTarget,
  signal: AbortSignal | undefined,
): Promise<Problem[]> {
  const found = await api.get(paths.namespace(target.namespace), namespaceObject, signal);
  const said = found.ok
    ? conditionOf(found.value.status, 'NamespaceDeletionDiscoveryFailure', 'True')?.message
    : undefined;
  const names = [...(said ?? '').matchAll(/([a-z0-9-]+(?:\.[a-z0-9-]+)+)\/(v\d\w*)/g)].map(
    ([, group, version]) => `${version}.${group}`,
  );
  return Promise.all([...new Set(names)].map((name) => describeDeadApi(api, target, name, signal)));
}

async function describeDeadApi(
  api: ReadApi,
  target: CommandTarget,
  name: string,
  signal: AbortSignal | undefined,
): Promise<Problem> {
  const read = await api.get(paths.apiService(name), apiService, signal);
  const { metadata, spec, status } = read.ok ? read.value : {};
  const service = spec?.service && `Service ${spec.service.namespace}/${spec.service.name}`;
  const owner = metadata && ownerOf(metadata);
  const available = conditionOf(status, 'Available');
  const reason = available?.message;
  // An add-on that is only down would stay broken without its APIService.
  const ending =
    available?.reason === 'ServiceNotFound'
      ? `:\n${kubectlCommand({ ...target, namespace: '' }, 'delete', 'apiservice', name)}`
      : '.';
  return {
    message: `APIService ${name} does not answer. Until it does, no namespace of this cluster can be deleted.`,
    ...(reason && { why: redact(reason) }),
    next: [
      `Restore ${service ?? 'the add-on that serves it'}.`,
      owner
        ? `Or, if it was removed for good, remove the APIService ${whereToEdit(owner)}: ${owner.name} keeps it.`
        : `Or, if it was removed for good, remove its registration as a cluster admin${ending}`,
    ].join(' '),
  };
}
