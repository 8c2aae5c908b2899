import { labelPairs } from '../../cluster/api/paths.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { xervRoutes } from '../../cluster/objects/xerv-objects.ts';
import { findExposures } from '../../facts/access/exposures.ts';
import { listenerText, type Route, rejectionOf } from '../../facts/access/listeners.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { gateways } from '../../facts/reads/gateways.ts';
import { linkerd } from '../../facts/reads/linkerd.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import { awaitAll, type ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { getNode } from '../../values/tree.ts';
import { providerOf } from '../mesh/selected-mesh.ts';
import { fail, orElse, pass, skip, unknown, warn } from '../results.ts';
import { installGatewayApi } from '../shared/gateway-api.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import {
  awsGatewayController,
  gkeGatewayController,
  judgeAwsGateway,
  judgeGkeGateway,
} from './cloud-load-balancers.ts';

type Gateways = ValueOf<typeof gateways>;
type Gateway = Gateways['gateways'][number];

const nameOf = ({ namespace, name }: Gateway) => `${namespace}/${name}`;
const isHandled = (gateway: Gateway, { classes }: Gateways) =>
  classes.some(({ name, accepted }) => name === gateway.class && accepted);
const controllerOf = (gateway: Gateway, { classes }: Gateways) =>
  classes.find(({ name }) => name === gateway.class)?.controller;

const off: Remedy = {
  ...orElse('turn the HTTPRoute off.'),
  changes: [{ path: ['httpRoute', 'enabled'], value: false }],
};

/** The HTTPRoute and its Gateway. */
export const gatewayChecks: readonly Check[] = [
  {
    id: 'XV-704',
    category: 'network',
    title: 'The HTTPRoute has its Gateway',
    why: 'Without the Gateway API helm stops at the HTTPRoute. Without a Gateway, or with one that no controller handles or that accepts no routes from this namespace, as most do by default, the route leads nowhere. A GKE Gateway also needs a HealthCheckPolicy, and an AWS Gateway a TargetGroupConfiguration.',
    fix: 'Install the Gateway API version that your Gateway controller names. Set --gateway to a Gateway that accepts routes from this namespace. On GKE, turn on httpRoute.gkeHealthCheck.',
    reads:
      'httpRoute.parentRefs and hostnames; the Gateway API, its Gateways with their listeners and classes; the namespace’s labels; on GKE, its HealthCheckPolicies; on AWS, its TargetGroupConfigurations',
    mayClose: true,
    applies: ({ values }) => values.httpRoute.enabled,
    run: async (input, cluster) => {
      const { values, target } = input;
      const [found, own] = await awaitAll([cluster.read(gateways), cluster.hint(namespace)]);
      if (!found.served) {
        const hasLinkerd =
          providerOf(values) === 'linkerd' || (await cluster.hint(linkerd))?.served === true;
        return fail('The cluster has no Gateway API.', {
          evidence: ['CRDs of gateway.networking.k8s.io: none'],
          addOn: 'the Gateway API',
          remedies: [
            installGatewayApi(
              hasLinkerd ? ['Gateway controller', 'Linkerd'] : ['Gateway controller'],
            ),
            off,
          ],
        });
      }

      const route: Route = {
        namespace: target.namespace,
        labels: own && { 'kubernetes.io/metadata.name': target.namespace, ...own.labels },
        hostnames: values.httpRoute.hostnames,
      };
      const parents = parentsOf(values, target.namespace);
      const wanted = parents.map(({ gateway }) => gateway);
      const hasListenerSet = values.httpRoute.parentRefs.some(({ kind }) =>
        String(kind).endsWith('ListenerSet'),
      );
      if (hasListenerSet && wanted.length === 0)
        return skip('It is attached to a ListenerSet, which this check does not read.');
      const problems = isAccepted(input) ? undefined : judgeAttachment(parents, found, route);
      if (problems) return problems;

      const evidence = listGateways(found);
      const controllers = found.gateways
        .filter((one) => wanted.includes(nameOf(one)))
        .map((one) => controllerOf(one, found));
      const unhealthy =
        (controllers.includes(gkeGatewayController) && (await judgeGkeGateway(input, cluster))) ||
        (controllers.includes(awsGatewayController) && (await judgeAwsGateway(input, cluster)));
      return unhealthy || pass(`It is attached to ${wanted.join(', ')}.`, { evidence });
    },
  },
];

/** Whether a controller has accepted the route as it is now. Only a live route has a status. */
function isAccepted({ objects }: CheckInput): boolean {
  const route = findExposures(xervRoutes(objects)).find(({ kind }) => kind === 'HTTPRoute')?.object;
  const generation = getNode(route, ['metadata', 'generation']);
  return listAt(route, 'status', 'parents')
    .flatMap((parent) => listAt(parent, 'conditions'))
    .filter(
      (condition) => (getNode(condition, ['observedGeneration']) ?? generation) === generation,
    )
    .some(
      (condition) =>
        textAt(condition, 'type') === 'Accepted' && textAt(condition, 'status') === 'True',
    );
}

const listGateways = (found: Gateways): string[] => [
  `Gateways: ${found.gateways.map(nameOf).join(', ') || 'none'}`,
];

/** Predicts why the Gateways will not accept the route; undefined if all of them will. */
function judgeAttachment(
  parents: readonly Parent[],
  found: Gateways,
  route: Route,
): CheckResult | CheckResult[] | undefined {
  const seen = found.gateways.map(nameOf);
  const evidence = listGateways(found);
  const wanted = parents.map(({ gateway }) => gateway);
  if (wanted.length === 0)
    return warn('The HTTPRoute names no Gateway, so it publishes nothing.', {
      evidence: ['httpRoute.parentRefs: empty', ...evidence],
      closes: 'HTTPRoute',
      remedies: attachRemedies(found, route),
    });

  /** A route works if one of its Gateways does. */
  const closesAll = ({ length }: readonly unknown[]) =>
    length === wanted.length && ({ closes: 'HTTPRoute' } as const);
  const missing = wanted.filter((name) => !seen.includes(name));
  if (missing.length > 0)
    return warn(`The cluster has no Gateway ${missing.join(', ')}.`, {
      evidence,
      ...closesAll(missing),
      remedies: [{ text: 'Name an existing one in httpRoute.parentRefs.' }],
    });

  const idle = found.gateways.filter(
    (one) => wanted.includes(nameOf(one)) && !isHandled(one, found),
  );
  if (idle.length > 0)
    return warn('No controller handles the Gateway.', {
      evidence: idle.map(
        (one) => `Gateway ${nameOf(one)}: class ${one.class} is missing or not accepted`,
      ),
      ...closesAll(idle),
      remedies: [
        {
          text: 'Inspect the class.',
          command: cmd`kubectl describe gatewayclass ${idle[0]?.class}`,
        },
      ],
    });

  const refused = parents.flatMap(({ gateway, ...listener }) =>
    found.gateways
      .filter((one) => nameOf(one) === gateway)
      .flatMap((one) => judgeParent(one, { ...route, ...listener }) ?? []),
  );
  if (refused.length === 0) return undefined;
  const certain = refused.filter(({ status }) => status !== 'unknown');
  return refused.map((result) => ({ ...result, ...closesAll(certain) }));
}

interface Parent {
  /** `namespace/name`. */
  readonly gateway: string;
  readonly sectionName: string | undefined;
  readonly port: number | undefined;
}

/** The Gateways that the route refers to. */
export function parentsOf({ httpRoute }: CheckInput['values'], home: string): Parent[] {
  return httpRoute.parentRefs
    .filter(({ kind = 'Gateway' }) => kind === 'Gateway')
    .map(({ name, namespace, sectionName, port }) => ({
      gateway: `${namespace ?? home}/${name}`,
      sectionName: typeof sectionName === 'string' ? sectionName : undefined,
      port: typeof port === 'number' ? port : undefined,
    }));
}

/** Suggests a Gateway that accepts the route and has a controller, if there is one. */
function attachRemedies(found: Gateways, route: Route): Remedy[] {
  const suitable = found.gateways.find(
    (one) => isHandled(one, found) && rejectionOf(one, route) === undefined,
  );
  if (!suitable) return [off];
  const { name, namespace } = suitable;
  return [
    {
      text: `Attach the route to Gateway ${namespace}/${name}.`,
      changes: [{ path: ['httpRoute', 'parentRefs'], value: [{ name, namespace }] }],
    },
  ];
}

/** Explains why a Gateway does not accept the route; undefined if it does. */
function judgeParent(found: Gateway, route: Route): CheckResult | undefined {
  const { namespace, hostnames, sectionName, port } = route;
  const gateway = nameOf(found);
  const rejection = rejectionOf(found, route);
  const evidence = found.listeners.map((one) => `Gateway ${gateway}: ${listenerText(one)}`);

  switch (rejection?.why) {
    case undefined:
      return undefined;
    case 'no-listener':
      return warn(
        `Gateway ${gateway} has no listener ${[sectionName, port].filter((one) => one !== undefined).join(' with port ')}.`,
        { evidence, remedies: [{ text: 'Name an existing one in httpRoute.parentRefs.' }] },
      );
    case 'kind':
      return warn(`Gateway ${gateway} accepts no HTTPRoute.`, {
        evidence,
        remedies: [{ text: 'Name another one in httpRoute.parentRefs.' }],
      });
    case 'unseen':
      return unknown(
        `Could not read the labels of namespace ${namespace}, which decide whether its routes are accepted.`,
        { evidence },
      );
    case 'hostname':
      return warn(`No listener of Gateway ${gateway} matches ${hostnames.join(', ')}.`, {
        evidence,
        remedies: [{ text: 'Use a host name that a listener matches in httpRoute.hostnames.' }],
        subjects: ['httpRoute.hostnames'],
      });
    case 'namespace':
      return warn(`Gateway ${gateway} accepts no routes from namespace ${namespace}.`, {
        evidence,
        remedies: [
          ...rejection.listeners.flatMap(({ from, selector }) =>
            from === 'Selector' && selector && Object.keys(selector.matchLabels).length > 0
              ? [
                  {
                    text: 'Give the namespace the labels that the listener selects.',
                    command: cmd`kubectl label namespace ${namespace} ${labelPairs(selector.matchLabels)}`,
                  },
                ]
              : [],
          ),
          {
            text: `Ask the Gateway’s owner to allow routes from namespace ${namespace}: allowedRoutes.namespaces of a listener.`,
          },
        ],
      });
  }
}
