// Kubernetes merges a Service's ports by their numbers. So if someone has given a port another number,
// helm adds its own beside it, and fails because both have the same name.

import { isProgram } from '../../cluster/objects/field-managers.ts';
import { describeObject, findById, idOf, namespaceOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import type { ManualChange } from '../../facts/reads/change.ts';
import { type Command, chain, cmd } from '../../shell/command.ts';
import { isTree, type Tree, type TreeNode } from '../../values/tree.ts';
import { managersOf } from './field-path.ts';
import type { ObjectsInput } from './objects.ts';

export interface PortsInput extends ObjectsInput {
  /** The objects of helm's newest record. After a failed change, they differ from the recorded ones. */
  readonly newest?: readonly ManifestObject[] | undefined;
}

/** Kubernetes sorts the writes of one second by this name, so it must come after `kubectl-…` and `helm`. */
const patchManager = 'xerv-port-patch';

const portsOf = (service: unknown): Tree[] =>
  (listAt(service, 'spec', 'ports') as TreeNode[]).filter(isTree);

const namesakeIn = (ports: readonly Tree[], { name }: Tree): Tree | undefined =>
  ports.find((port) => port.name === name);

const protocolOf = ({ protocol }: Tree): string => String(protocol ?? 'TCP');

const isSamePort = (one: Tree, other: Tree): boolean =>
  one.port === other.port && protocolOf(one) === protocolOf(other);

/** Finds the ports that someone has set, and that helm cannot replace. Each comes with the patch that can. */
export const findStuckPorts = (input: PortsInput): ManualChange[] =>
  input.wanted
    .filter(({ kind }) => kind === 'Service')
    .flatMap((service) => findInService(service, input));

function findInService(service: ManifestObject, input: PortsInput): ManualChange[] {
  const { namespace, serverSide, dryRuns, recorded, newest = [] } = input;
  const id = idOf(service, namespace);
  const live = input.live.get(id);
  if (live?.state !== 'present') return [];
  // Only the dry run of a server-side apply merges the ports as helm will.
  if (serverSide && dryRuns.some(({ entry, stored }) => entry.id === id && stored)) return [];

  // An apply keeps whatever another manager owns. helm 3 goes by the number alone, and removes those of its record.
  const wanted = portsOf(service);
  const known = [recorded, newest].flatMap((objects) => portsOf(findById(objects, id, namespace)));
  const stays = (port: Tree) =>
    serverSide
      ? !wanted.some((one) => isSamePort(one, port))
      : ![...wanted, ...known].some((one) => one.port === port.port);

  const current = portsOf(live.object);
  return current.filter(stays).flatMap((port) => {
    const goal = namesakeIn(wanted, port);
    if (!goal) return [];
    const isRenumbered = goal.port !== port.port;
    const path = `spec.ports[${port.name ?? port.port}].${isRenumbered ? 'port' : 'protocol'}`;
    const managers = managersOf(live.object, path);
    const by = managers.filter((manager) => !isProgram(manager));
    // A port without an owner, as our patch leaves it, is stuck too: helm removes only its own.
    if (managers.length > 0 && by.length === 0) return [];

    const read = (one: Tree) => (isRenumbered ? Number(one.port) : protocolOf(one));
    return {
      id,
      object: describeObject(service, namespace),
      path,
      by,
      release: read(goal),
      live: read(port),
      portsPatch: patchPorts(service, namespace, correctPorts(current, wanted)),
    };
  });
}

/**
 * Sets the ports, and then gives up their ownership, which would keep helm from moving them again, even in a rollback.
 * The newest write is the last entry of managedFields. If someone else has written since, the second patch fails.
 */
function patchPorts(service: ManifestObject, namespace: string, ports: readonly Tree[]): Command {
  const patch = (flags: readonly string[], body: object) =>
    cmd`kubectl -n ${namespaceOf(service, namespace)} patch service ${service.metadata.name} ${flags} -p ${JSON.stringify(body)}`;
  const lastEntry = '/metadata/managedFields/-1';
  const disown = [
    { op: 'test', path: `${lastEntry}/manager`, value: patchManager },
    { op: 'remove', path: lastEntry },
  ];
  return chain(
    patch(['--type=merge', `--field-manager=${patchManager}`], { spec: { ports } }),
    '&&',
    patch(['--type=json'], disown),
  );
}

/** Whether a field lost its owner to our patch, which also disowns the other edits of a port, such as its `targetPort`. */
export function isDisownedByPatch(object: Tree, path: string): boolean {
  const [, port] = /^(spec\.ports\[.+\])\.(?!port$|protocol$)/.exec(path) ?? [];
  return port !== undefined && managersOf(object, port).length === 0;
}

/** Gives each live port its wanted number and protocol. All else stays, such as node ports and the ports that others have added. */
function correctPorts(current: readonly Tree[], wanted: readonly Tree[]): Tree[] {
  return current.flatMap<Tree>((port) => {
    const goal = namesakeIn(wanted, port);
    if (goal) return { ...port, port: Number(goal.port), protocol: protocolOf(goal) };
    return wanted.some((one) => isSamePort(one, port) && namesakeIn(current, one)) ? [] : port;
  });
}
