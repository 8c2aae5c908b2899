import * as z from 'zod/mini';
import { effectiveMode, strictRefusals } from '../../checks/shared/strict-mtls.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { optionalText } from '../../cluster/objects/parts.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { Exposure } from '../../facts/access/exposures.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { apiPortOf } from '../pods/xerv-address.ts';
import { type Address, pathOf, type Reader } from './address.ts';

const mtls = z.nullish(z.looseObject({ mode: optionalText }));
const peerAuthentication = z.looseObject({
  spec: z.looseObject({ mtls, portLevelMtls: z.nullish(z.record(z.string(), mtls)) }),
});

/** Whether the release's own PeerAuthentication refuses plaintext on the API port. */
export async function requiresMtls(
  { api, namespace, signal, apiService }: Reader,
  objects: readonly ManifestObject[],
): Promise<boolean> {
  const template = workloadsOf(objects)[0]?.object.spec.template;
  if (!template || !apiService) return false;
  const { labels } = template.metadata;
  const isMeshed =
    labels['sidecar.istio.io/inject'] === 'true' || labels['istio.io/dataplane-mode'] === 'ambient';
  if (!isMeshed) return false;

  const { name } = apiService;
  const reference = {
    apiVersion: 'security.istio.io/v1',
    kind: 'PeerAuthentication',
    metadata: { name },
  };
  const path = pathOf(reference.apiVersion, namespace, 'peerauthentications', name);
  const live = await api.get(path, anyObject, signal);
  if (!live.ok && live.failure.kind === 'not-found') return false;
  const policy = live.ok ? live.value : findById(objects, idOf(reference, namespace), namespace);

  const spec = policy && readFields(peerAuthentication, policy).spec;
  const ofPort = spec?.portLevelMtls?.[String(apiPortOf(template))];
  return effectiveMode(ofPort?.mode, spec?.mtls?.mode) === 'STRICT';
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
      'The API port requires mTLS. Use an Istio gateway, or set that port to PERMISSIVE in serviceMesh.istio.peerAuthentication.portLevelMtls.',
      advise('Test the address', ownCommand(target, 'status', '--probe')),
    ].join('\n');
  });
}
