/** What an ingress controller's annotations must say to ask for a protection. */
export interface Controller {
  /** Matches `spec.controller` of its IngressClass. */
  readonly name: RegExp;
  readonly prefix: string;
  /** Each entry is one complete login. A missing annotation counts as empty. */
  readonly logins?: readonly Readonly<Record<string, RegExp>>[];
  /** The annotations that hold an allow-list. */
  readonly lists?: readonly string[];
  /** Set if nothing else may separate the addresses of a list. */
  readonly separator?: string;
}

export const nginx = 'nginx.ingress.kubernetes.io/';
export const alb = 'alb.ingress.kubernetes.io/';

const set = /./;
const sourceRanges = ['allowlist-source-range', 'whitelist-source-range'];
const albLogin = { 'auth-type': /^(oidc|cognito)$/ };

/** Sources: each controller's reference of annotations. */
export const controllers: readonly Controller[] = [
  {
    name: /^(k8s\.io\/ingress-nginx|webapprouting\.kubernetes\.azure\.com\/nginx)$/,
    prefix: nginx,
    logins: [
      { 'auth-url': /^https?:\/\/./ },
      { 'auth-type': /^(basic|digest)$/, 'auth-secret': set },
      { 'auth-tls-secret': set, 'auth-tls-verify-client': /^(on)?$/, 'ssl-redirect': /^(true)?$/ },
    ],
    lists: sourceRanges,
  },
  {
    name: /^nginx\.org\/ingress-controller$/,
    prefix: 'nginx.org/',
    logins: [{ 'basic-auth-secret': set }],
  },
  {
    name: /^haproxy\.org\/ingress-controller(\/|$)/,
    prefix: 'haproxy.org/',
    logins: [{ 'auth-type': /^basic-auth$/, 'auth-secret': set }],
    lists: ['allow-list', 'whitelist'],
  },
  {
    name: /^haproxy-ingress\.github\.io\/controller(\/|$)/,
    prefix: 'haproxy-ingress.github.io/',
    logins: [{ 'auth-secret': set }, { 'auth-url': set }],
    lists: sourceRanges,
  },
  {
    name: /^ingress\.k8s\.aws\/alb$/,
    prefix: alb,
    // The login covers only HTTPS, so no listener may answer over plain HTTP.
    logins: [
      { ...albLogin, 'listen-ports': /^$/, 'certificate-arn': set },
      { ...albLogin, 'listen-ports': /^(?!.*"HTTP").*"HTTPS"/s },
      { ...albLogin, 'listen-ports': /"HTTPS"/, 'ssl-redirect': set },
    ],
    lists: ['inbound-cidrs'],
  },
  {
    name: /^openshift\.io\/ingress-to-route$/,
    prefix: 'haproxy.router.openshift.io/',
    lists: ['ip_allowlist', 'ip_whitelist'],
    separator: ' ',
  },
  { name: /^traefik\.io\/ingress-controller$/, prefix: 'traefik.ingress.kubernetes.io/' },
  { name: /^ingress-controllers\.konghq\.com\/kong$/, prefix: 'konghq.com/' },
  { name: /^azure\/application-gateway$/, prefix: 'appgw.ingress.kubernetes.io/' },
];
