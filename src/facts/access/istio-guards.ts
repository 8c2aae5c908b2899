// Source: https://istio.io/latest/docs/reference/config/security/authorization-policy/
import { apiWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, mapAt, textAt, textsAt } from '../../cluster/objects/rendered.ts';
import { xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import { admitsEveryone, contains } from '../../values/address-ranges.ts';
import { apiPortsOf, type Exposure } from './exposures.ts';
import { type Guard, known, open, strongest, unverified, weakest } from './guard.ts';

const named = known('only callers that Istio’s policy names');
const admitsAll = open('Istio’s policy admits callers that it does not name');
const admitsGateway = open('Istio’s policy admits the gateway, and so everyone behind it');
const mayAdmitGateway = unverified(
  'Istio’s policy names callers, but one may be a gateway or node that forwards everyone',
);
const unclear = unverified('Istio’s policy refuses some requests, but does not name who may call');

/** The containers of a pod that runs. Istio's proxy may be among either kind. */
export interface RunningPod {
  readonly containers: readonly { readonly name: string }[];
  readonly initContainers?: readonly { readonly name: string }[];
}

/** Judges what the release's AuthorizationPolicies do to the callers of one exposure. */
export function judgeIstio(
  exposure: Exposure,
  objects: readonly ManifestObject[],
  pods: readonly RunningPod[] = [],
): Guard[] {
  const policies = objects.filter((object) => isPolicyFor(object, objects));
  const withAction = (action: string) =>
    policies.filter((policy) => (textAt(policy, 'spec', 'action') || 'ALLOW') === action);
  const rulesOf = (action: string) =>
    withAction(action)
      .flatMap((policy) => listAt(policy, 'spec', 'rules'))
      .filter((rule) => coversPorts(rule, apiPortsOf(objects)));

  const guards = [
    ...(withAction('ALLOW').length > 0 ? [judgeAllow(rulesOf('ALLOW'), exposure)] : []),
    ...rulesOf('DENY').map((rule) => (deniesOnlyListed(rule) ? admitsAll : unclear)),
    ...rulesOf('CUSTOM').map(() => unclear),
  ];
  const namesCallers = guards.some(({ level, asksFor }) => level === 'known' || asksFor);
  return namesCallers && !isBehindIstio(objects, pods)
    ? [unverified('Istio’s policy names callers, but the pods do not show that Istio enforces it')]
    : guards;
}

/** Whether an object is an AuthorizationPolicy that Istio enforces at XERV's pods. */
export function isPolicyFor(policy: ManifestObject, objects: readonly ManifestObject[]): boolean {
  const { kind, apiVersion, metadata } = policy;
  if (kind !== 'AuthorizationPolicy' || !apiVersion.startsWith('security.istio.io/')) return false;
  const { targetRef, targetRefs } = mapAt(policy, 'spec');
  if (targetRef || targetRefs || metadata.annotations['istio.io/dry-run'] === 'true') return false;

  const selector = Object.entries(textsAt(policy, 'spec', 'selector', 'matchLabels'));
  return apiWorkloadsOf(objects).every(
    ({ object }) =>
      (!metadata.namespace || metadata.namespace === object.metadata.namespace) &&
      selector.every(([key, value]) => object.spec.template?.metadata.labels[key] === value),
  );
}

export const hasSidecar = ({ containers, initContainers = [] }: RunningPod): boolean =>
  [...containers, ...initContainers].some(({ name }) => name === 'istio-proxy');

/**
 * Whether the pods ask for Istio's proxy, and send the API's port through it.
 * @param pods those that run: without an injector, they ask for a sidecar in vain
 */
export function isBehindIstio(
  objects: readonly ManifestObject[],
  pods: readonly RunningPod[] = [],
): boolean {
  const ports = apiPortsOf(objects);
  const hasApi = (list: string) => list.split(',').some((port) => ports.includes(port.trim()));
  return apiWorkloadsOf(objects).every(({ object: { spec } }) => {
    const labels = textsAt(spec.template, 'metadata', 'labels');
    const annotations = textsAt(spec.template, 'metadata', 'annotations');
    const included = annotations['traffic.sidecar.istio.io/includeInboundPorts'] ?? '*';
    return (
      labels['istio.io/dataplane-mode'] === 'ambient' ||
      (labels['sidecar.istio.io/inject'] === 'true' &&
        pods.filter((pod) => xervContainerOf(pod)).every(hasSidecar) &&
        annotations['sidecar.istio.io/interceptionMode'] !== 'NONE' &&
        (included === '*' || hasApi(included)) &&
        !hasApi(annotations['traffic.sidecar.istio.io/excludeInboundPorts'] ?? ''))
    );
  });
}

/** A rule without `from` or `to` matches like one with a single empty entry. */
function entriesOf(rule: unknown, list: string, field: string): object[] {
  const entries = listAt(rule, list).map((entry) => mapAt(entry, field));
  return entries.length > 0 ? entries : [{}];
}

const sourcesOf = (rule: unknown): object[] => entriesOf(rule, 'from', 'source');
const operationsOf = (rule: unknown): object[] => entriesOf(rule, 'to', 'operation');
const valuesOf = (entry: unknown, ...fields: string[]): string[] =>
  fields.flatMap((field) => listAt(entry, field).map(String));
const rangesOf = (source: object): string[] => valuesOf(source, 'ipBlocks', 'remoteIpBlocks');

/** A rule for other ports, such as the chart's rule for raft, says nothing about the API. */
function coversPorts(rule: unknown, apiPorts: readonly string[]): boolean {
  return operationsOf(rule)
    .map((operation) => valuesOf(operation, 'ports'))
    .some((ports) => ports.length === 0 || apiPorts.some((port) => ports.includes(port)));
}

/** Whether a DENY rule lists some callers or requests, and so lets all others in. */
function deniesOnlyListed(rule: unknown): boolean {
  const entries = [...sourcesOf(rule), ...operationsOf(rule), ...listAt(rule, 'when')];
  const fields = entries.flatMap((entry) => Object.keys(mapAt(entry)));
  return (
    fields.length > 0 &&
    !fields.some((field) => field.startsWith('not')) &&
    !admitsEveryone(sourcesOf(rule).flatMap(rangesOf))
  );
}

/** One matching source of one rule admits a caller. Without rules, ALLOW admits nobody. */
function judgeAllow(rules: readonly unknown[], exposure: Exposure): Guard {
  const guards = rules.flatMap((rule) =>
    sourcesOf(rule)
      .map((source) => judgeSource(source, exposure))
      .map((guard) => (guard.level === 'open' && hasConditions(rule) ? unclear : guard)),
  );
  const ranges = guards.flatMap((guard) => guard.ranges ?? []);
  if (admitsEveryone(ranges)) return admitsAll;
  const { level, text, asksFor } = weakest(guards) ?? named;
  return { level, text, asksFor };
}

function hasConditions(rule: unknown): boolean {
  const isNarrow = (operation: object) =>
    valuesOf(operation, 'paths', 'methods').some((value) => !value.endsWith('*'));
  return listAt(rule, 'when').length > 0 || operationsOf(rule).every(isNarrow);
}

/** A caller must match every field of a source. The `not…` fields name nobody. */
function judgeSource(source: object, exposure: Exposure): Guard {
  const judges: Record<string, (values: string[], exposure: Exposure) => Guard> = {
    requestPrincipals: (users) => (users.some((user) => /^[*/]+$/.test(user)) ? unclear : named),
    principals: judgePeers,
    namespaces: judgePeers,
    serviceAccounts: judgePeers,
    // Behind a route, `ipBlocks` match the gateway's address, which may be a public one.
    ipBlocks: (ranges) => {
      const guard = judgeAddresses(ranges, exposure);
      const isForwarded = guard.level === 'known' && exposure.kind !== 'Service';
      return isForwarded ? { ...guard, ...mayAdmitGateway } : guard;
    },
    // Istio reads this address from X-Forwarded-For. Without an HTTP proxy in front, the caller writes it.
    remoteIpBlocks: (ranges) => {
      const guard = judgeAddresses(ranges, exposure);
      if (guard.level !== 'known' || exposure.kind !== 'Service') return guard;
      const text = `Istio’s policy asks to admit only ${ranges.join(', ')}, but callers may forge X-Forwarded-For`;
      return { ...unverified(text), asksFor: 'allow-list', ranges, isForgeable: true };
    },
  };
  const guards = Object.entries(judges)
    .filter(([field]) => valuesOf(source, field).length > 0)
    .map(([field, judge]) => judge(valuesOf(source, field), exposure));
  return strongest(guards) ?? admitsAll;
}

/** Behind a route, the peer is always the gateway, and the route rarely shows its identity. */
function judgePeers(peers: readonly string[], { kind, object }: Exposure): Guard {
  if (kind === 'Service') return peers.some((peer) => peer.includes('*')) ? unclear : named;
  const gatewayNamespaces = [
    ...listAt(object, 'spec', 'parentRefs').map((parent) => textAt(parent, 'namespace')),
    ...valuesOf(object.spec, 'gateways').flatMap((gateway) => gateway.split('/').slice(0, -1)),
  ];
  const isGateway = (peer: string) =>
    peer === '*' || gatewayNamespaces.includes(peer) || peer.includes('/istio-ingressgateway');
  return peers.some(isGateway) ? admitsGateway : mayAdmitGateway;
}

/** Gateways, nodes and load balancers forward requests from addresses in these ranges. */
const internalRanges = [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  'fc00::/7',
];

function judgeAddresses(ranges: readonly string[], { object }: Exposure): Guard {
  if (admitsEveryone(ranges)) return admitsAll;
  const startsIn = (outer: string, inner: string) => contains(outer, inner.split('/')[0] ?? '');
  const isInternal = (range: string) =>
    internalRanges.some((internal) => startsIn(internal, range) || startsIn(range, internal));
  const keepsAddress = textAt(object, 'spec', 'externalTrafficPolicy') === 'Local';
  return { ...(ranges.some(isInternal) && !keepsAddress ? mayAdmitGateway : named), ranges };
}
