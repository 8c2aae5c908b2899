import type { CheckInput } from '../../facts/check-input.ts';
import { keda } from '../../facts/reads/keda.ts';
import { namespaces } from '../../facts/reads/namespaces.ts';
import { networkPlugins } from '../../facts/reads/network-plugins.ts';
import { prometheusOperator } from '../../facts/reads/prometheus-operator.ts';
import { awaitAll, type ClusterReader, noneIfUnread } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { orPass, pass, unknown, unread, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';
import { backendUrlSecret, endpointsOf, externalEndpoints } from './endpoints.ts';
import {
  findServerPorts,
  judgeOpenPorts,
  judgeServerPorts,
  namePorts,
} from './network-policy-backend.ts';
import {
  admitController,
  judgeGuessedController,
  judgeUnguessedControllers,
} from './network-policy-controller.ts';
import { judgeLoadBalancers } from './network-policy-load-balancers.ts';
import { judgeSelectors } from './network-policy-selectors.ts';

const isOn = ({ values }: Pick<CheckInput, 'values'>) => values.networkPolicy.enabled;
const path = (...keys: string[]) => ['networkPolicy', ...keys];

/** The NetworkPolicy, compared with the cluster. */
export const networkPolicyChecks: readonly Check[] = [
  {
    id: 'XV-711',
    category: 'network',
    title: 'The NetworkPolicy limits where XERV may connect',
    why: 'A NetworkPolicy matches addresses and namespaces, not DNS names: for names outside the cluster the chart opens the port to every address. For a URL in a Secret the chart does not even know the port, so the check warns if no rule opens it.',
    fix: 'For a URL in a Secret, name the servers in networkPolicy.backendServers, by namespaces or cidrs, and list their ports. In any other URL, use an IP address or a Service instead of an outside name.',
    reads:
      'dispatch, monitoring.tracing.endpoint; networkPolicy.backendServers; the rendered rules; the ports of the backend’s URL, also in a Secret, and of its Service',
    applies: (input) =>
      isOn(input) &&
      (endpointsOf(input.values).length > 0 || backendUrlSecret(input.values) !== undefined),
    run: async (input, cluster) => {
      const serverPorts = await findServerPorts(input, cluster);
      const closed = judgeServerPorts(serverPorts, input);
      if (closed) return closed;

      const { values } = input;
      const { namespaces, cidrs, ports } = values.networkPolicy.backendServers;
      const secret = backendUrlSecret(values);
      const isNamed = namespaces.length > 0 || cidrs.length > 0;
      if (secret !== undefined && !isNamed && serverPorts.length > 0)
        return warn(
          `The NetworkPolicy lets XERV reach ${namePorts(serverPorts)}, but does not limit the address.`,
          {
            evidence: ['networkPolicy.backendServers: neither namespaces nor cidrs'],
            remedies: [
              {
                text: 'To allow only your server, set networkPolicy.backendServers.namespaces or cidrs.',
              },
            ],
          },
        );
      if (secret !== undefined && !isNamed)
        return warn(`The NetworkPolicy does not know the server in Secret ${secret}.`, {
          evidence: [
            `networkPolicy.backendServers: neither namespaces nor cidrs; ports: ${ports.join(', ') || 'the usual one'}`,
          ],
          remedies: [
            {
              text: 'Set networkPolicy.backendServers.namespaces or cidrs, and ports if the port is not the default one.',
            },
          ],
        });

      const names = externalEndpoints(values).filter(({ host }) => !isAddress(host));
      if (names.length > 0)
        return warn(
          'The NetworkPolicy opens ports to every address, for names outside the cluster.',
          {
            evidence: names.map(({ setting, host }) => `${setting}: ${host}`),
            remedies: [
              {
                text: 'If the addresses are known, use them instead of the names, or use your network plugin’s own host name policies.',
              },
            ],
          },
        );
      return judgeOpenPorts(serverPorts, input) ?? pass('It does.');
    },
  },
  {
    id: 'XV-712',
    category: 'network',
    title: 'The NetworkPolicy lets Prometheus, KEDA and ingress in',
    why: 'Clients that the NetworkPolicy does not name are silently blocked: no metrics, no scaling, no requests. A cloud’s load balancer is in no namespace, so it needs a rule for its addresses. The chart guesses the ingress controller’s namespace from the class, but k3s, for example, runs Traefik in kube-system. Without ingress.className it guesses ingress-nginx, whatever the default class is. For other classes it admits no controller. Envoy Gateway’s proxies usually run in envoy-gateway-system, and Cilium’s are in no namespace.',
    fix: 'Allow the namespaces in which these clients run in networkPolicy. For a cloud’s load balancer, add an ipBlock to networkPolicy.ingress. For Cilium, add a CiliumNetworkPolicy.',
    reads:
      'networkPolicy.prometheus, keda, ingressController and ingress; the namespaces of Prometheus objects and of KEDA; all namespaces; the class of the Ingress or Gateway',
    applies: isOn,
    run: async (input, cluster) => {
      const results = await awaitAll([
        judgePrometheus(input.values, cluster).catch(unread),
        judgeKeda(input.values, cluster).catch(unread),
        judgeLoadBalancers(input, cluster).catch(unread),
        // The two judges beside it report what cannot be read.
        judgeUnguessedControllers(input, cluster).catch(noneIfUnread),
        judgeNames(input, cluster).catch(unread),
      ]);
      return results.flat();
    },
  },
  {
    id: 'XV-713',
    category: 'network',
    title: 'Your own NetworkPolicy rules match existing namespaces',
    why: 'Namespaces have no label “name”, although many examples use it: such a rule lets nothing through. Each has kubernetes.io/metadata.name.',
    fix: 'Select namespaces by the label kubernetes.io/metadata.name, or give them the label that your rule names.',
    reads: 'networkPolicy.ingress, networkPolicy.egress; the labels of all namespaces',
    applies: ({ values }) =>
      values.networkPolicy.enabled &&
      values.networkPolicy.ingress.length + values.networkPolicy.egress.length > 0,
    run: async ({ values }, cluster) => judgeSelectors(values, await cluster.read(namespaces)),
  },
  {
    id: 'XV-714',
    category: 'network',
    title: 'The network plugin enforces NetworkPolicies',
    why: 'The API server accepts a NetworkPolicy whether or not anything enforces it. With a plugin that does not, every pod may talk to every other.',
    fix: 'Use a network plugin that enforces them, such as Calico or Cilium.',
    reads: 'DaemonSets of network plugins in every namespace',
    applies: isOn,
    run: async (_, cluster) => {
      const plugins = await cluster.read(networkPlugins);
      const evidence = plugins.map(({ name, daemonSet }) => `DaemonSet ${daemonSet}: ${name}`);
      const good = plugins.find(({ enforces }) => enforces);
      if (good) return pass(`${good.name} does.`, { evidence });
      const names = plugins.map(({ name }) => name).join(', ');
      if (plugins.length === 0 || plugins.some(({ enforces }) => enforces === null))
        return unknown(
          names
            ? `${names} enforces NetworkPolicies only if that is turned on.`
            : 'No network plugin was recognised, so it is unknown whether NetworkPolicies are enforced.',
          { evidence },
        );
      return warn(`${names} does not enforce NetworkPolicies, so this one has no effect.`, {
        evidence,
        remedies: [{ text: 'Use a plugin that enforces them, such as Calico or Cilium.' }],
      });
    },
  },
];

const isAddress = (host: string) => /^\[|^[\d.]+(:\d+)?$/.test(host);

const namespacesOf = (objects: readonly { readonly namespace: string }[]) => [
  ...new Set(objects.map(({ namespace }) => namespace)),
];

async function judgePrometheus(values: CheckInput['values'], cluster: ClusterReader) {
  if (!values.metrics.enabled) return [];
  const { prometheuses } = await cluster.read(prometheusOperator, 'Prometheus');
  return judgeClient('Prometheus', 'prometheus', values, prometheuses);
}

/** KEDA connects to XERV only for its metrics-api triggers. The chart decides it the same way. */
async function judgeKeda(values: CheckInput['values'], cluster: ClusterReader) {
  const { enabled, extraTriggers } = values.keda;
  if (!enabled || !extraTriggers.some(({ type }) => type === 'metrics-api')) return [];
  const { controllers } = await cluster.read(keda);
  return judgeClient('KEDA', 'keda', values, controllers);
}

/** Whether a client is let in; nothing if it does not run in this cluster. */
function judgeClient(
  who: string,
  key: 'prometheus' | 'keda',
  { networkPolicy }: CheckInput['values'],
  found: readonly { readonly namespace: string }[],
): CheckResult | [] {
  const real = namespacesOf(found);
  if (real.length === 0) return [];
  const allowed = networkPolicy[key].namespaces;
  const evidence = [
    `networkPolicy.${key}.namespaces: ${allowed.join(', ') || 'none'}`,
    `${who} in ${real.join(', ')}`,
  ];
  if (real.some((name) => allowed.includes(name))) return pass(`${who} is let in.`, { evidence });
  return warn(`The NetworkPolicy does not let ${who} in.`, {
    evidence,
    remedies: [
      { text: `Let ${who} in.`, changes: [{ path: path(key, 'namespaces'), value: real }] },
    ],
  });
}

/** Finds namespaces that do not exist: those in the user's values, and the chart's guess. */
async function judgeNames(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly CheckResult[]> {
  const { networkPolicy, ingress } = input.values;
  const all = await cluster.read(namespaces);
  const guessed = await judgeGuessedController(input, cluster).catch((error) => [unread(error)]);
  const own = input.given.networkPolicy as Readonly<Record<string, unknown>> | undefined;
  const sections = ['clients', 'ingressController', 'prometheus', 'keda', 'mesh', 'backendServers'];
  const missing = sections
    .filter((section) => own?.[section])
    .flatMap((section) =>
      networkPolicy[section as 'clients'].namespaces
        .filter((name) => !Object.hasOwn(all, name))
        .map((name) => `networkPolicy.${section}.namespaces: ${name}`),
    );
  if (missing.length === 0) return orPass(guessed, 'Every named namespace exists.');
  const { namespaces: named } = networkPolicy.ingressController;
  const ofController = named.filter((name) => !Object.hasOwn(all, name));
  const isOnlyController = ingress.enabled && ofController.length === missing.length;
  const offers = isOnlyController ? [await admitController(input, cluster)] : [];
  const warning = warn('The NetworkPolicy names namespaces that do not exist.', {
    evidence: missing,
    remedies: [...offers, { text: 'Name existing ones:', command: cmd`kubectl get namespaces` }],
  });
  return [...guessed, warning];
}
