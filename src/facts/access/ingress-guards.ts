import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { type Guard, judgeAllowList, open, splitRanges, unverified } from './guard.ts';

/** The key and the value of an annotation. */
type Annotation = readonly [string, string];

const nginx = 'nginx.ingress.kubernetes.io/';
const alb = 'alb.ingress.kubernetes.io/';

/** The prefix of each controller's annotations. `name` matches `spec.controller` of its IngressClass. */
const controllers: readonly { readonly name: RegExp; readonly prefix: string }[] = [
  {
    name: /^(k8s\.io\/ingress-nginx|webapprouting\.kubernetes\.azure\.com\/nginx)$/,
    prefix: nginx,
  },
  { name: /^nginx\.org\/ingress-controller$/, prefix: 'nginx.org/' },
  { name: /^haproxy\.org\/ingress-controller(\/|$)/, prefix: 'haproxy.org/' },
  { name: /^haproxy-ingress\.github\.io\/controller(\/|$)/, prefix: 'haproxy-ingress.github.io/' },
  { name: /^ingress\.k8s\.aws\/alb$/, prefix: alb },
  { name: /^openshift\.io\/ingress-to-route$/, prefix: 'haproxy.router.openshift.io/' },
  { name: /^traefik\.io\/ingress-controller$/, prefix: 'traefik.ingress.kubernetes.io/' },
  { name: /^ingress-controllers\.konghq\.com\/kong$/, prefix: 'konghq.com/' },
  { name: /^azure\/application-gateway$/, prefix: 'appgw.ingress.kubernetes.io/' },
];

const logins = /\/(auth-(url|type|secret|tls-secret)|basic-auth-secret|jwt-key|oauth)$/;
const allowLists =
  /\/((allow|white)list-source-range|allow-list|(ip_)?(allow|white)list|inbound-cidrs)$/;
const extensions = /\/(router\.middlewares|plugins)$/;

const matching = (annotations: readonly Annotation[], ...patterns: RegExp[]): Annotation[] =>
  annotations.filter(([key]) => patterns.some((pattern) => pattern.test(key)));

/**
 * Says what the annotations of an Ingress ask for. Only a request shows whether its controller obeys.
 * @param controller undefined if it is unknown which controller serves the Ingress
 */
export function judgeIngress(ingress: ManifestObject, controller: string | undefined): Guard[] {
  const serving = controllers.find(({ name }) => name.test(controller ?? ''));
  const all = Object.entries(ingress.metadata.annotations).filter(
    ([, value]) => !['', 'none'].includes(value.trim()),
  );
  const ignored = all.filter(
    ([key]) => serving && controllers.some((one) => one !== serving && key.startsWith(one.prefix)),
  );
  const own = all.filter((annotation) => !ignored.includes(annotation));

  const hasSecurityGroups =
    serving?.prefix === alb && matching(own, /\/security-group(s|-prefix-lists)$/).length > 0;
  const addresses = hasSecurityGroups
    ? [unverified('its security groups decide who gets in, and only AWS shows their rules')]
    : judgeAllowList(matching(own, allowLists).flatMap(([, list]) => splitRanges(list)));

  return [
    ...judgeLogin(own, addresses[0]),
    ...addresses,
    ...matching(own, extensions).map(([key]) =>
      unverified(`it has ${key}, which does not show whether callers must log in`),
    ),
    ...matching(ignored, logins, allowLists, extensions).map(([key]) =>
      open(`its controller ${controller} ignores ${key}`),
    ),
  ];
}

/** @param list the allow-list of the same Ingress */
function judgeLogin(annotations: readonly Annotation[], list: Guard | undefined): Guard[] {
  if (matching(annotations, logins).length === 0) return [];
  const settings = Object.fromEntries(annotations);
  if (settings[`${alb}auth-on-unauthenticated-request`] === 'allow')
    return [open('auth-on-unauthenticated-request lets callers skip the login')];

  if (list && settings[`${nginx}satisfy`] === 'any') {
    const effect = list.asksFor ? 'or callers with a login' : 'and “satisfy: any” skips the login';
    return [{ ...list, text: `${list.text}, ${effect}` }];
  }
  return list?.asksFor
    ? [{ ...unverified(`${list.text}, with a login`), asksFor: list.asksFor }]
    : [{ ...unverified('it asks for a login'), asksFor: 'login' }];
}
