import {
  listPeerAuthentications,
  modeForPods,
  peerAuthentication,
  portMode,
  strictRefusals,
} from '../../checks/shared/strict-mtls.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject, namespaceObject, pod } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { Exposure } from '../../facts/access/exposures.ts';
import { hasSidecar } from '../../facts/access/istio-guards.ts';
import { defaultRoot, requestedRevision } from '../../facts/reads/istio.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { apiPortOf } from '../pods/xerv-address.ts';
import { type Address, pathOf, type Reader } from './address.ts';

/** Whether a policy of the release, the namespace or the mesh is known to refuse plaintext on the API port. */
export async function requiresMtls(
  reader: Reader,
  objects: readonly ManifestObject[],
): Promise<boolean> {
  const { api, namespace, signal, apiService } = reader;
  const template = workloadsOf(objects)[0]?.object.spec.template;
  if (!template || !apiService || !(await isInIstio(reader, template.metadata))) return false;

  const port = apiPortOf(template);
  const own = await readOwnPolicy(reader, apiService.name, objects);
  const ownMode = own && portMode(own, port);
  if (ownMode) return ownMode === 'STRICT';

  const scopes = [
    [namespace, template.metadata.labels],
    [defaultRoot, {}],
  ] as const;
  for (const [home, labels] of scopes) {
    const policies = await optional(listPeerAuthentications(api, home, signal));
    if (!policies.ok) return false;
    const mode = modeForPods(policies.value ?? [], labels, port);
    if (mode) return mode === 'STRICT';
  }
  return false;
}

/** Whether the pods ask for Istio, or their namespace does and they do not opt out. */
async function isInIstio(
  { api, namespace, signal }: Reader,
  { labels, annotations }: Pick<ManifestObject['metadata'], 'labels' | 'annotations'>,
): Promise<boolean> {
  const inject = 'sidecar.istio.io/inject';
  const mode = 'istio.io/dataplane-mode';
  if (labels[inject] === 'true' || labels[mode] === 'ambient') return true;

  const found = await api.get(paths.namespace(namespace), namespaceObject, signal);
  if (!found.ok) return false;
  const defaults = found.value.metadata.labels;
  if ((labels[mode] ?? defaults[mode]) === 'ambient') return true;
  if (!requestedRevision(defaults) || (labels[inject] ?? annotations[inject]) === 'false')
    return false;

  // A pod that is older than the namespace's label has no sidecar, so it refuses nobody.
  const pods = await api.list(paths.pods(namespace) + labelQuery(labels), pod, signal);
  return !pods.ok || pods.value.length === 0 || pods.value.some(({ spec }) => hasSidecar(spec));
}

/** Falls back to helm's record if the live policy cannot be read. */
async function readOwnPolicy(
  { api, namespace, signal }: Reader,
  name: string,
  objects: readonly ManifestObject[],
) {
  const reference = {
    apiVersion: 'security.istio.io/v1',
    kind: 'PeerAuthentication',
    metadata: { name },
  };
  const path = pathOf(reference.apiVersion, namespace, 'peerauthentications', name);
  const live = await api.get(path, anyObject, signal);
  if (!live.ok && live.failure.kind === 'not-found') return undefined;
  const policy = live.ok ? live.value : findById(objects, idOf(reference, namespace), namespace);
  return policy && readFields(peerAuthentication, policy);
}

/** An address under STRICT mTLS. It keeps its URLs, so that `status --probe` can test them. */
export function underStrictMtls(address: Address, { kind }: Exposure): Address {
  if (kind === 'VirtualService' || address.mayBeServedByIstio) return address;
  const meshRefusal = strictRefusals[kind];
  const why = address.state === 'missing' ? `${address.why} ${meshRefusal}` : meshRefusal;
  return { ...address, state: 'missing', why, meshRefusal };
}

/** Returns a notice for each address that Istio blocks. */
export function describeMeshRefusals(
  addresses: Iterable<Address>,
  target: CommandTarget,
): string[] {
  return [...addresses].flatMap(({ meshRefusal, served = [] }) => {
    if (!meshRefusal) return [];
    return [
      served.length > 0 ? `${meshRefusal} This affects ${served.join(', ')}.` : meshRefusal,
      'The API port requires mTLS. Use an Istio gateway, or set that port to PERMISSIVE.',
      advise('XV-505 offers the values for that', ownCommand(target, 'check')),
      advise('Test the address', ownCommand(target, 'status', '--probe')),
    ].join('\n');
  });
}
