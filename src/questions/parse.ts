import { urlKey } from '../base/backends.ts';
import { type MissingUnit, respellUnit } from '../values/quantity.ts';
import type { Tree } from '../values/tree.ts';
import { type Answer, accept, reject } from './question.ts';

export function parseCount(answer: string, values: (count: number) => Tree, min = 0): Answer {
  if (!/^\d{1,6}$/.test(answer))
    return reject('That is not a whole number', 'Use digits only, such as 3');
  const count = Number(answer);
  return count < min ? reject(`It must be at least ${min}`) : accept(values(count));
}

export function refuseWithoutUnit({ says, meant }: MissingUnit): Answer {
  return reject(`That is ${says}`, `Write the unit, such as ${meant}`);
}

/** Refuses sizes such as `2GB`, if `parse` would accept them with the units of Kubernetes. */
export function refuseMisspeltUnit(
  answer: string,
  parse: (answer: string) => Answer,
): Answer | undefined {
  const meant = answer.split(':').map(respellUnit).join(':');
  if (meant === answer || !parse(meant).ok) return undefined;
  return reject('Kubernetes spells that unit differently', `Write ${meant}`);
}

/** The name of an object (DNS-1123 subdomain). */
const name = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;

/** The name of an object; may be empty. */
export function parseName(answer: string, values: (name: string) => Answer): Answer {
  return answer === '' || name.test(answer)
    ? values(answer)
    : reject('That is not a name', 'Use lower-case letters, digits, - and . only');
}

/** A reference to a Secret: `NAME` or `NAME/KEY`. */
export function parseSecretReference(
  answer: string,
  values: (name: string, key: string) => Tree,
  usual = { key: urlKey as string, example: `redis-credentials/${urlKey}` },
): Answer {
  const [secret = '', key = usual.key, ...rest] = answer.split('/');
  const keyIsValid = /^[-._a-zA-Z0-9]{1,253}$/.test(key);
  if (!name.test(secret) || !keyIsValid || rest.length > 0)
    return reject('expected NAME or NAME/KEY of a Secret', `For example: ${usual.example}`);
  return accept(values(secret, key));
}

/** Splits a comma-separated list; removes duplicates and surrounding spaces. */
export function splitList(answer: string): readonly string[] {
  const items = answer.split(',').map((item) => item.trim());
  return [...new Set(items.filter((item) => item !== ''))];
}

/** A comma-separated list whose items must all match a pattern; may be empty. */
export function parseList(
  answer: string,
  {
    item,
    what,
    example,
  }: { readonly item: RegExp; readonly what: string; readonly example: string },
  values: (items: readonly string[]) => Answer,
): Answer {
  const items = splitList(answer);
  const wrong = items.find((one) => !item.test(one));
  return wrong === undefined ? values(items) : rejectItem(items, what, example);
}

/** Refuses a list with a wrong item. It does not quote the item, which may be a misplaced password. */
export function rejectItem(items: readonly unknown[], what: string, example: string): Answer {
  const subject = items.length > 1 ? 'One of the items' : 'That';
  return reject(`${subject} is not ${what}`, `For example: ${example}`);
}

/** A DNS name; may start with `*.`. */
export const hostName = /^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

/** The name of a namespace (DNS-1123 label). */
export const namespaceName = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** `host:port`, with IPv6 addresses in brackets. */
const hostAndPort = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|\[[0-9a-f:.]+\]):[1-9]\d{0,4}$/i;

/** `HOST:PORT`; may be empty. */
export function parseHostAndPort(answer: string, values: (address: string) => Tree): Answer {
  return answer === '' || hostAndPort.test(answer)
    ? accept(values(answer))
    : reject('expected HOST:PORT', 'For example: redis.data.svc:6379');
}

/** An http or https URL. Messages do not repeat it: it may contain a password. */
export function parseHttpUrl(answer: string, values: (url: string) => Tree): Answer {
  return /^https?:\/\/[^\s/]+(\/\S*)?$/.test(answer)
    ? accept(values(answer))
    : reject('expected a URL with http:// or https://', 'For example: http://prometheus:9090');
}
