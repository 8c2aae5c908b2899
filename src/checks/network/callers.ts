import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { pod } from '../../cluster/objects/objects.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import { releaseLabel, requiresApiKey } from '../../cluster/objects/xerv-workloads.ts';
import { type Exposure, findExposures } from '../../facts/access/exposures.ts';
import {
  describeOpenForeignRoute,
  findOpenForeignRoutes,
} from '../../facts/access/foreign-routes.ts';
import {
  describeUnlisted,
  findForeignRoutes,
  withLeftRoutes,
} from '../../facts/access/left-routes.ts';
import { hasApiKey, knownAddresses, loginOf, runsXerv } from '../../facts/access/protection.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { unwrap } from '../../facts/reads.ts';
import { chartDefaults, typedValues } from '../../values/chart-values.ts';
import { coalesce } from '../../values/merge.ts';
import { pass, unknown, warn } from '../results.ts';
import { type Check, type CheckResult, type Remedy, withoutTypedName } from '../types.ts';

/** Checks of API access from outside the cluster. */
export const callerChecks: readonly Check[] = [
  {
    id: 'XV-701',
    category: 'network',
    title: 'Access from outside is authenticated',
    why: 'XERV itself asks for no password. Without the API key or other protection, anyone who reaches the API can start, read and delete everything. A route in the namespace that is not part of the release gets a warning, too, which needs no typed name.',
    fix: 'Use --require-api-key, or --known-addresses for a load balancer. Or put your own login in front of XERV, or use --expose none.',
    reads:
      'Ingress, HTTPRoute, Istio gateways and the Service type; whether the pods ask for the API key; authentication annotations; address ranges; AuthorizationPolicy',
    needsTypedName: {
      changing: ['Ingress', 'HTTPRoute', 'Service', 'VirtualService', 'AuthorizationPolicy'],
    },
    applies: () => true,
    run: judgeAccess,
  },
  {
    id: 'XV-720',
    category: 'network',
    title: 'The pods ask for the API key before the API is exposed',
    why: 'A new address leads to the running pods at once. They ask for no key until they are replaced, and a failed rollout leaves them running.',
    fix: 'Run upgrade --require-api-key first. Expose the API in a second upgrade.',
    reads: 'the routes to the API, in the release and after the change; the running pods',
    applies: (input) => hasApiKey(input.objects) && newExposures(input).length > 0,
    run: async (input, cluster) => {
      const { namespace, release } = input.target;
      const path = paths.pods(namespace) + labelQuery({ [releaseLabel]: release });
      const pods = await cluster.ask('the pods', async (api) => unwrap(await api.list(path, pod)));
      const open = pods.filter(
        ({ spec, status }) => status.phase === 'Running' && runsXerv(spec) && !requiresApiKey(spec),
      );
      if (open.length === 0) return pass('No pod answers without it.');
      return warn('The old pods answer outside callers without the key until they are replaced.', {
        evidence: newExposures(input),
        remedies: [
          { text: 'To avoid that, require the key first, and expose the API afterwards.' },
        ],
      });
    },
  },
];

/** The exposures that this change adds to a running release, protected only by the API key. */
function newExposures({ values, live, objects, current }: CheckInput): readonly string[] {
  if (!current || workloadsOf(current.running).length === 0) return [];
  const openIn = (side: CheckInput['objects'], sideValues: CheckInput['values']) =>
    findExposures(side).flatMap((one) => (otherProtection(sideValues, one) ? [] : one.text));
  const before = openIn(current.running, typedValues(coalesce(chartDefaults, live ?? {})));
  return openIn(objects, values).filter((text) => !before.includes(text));
}

const requireKey: Remedy = {
  text: 'Require an API key.',
  flags: '--require-api-key',
  changes: [{ path: ['auth', 'enabled'], value: true }],
};

function judgeAccess(input: CheckInput): CheckResult[] {
  const { values, objects, current } = input;
  const own = judgeOwnRoutes(input);
  if (hasApiKey(objects) || isGuardedByIstio(values)) return [own];
  const warnings = findOpenForeignRoutes(current, objects).map((route) =>
    warn(describeOpenForeignRoute(route), {
      evidence: [`${route.text}: neither a login nor known addresses found`],
      remedies: [
        requireKey,
        { text: 'Or give that route a login, or limit it to known addresses.' },
      ],
      // The change does not make this route, and its protection may be out of sight.
      [withoutTypedName]: true,
    }),
  );
  return warnings.length > 0 && own.status === 'pass' ? warnings : [own, ...warnings];
}

function judgeOwnRoutes({ values, objects, current }: CheckInput): CheckResult {
  const exposures = findExposures(withLeftRoutes(current, objects));
  const { running = [], unlisted = [] } = current ?? {};
  if (exposures.length === 0 && unlisted.length > 0 && running.length > 0)
    return hasApiKey(objects)
      ? pass('Callers need the API key.')
      : unknown(describeUnlisted(unlisted));
  if (exposures.length === 0) {
    const foreign = current ? findForeignRoutes(current, objects) : [];
    return foreign.length > 0 || unlisted.length > 0
      ? pass('The release itself does not expose the API.')
      : pass('The API cannot be reached from outside the cluster.');
  }
  if (hasApiKey(objects))
    return pass('Callers need the API key.', { evidence: exposures.map(({ text }) => text) });
  const open = exposures.filter((exposure) => !otherProtection(values, exposure));
  if (open.length === 0)
    return pass('Access from outside the cluster is authenticated or restricted.', {
      evidence: exposures.map((one) => `${one.text}: ${otherProtection(values, one)}`),
    });
  const ranges = values.service.loadBalancerSourceRanges;
  const isBalanced =
    open.some(({ kind }) => kind === 'Service') && values.service.type === 'LoadBalancer';
  const ofRanges = isBalanced
    ? ` The known addresses ${ranges.join(', ')} include everyone.`
    : ' Known addresses protect only a load balancer.';
  return warn(
    `Anyone outside the cluster who reaches the API has full access.${ranges.length > 0 ? ofRanges : ''}`,
    {
      evidence: open.map(({ text }) => `${text}: no authentication`),
      remedies: [
        requireKey,
        isBalanced
          ? { text: 'Or let in known addresses only.', flags: '--known-addresses CIDR' }
          : { text: 'Or put your own login in front of XERV, such as oauth2-proxy.' },
      ],
    },
  );
}

/** What restricts an exposure, apart from the API key. */
function otherProtection(values: CheckInput['values'], exposure: Exposure): string | undefined {
  if (isGuardedByIstio(values)) return 'Istio’s AuthorizationPolicy';
  const login = loginOf(exposure);
  const ranges = knownAddresses(exposure);
  if (login) return `annotation ${login}`;
  return ranges.length > 0 ? `only from ${ranges.join(', ')}` : undefined;
}

/**
 * Whether an AuthorizationPolicy admits only certain callers. Without rules, ALLOW admits nobody
 * and DENY everybody.
 * Source: https://istio.io/latest/docs/reference/config/security/authorization-policy/
 */
export function isGuardedByIstio({ serviceMesh }: CheckInput['values']): boolean {
  const { enabled, action, rules } = serviceMesh.istio.authorizationPolicy;
  if (!serviceMesh.enabled || serviceMesh.provider !== 'istio' || !enabled) return false;
  return (
    (action === 'ALLOW' && rules.every(identifiesCaller)) ||
    (action === 'DENY' && rules.some(identifiesCaller))
  );
}

/** A rule without `from` and `when` matches every caller. */
function identifiesCaller(rule: object): boolean {
  return listAt(rule, 'from').length > 0 || listAt(rule, 'when').length > 0;
}
