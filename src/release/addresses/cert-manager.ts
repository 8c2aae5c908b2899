import * as z from 'zod/mini';
import { tlsEntriesOf } from '../../cluster/objects/ingress-tls.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { conditionOf } from '../../cluster/objects/objects.ts';
import { condition, listOf, objectMetadata, optionalText } from '../../cluster/objects/parts.ts';
import { issuerAnnotation } from '../../facts/own-objects.ts';
import { oneLine } from '../rollout/causes/possible-cause.ts';
import { type NamespaceReader, readNewestEvent } from './address.ts';

/** The fields that we read of any kind of cert-manager. Source: https://cert-manager.io/docs/troubleshooting */
const resource = z.looseObject({
  metadata: objectMetadata,
  spec: z.optional(
    z.looseObject({
      secretName: optionalText,
      issuerRef: z.optional(
        z.looseObject({ name: z.string(), kind: optionalText, group: optionalText }),
      ),
    }),
  ),
  status: z.optional(
    z.looseObject({ conditions: listOf(condition), state: optionalText, reason: optionalText }),
  ),
});
type Resource = z.infer<typeof resource>;

const certManager = 'cert-manager.io';

const pathOf = (group: string, namespace: string, plural: string) =>
  `/apis/${group}/v1/namespaces/${encodeURIComponent(namespace)}/${plural}`;

/**
 * Says in one sentence why cert-manager has not made a Secret of an Ingress.
 * @returns undefined if nobody asked cert-manager for it, or if its objects do not tell
 */
export async function explainMissingCertificate(
  reader: NamespaceReader,
  ingress: ManifestObject,
  secretName: string,
): Promise<string | undefined> {
  const { api, namespace, signal } = reader;
  const isAsked = issuerAnnotation(ingress.metadata.annotations) !== undefined;
  const read = await api.list(pathOf(certManager, namespace, 'certificates'), resource, signal);
  if (!read.ok)
    return isAsked && read.failure.kind === 'not-found'
      ? 'cert-manager is not installed.'
      : undefined;
  const certificate = read.value.find(({ spec }) => spec?.secretName === secretName);
  if (certificate)
    return (await explainIssuer(reader, certificate)) ?? explainIssuance(reader, certificate);
  if (!isAsked) return undefined;
  const hasHosts = tlsEntriesOf(ingress).some(
    (entry) => entry.secretName === secretName && entry.hosts.length > 0,
  );
  if (!hasHosts)
    return 'cert-manager skips its TLS entry, which has no hosts. Name them in ingress.tls.';
  return (
    (await explainRejection(reader, ingress)) ??
    'cert-manager has made no Certificate for it. If that lasts, see whether cert-manager runs.'
  );
}

/** Only an event says that cert-manager rejects an Ingress, as it does if two TLS entries share a Secret. */
async function explainRejection(
  reader: NamespaceReader,
  { metadata }: ManifestObject,
): Promise<string | undefined> {
  const selector = `involvedObject.kind=Ingress,involvedObject.name=${metadata.name},reason=BadConfig`;
  const newest = await readNewestEvent(reader, selector);
  return quote('cert-manager reports BadConfig for the Ingress', newest?.message);
}

async function explainIssuer(
  { api, namespace, signal }: NamespaceReader,
  { spec }: Resource,
): Promise<string | undefined> {
  // An issuer of another group belongs to another controller.
  if (!spec?.issuerRef || (spec.issuerRef.group || certManager) !== certManager) return undefined;
  const { name } = spec.issuerRef;
  const kind = spec.issuerRef.kind || 'Issuer';
  const issuers =
    kind === 'ClusterIssuer'
      ? `/apis/${certManager}/v1/clusterissuers`
      : pathOf(certManager, namespace, 'issuers');
  const read = await api.get(`${issuers}/${encodeURIComponent(name)}`, resource, signal);
  if (read.ok)
    return quote(`${kind} ${name} is not ready`, messageOf(read.value, 'Ready', 'False'));
  return read.failure.kind === 'not-found'
    ? `cert-manager cannot issue it: ${kind} ${name} does not exist.`
    : undefined;
}

/** Each object owns the next one, and the last one that reports anything is closest to the cause. */
async function explainIssuance(
  { api, namespace, signal }: NamespaceReader,
  certificate: Resource,
): Promise<string | undefined> {
  const list = async (group: string, plural: string) => {
    const read = await api.list(pathOf(group, namespace, plural), resource, signal);
    return read.ok ? read.value : [];
  };
  const [requests, orders, challenges] = await Promise.all([
    list(certManager, 'certificaterequests'),
    list(`acme.${certManager}`, 'orders'),
    list(`acme.${certManager}`, 'challenges'),
  ]);

  const [request] = ownedBy(certificate, requests);
  const [order] = ownedBy(request, orders);
  const challenge = ownedBy(order, challenges).find(
    ({ status }) => status?.state !== 'valid' && status?.reason,
  );

  const reports = [
    ['Challenge', challenge, challenge?.status?.reason],
    ['Order', order, order?.status?.reason],
    ['CertificateRequest', request, messageOf(request, 'Denied', 'True')],
    ['CertificateRequest', request, messageOf(request, 'Ready', 'False')],
    ['Certificate', certificate, messageOf(certificate, 'Issuing', 'False')],
    ['Certificate', certificate, messageOf(certificate, 'Ready', 'False')],
  ] as const;
  return reports
    .map(([kind, object, text]) =>
      quote(`cert-manager’s ${kind} ${object?.metadata.name} says`, text),
    )
    .find(Boolean);
}

/** Sorts the newest first. */
function ownedBy(owner: Resource | undefined, all: readonly Resource[]): Resource[] {
  const createdAt = ({ metadata }: Resource) => metadata.creationTimestamp ?? '';
  return all
    .filter(({ metadata }) =>
      metadata.ownerReferences.some(({ uid }) => uid === owner?.metadata.uid),
    )
    .toSorted((a, b) => createdAt(b).localeCompare(createdAt(a)));
}

/** The message of a condition, if the object has it with this status. */
function messageOf(object: Resource | undefined, type: string, status: 'True' | 'False') {
  const found = conditionOf(object?.status, type, status);
  return found?.message || found?.reason;
}

function quote(lead: string, text: string | null | undefined): string | undefined {
  return text ? `${lead}: ${oneLine(text).replace(/\.$/, '')}.` : undefined;
}
