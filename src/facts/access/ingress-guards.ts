import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { type Guard, judgeAllowList, open, splitRanges, unverified } from './guard.ts';
import { alb, type Controller, controllers, nginx } from './ingress-controllers.ts';

/** The annotations of one controller that have a value, without their prefix. */
type Settings = Readonly<Record<string, string>>;

/** These annotations may restrict callers, whichever controller they are for. */
const restrictions =
  /\/(auth-(url|type|secret|tls-secret)|basic-auth-secret|jwt-key|oauth|router\.middlewares|plugins|(allow|white)list-source-range|allow-list|(ip_)?(allow|white)list|inbound-cidrs)$/;

/** With these annotations, a controller may skip or override its login and its allow-list. */
const overrides = /^(ssl-passthrough|canary|.*snippets?|config-backend|allowlist-source-header)$/;

/**
 * Says what the annotations of an Ingress ask for. Only a request shows whether its controller obeys.
 * @param controller undefined if it is unknown which controller serves the Ingress
 * @param services some controllers prefer the annotations of a Service to those of the Ingress
 */
export function judgeIngress(
  ingress: ManifestObject,
  controller: string | undefined,
  services: readonly ManifestObject[],
): Guard[] {
  const keys = restrictionsOf(ingress);
  const serving = findController(controller);
  if (!serving)
    return keys.map((key) =>
      unverified(`it has ${key}, but whether its controller obeys that is unknown`),
    );

  const ignored = keys.filter((key) => isForOther(key, serving));
  return [
    ...(ignored.length > 0
      ? [open(`its controller ${controller} ignores ${ignored.join(' and ')}`)]
      : []),
    ...judgeOwnAnnotations(ingress, serving, services),
  ];
}

/**
 * Lists the annotations for a login or an allow-list that only another controller reads.
 * @returns undefined if the controller is unknown
 */
export function ignoredBy(
  controller: string | undefined,
  ingress: ManifestObject,
): string[] | undefined {
  const serving = findController(controller);
  return serving && restrictionsOf(ingress).filter((key) => isForOther(key, serving));
}

const findController = (controller = ''): Controller | undefined =>
  controllers.find(({ name }) => name.test(controller));

const isForOther = (key: string, serving: Controller): boolean =>
  controllers.some((other) => other !== serving && key.startsWith(other.prefix));

/** Lists the annotations that may restrict callers. */
export const restrictionsOf = (ingress: ManifestObject): string[] =>
  Object.entries(settingsOf(ingress, ''))
    .filter(([key, value]) => restrictions.test(key) && value !== 'none')
    .filter(([, value]) => judgeAllowList(splitRanges(value))[0]?.level !== 'open')
    .map(([key]) => key);

function judgeOwnAnnotations(
  ingress: ManifestObject,
  serving: Controller,
  services: readonly ManifestObject[],
): Guard[] {
  const settings = settingsOf(ingress, serving.prefix);
  const addresses = judgeAddresses(serving, settings);
  const guards = [...judgeLogin(serving, ingress, addresses[0]), ...addresses];
  if (guards.length === 0)
    return restrictionsOf(ingress)
      .filter((key) => !isForOther(key, serving))
      .map((key) => unverified(`it has ${key}, which does not show whether callers must log in`));

  const [override] = [
    ...Object.keys(settings).filter((key) => overrides.test(key) && settings[key] !== 'false'),
    ...services
      .flatMap((service) => Object.entries(settingsOf(service, serving.prefix)))
      .filter(([key, value]) => /^(auth-|allow|white)/.test(key) && value !== settings[key])
      .map(([key]) => `${key} on the Service`),
  ];
  if (!override || !guards.some(({ asksFor }) => asksFor)) return guards;
  return addresses[0]?.level === 'open'
    ? addresses
    : [unverified(`its annotations restrict callers, but ${override} may override them`)];
}

function settingsOf({ metadata }: ManifestObject, prefix: string): Settings {
  return Object.fromEntries(
    Object.entries(metadata.annotations)
      .filter(([key, value]) => key.startsWith(prefix) && value.trim() !== '')
      .map(([key, value]) => [key.slice(prefix.length), value]),
  );
}

function judgeAddresses(
  { prefix, lists = [], separator }: Controller,
  settings: Settings,
): Guard[] {
  if (prefix === alb && (settings['security-groups'] ?? settings['security-group-prefix-lists']))
    return [unverified('its security groups decide who gets in, and only AWS shows their rules')];
  return judgeAllowList(
    lists
      .flatMap((key) => settings[key] ?? [])
      .flatMap((list) => (separator ? list.split(separator) : splitRanges(list))),
  );
}

/**
 * An incomplete login is not a guard.
 * @param list the allow-list of the same Ingress
 */
function judgeLogin(
  { prefix, logins = [] }: Controller,
  ingress: ManifestObject,
  list: Guard | undefined,
): Guard[] {
  const settings = settingsOf(ingress, prefix);
  if (prefix === alb && settings['auth-on-unauthenticated-request'] === 'allow')
    return [open('auth-on-unauthenticated-request lets callers skip the login')];

  const isComplete = logins
    // Only a TLS handshake asks for a client's certificate.
    .filter((login) => !('auth-tls-secret' in login) || hasTlsOnAllHosts(ingress))
    .some((login) => Object.entries(login).every(([key, form]) => form.test(settings[key] ?? '')));
  if (!isComplete) return [];

  if (prefix === nginx && settings.satisfy === 'any') {
    // An admitted address needs no login, and the controller may have a global list.
    if (!list) return [unverified('it has a login, but “satisfy: any” may let callers skip it')];
    const effect = list.asksFor ? 'or callers with a login' : 'and “satisfy: any” skips the login';
    return [{ ...list, text: `${list.text}, ${effect}` }];
  }
  return list?.asksFor
    ? [{ ...unverified(`${list.text}, with a login`), asksFor: list.asksFor }]
    : [{ ...unverified('it asks for a login'), asksFor: 'login' }];
}

function hasTlsOnAllHosts(ingress: ManifestObject): boolean {
  const hosts = listAt(ingress, 'spec', 'tls').flatMap((entry) => listAt(entry, 'hosts'));
  return listAt(ingress, 'spec', 'rules').every((rule) => hosts.includes(textAt(rule, 'host')));
}
