import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { type Guard, judgeAllowList, known, open, splitRanges, unverified } from './guard.ts';

/** The annotations of one controller that have a value, without their prefix. */
type Settings = Readonly<Record<string, string>>;

interface Controller {
  /** Matches `spec.controller` of its IngressClass. */
  readonly name: RegExp;
  readonly prefix: string;
  readonly judge?: (settings: Settings, ingress: ManifestObject) => Guard[];
}

/** Sources: each controller's reference of annotations. */
const controllers: readonly Controller[] = [
  {
    name: /^(k8s\.io\/ingress-nginx|webapprouting\.kubernetes\.azure\.com\/nginx)$/,
    prefix: 'nginx.ingress.kubernetes.io/',
    judge: judgeNginx,
  },
  {
    name: /^nginx\.org\/ingress-controller$/,
    prefix: 'nginx.org/',
    judge: (settings) => loginIf(settings['basic-auth-secret']),
  },
  {
    name: /^haproxy\.org\/ingress-controller(\/|$)/,
    prefix: 'haproxy.org/',
    judge: (settings) => [
      ...loginIf(settings['auth-type'] === 'basic-auth' && settings['auth-secret']),
      ...allowList(settings['allow-list'], settings.whitelist),
    ],
  },
  {
    name: /^haproxy-ingress\.github\.io\/controller(\/|$)/,
    prefix: 'haproxy-ingress.github.io/',
    judge: (settings) => [
      ...loginIf(settings['auth-secret'] ?? settings['auth-url']),
      ...sourceRanges(settings),
    ],
  },
  { name: /^ingress\.k8s\.aws\/alb$/, prefix: 'alb.ingress.kubernetes.io/', judge: judgeAlb },
  {
    name: /^openshift\.io\/ingress-to-route$/,
    prefix: 'haproxy.router.openshift.io/',
    // The router takes only a list that single spaces separate.
    judge: (settings) =>
      judgeAllowList((settings.ip_allowlist ?? settings.ip_whitelist)?.split(' ') ?? []),
  },
  { name: /^traefik\.io\/ingress-controller$/, prefix: 'traefik.ingress.kubernetes.io/' },
  { name: /^ingress-controllers\.konghq\.com\/kong$/, prefix: 'konghq.com/' },
  { name: /^azure\/application-gateway$/, prefix: 'appgw.ingress.kubernetes.io/' },
];

/** These annotations may restrict callers, whichever controller they are for. */
const restrictions =
  /\/(auth-(url|type|secret|tls-secret)|basic-auth-secret|jwt-key|oauth|router\.middlewares|plugins|(allow|white)list-source-range|allow-list|(ip_)?(allow|white)list|inbound-cidrs)$/;

/** With these annotations, a controller may skip or override its login and its allow-list. */
const overrides = /^(ssl-passthrough|canary|.*snippets?|config-backend|allowlist-source-header)$/;

/**
 * Judges the annotations of an Ingress.
 * @param controller undefined if it is unknown which controller serves the Ingress
 * @param services some controllers prefer the annotations of a Service to those of the Ingress
 */
export function judgeIngress(
  ingress: ManifestObject,
  controller: string | undefined,
  services: readonly ManifestObject[],
): Guard[] {
  const keys = Object.entries(settingsOf(ingress, ''))
    .filter(([key, value]) => restrictions.test(key) && value !== 'none')
    .filter(([, value]) => judgeAllowList(splitRanges(value))[0]?.level !== 'open')
    .map(([key]) => key);
  const serving = controllers.find(({ name }) => name.test(controller ?? ''));
  if (!serving)
    return keys.map((key) =>
      unverified(`it has ${key}, but whether its controller obeys that is unknown`),
    );

  const settings = settingsOf(ingress, serving.prefix);
  const guards = serving.judge?.(settings, ingress) ?? [];
  if (guards.length === 0)
    return keys.map((key) =>
      controllers.some((other) => other !== serving && key.startsWith(other.prefix))
        ? open(`its controller ${controller} ignores ${key}`)
        : unverified(`it has ${key}, which does not show whether callers must log in`),
    );

  const [override] = [
    ...Object.keys(settings).filter((key) => overrides.test(key) && settings[key] !== 'false'),
    ...services
      .flatMap((service) => Object.entries(settingsOf(service, serving.prefix)))
      .filter(([key, value]) => /^(auth-|allow|white)/.test(key) && value !== settings[key])
      .map(([key]) => `${key} on the Service`),
  ];
  return override && guards.some(({ level }) => level === 'known')
    ? [unverified(`its annotations restrict callers, but ${override} may override them`)]
    : guards;
}

function settingsOf({ metadata }: ManifestObject, prefix: string): Settings {
  return Object.fromEntries(
    Object.entries(metadata.annotations)
      .filter(([key, value]) => key.startsWith(prefix) && value.trim() !== '')
      .map(([key, value]) => [key.slice(prefix.length), value]),
  );
}

const loginIf = (isOn: string | boolean | undefined): Guard[] =>
  isOn ? [known('only with a login')] : [];

const allowList = (...lists: (string | undefined)[]): Guard[] =>
  judgeAllowList(splitRanges(lists.join(',')));

const sourceRanges = (settings: Settings): Guard[] =>
  allowList(settings['allowlist-source-range'], settings['whitelist-source-range']);

function judgeNginx(settings: Settings, ingress: ManifestObject): Guard[] {
  const login = loginIf(
    /^https?:\/\/./.test(settings['auth-url'] ?? '') ||
      (/^(basic|digest)$/.test(settings['auth-type'] ?? '') && settings['auth-secret']) ||
      needsClientCertificate(settings, ingress),
  );
  const addresses = sourceRanges(settings);
  if (settings.satisfy !== 'any' || login.length === 0) return [...login, ...addresses];

  // With `satisfy: any`, an admitted address needs no login. The controller may have a global list.
  const [list] = addresses;
  if (!list) return [unverified('it has a login, but “satisfy: any” may let callers skip it')];
  const effect = list.level === 'known' ? 'or with a login' : 'and “satisfy: any” skips the login';
  return [{ ...list, text: `${list.text}, ${effect}` }];
}

/** Only a TLS handshake asks for a certificate, so no host may answer over plain HTTP. */
function needsClientCertificate(settings: Settings, ingress: ManifestObject): boolean {
  const tlsHosts = listAt(ingress, 'spec', 'tls').flatMap((entry) => listAt(entry, 'hosts'));
  return (
    'auth-tls-secret' in settings &&
    (settings['auth-tls-verify-client'] ?? 'on') === 'on' &&
    (settings['ssl-redirect'] ?? 'true') === 'true' &&
    listAt(ingress, 'spec', 'rules').every((rule) => tlsHosts.includes(textAt(rule, 'host')))
  );
}

function judgeAlb(settings: Settings): Guard[] {
  const addresses =
    (settings['security-groups'] ?? settings['security-group-prefix-lists'])
      ? [unverified('its security groups decide who gets in, and only AWS shows their rules')]
      : allowList(settings['inbound-cidrs']);
  if (!/^(oidc|cognito)$/.test(settings['auth-type'] ?? '')) return addresses;
  if (settings['auth-on-unauthenticated-request'] === 'allow')
    return [open('auth-on-unauthenticated-request lets callers skip the login'), ...addresses];

  const listeners = settings['listen-ports'] ?? (settings['certificate-arn'] ? '"HTTPS"' : '');
  const isHttpsOnly =
    listeners.includes('"HTTPS"') && (!listeners.includes('"HTTP"') || 'ssl-redirect' in settings);
  // The IngressClassParams, or another Ingress of the group, may add the redirect.
  const login = isHttpsOnly
    ? loginIf(true)
    : [unverified('its login covers only HTTPS, and it shows no redirect from HTTP')];
  return [...login, ...addresses];
}
