import * as z from 'zod/mini';
import { parseJson } from '../../base/parse-json.ts';
import { albDefaults, ingressClassOf } from './ingress-class.ts';
import type { ManifestObject } from './manifest.ts';
import { listAt, textAt } from './rendered.ts';

export const certificateArn = 'alb.ingress.kubernetes.io/certificate-arn';
export const listenPorts = 'alb.ingress.kubernetes.io/listen-ports';

/**
 * Annotations that name a certificate, or ask for one, without `spec.tls`. Sources: the pages on TLS of the AWS
 * load balancer controller, GKE, Azure's application gateway, Traefik and OpenShift.
 */
const certificateAnnotations =
  /^(alb\.ingress\.kubernetes\.io\/certificate-arn|networking\.gke\.io\/managed-certificates|ingress\.gcp\.kubernetes\.io\/pre-shared-cert|appgw\.ingress\.kubernetes\.io\/appgw-ssl-certificate|traefik\.ingress\.kubernetes\.io\/router\.tls|route\.openshift\.io\/termination)$/;

/** How an Ingress serves a host. */
export type IngressTls = { readonly port: number } & (
  | { readonly by: 'nothing' }
  | { readonly by: 'annotation'; readonly annotation: string }
  /** Without a `secretName`, the controller serves its default certificate. */
  | { readonly by: 'entry'; readonly secretName: string }
);

/** An entry of `spec.tls`. */
export interface TlsEntry {
  readonly secretName: string;
  readonly hosts: readonly string[];
}

export const tlsEntriesOf = (ingress: ManifestObject): TlsEntry[] =>
  listAt(ingress, 'spec', 'tls').map((entry) => ({
    secretName: textAt(entry, 'secretName'),
    hosts: listAt(entry, 'hosts').map(String),
  }));

/** The hosts of the rules. An empty text stands for every host. */
export function hostsOf(ingress: ManifestObject): string[] {
  const hosts = listAt(ingress, 'spec', 'rules').map((rule) => textAt(rule, 'host'));
  return hosts.length > 0 ? [...new Set(hosts)] : [''];
}

/** A wildcard in a TLS entry or a certificate stands for exactly one label. */
export const coversHost = (name: string, host: string): boolean =>
  name === host || name === host.replace(/^[^.]+/, '*');

/**
 * Whether an AWS load balancer serves the Ingress. It never reads the Secrets of `spec.tls`.
 * @param controller of the IngressClass; if it is unknown, the usual name of the class decides
 */
export function isServedByAlb(ingress: ManifestObject, controller: string | undefined): boolean {
  return controller === undefined ? ingressClassOf(ingress) === 'alb' : albDefaults.has(controller);
}

/** F5's NGINX serves plain HTTP for a host that no TLS entry names exactly. Source: nginx/kubernetes-ingress, internal/configs/ingress.go */
export const needsEqualHost = (controller: string | undefined): boolean =>
  controller === 'nginx.org/ingress-controller';

/**
 * Says how the Ingress gets TLS for a host, and on which port it serves that host.
 * @param host empty for a rule without a host
 * @param controller of the IngressClass, if it is known
 */
export function ingressTls(ingress: ManifestObject, host: string, controller?: string): IngressTls {
  const { annotations } = ingress.metadata;
  if (isServedByAlb(ingress, controller)) return albTls(annotations);
  const entries = tlsEntriesOf(ingress);
  const looseEntries = needsEqualHost(controller) ? [] : entries;
  const entry =
    entries.find(({ hosts }) => hosts.includes(host)) ??
    looseEntries.find(({ hosts }) => hosts.some((name) => coversHost(name, host))) ??
    looseEntries.find(({ hosts }) => hosts.length === 0 || host === '');
  if (entry) return { by: 'entry', secretName: entry.secretName, port: 443 };
  const annotation = Object.keys(annotations).find(
    (key) => certificateAnnotations.test(key) && annotations[key] !== 'false',
  );
  return annotation ? { by: 'annotation', annotation, port: 443 } : { by: 'nothing', port: 80 };
}

/** Source: kubernetes-sigs/aws-load-balancer-controller, pkg/ingress/model_build_listener.go */
function albTls(annotations: ManifestObject['metadata']['annotations']): IngressTls {
  const listeners = parseJson(annotations[listenPorts], listenerList) ?? [];
  if (listeners.length === 0 && annotations[certificateArn])
    return { by: 'annotation', annotation: certificateArn, port: 443 };
  const portOf = (protocol: string) => listeners.flatMap((one) => one[protocol] ?? [])[0];
  const port = portOf('HTTPS');
  if (port === undefined) return { by: 'nothing', port: portOf('HTTP') ?? 80 };
  const annotation = annotations[certificateArn] ? certificateArn : listenPorts;
  return { by: 'annotation', annotation, port };
}

const listenerList = z.array(z.record(z.string(), z.number()));
