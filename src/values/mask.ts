import { servers } from '../base/servers.ts';
import { decode, findUserInfo, hasPassword, maskUrl, secretMask } from '../base/url-credentials.ts';
import type { SecretMaterial } from './secret-material.ts';
import { isList, isTree, type TreeNode } from './tree.ts';

/**
 * Removes the given secrets from a text: as they are, URL-encoded or in base64. For a secret URL,
 * removes its password alone, too. Secrets shorter than four characters are removed only from URLs,
 * because they may occur in any word.
 */
export function redact(text: string, secrets: readonly (string | SecretMaterial)[]): string {
  const forms = new Set(secrets.flatMap((secret) => formsOf(toText(secret))));
  const longestFirst = [...forms].sort((a, b) => b.length - a.length);
  return maskUrl(longestFirst.reduce((rest, form) => rest.replaceAll(form, secretMask), text));
}

function toText(secret: string | SecretMaterial): string {
  return typeof secret === 'string' ? secret : secret.reveal();
}

function formsOf(secret: string): string[] {
  const passwords = findUserInfo(secret).flatMap(({ start, end }) => {
    const userInfo = secret.slice(start, end);
    return [userInfo, userInfo.slice(userInfo.indexOf(':') + 1)];
  });
  return [secret, ...passwords]
    .flatMap((text) => [
      text,
      decode(text),
      encodeURIComponent(Buffer.from(text).toString()),
      base64(text),
    ])
    .filter((form) => form.length >= 4);
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Names of variables and values that suggest a secret. */
const secretName =
  /(?:password|passwd|passphrase|token|api[_-]?key|access[_-]?key|private[_-]?key|secret[_-]?access[_-]?key|credentials?)$|(?:^|_)SECRET(?:$|_)/i;

/** Whether a key or an environment variable has a name that suggests a secret. */
export function isSecretName(name: string): boolean {
  return secretName.test(name) && !/^existing/i.test(name);
}

/**
 * A `--set` expression with its secrets masked: passwords in URLs, values of keys such as
 * `password`, and the values of secret environment variables.
 */
export function maskExpression(expression: string): string {
  const isSecret = secretKeysOf(expression);
  return maskUrl(expression)
    .replace(/([^=,]*)=((?:\\[\s\S]|[^,\\])*)/g, (all, path: string, value: string) =>
      value !== '' && isSecret(/[^.\]]*$/.exec(path)?.[0] ?? '') ? `${path}=${secretMask}` : all,
    )
    .replace(/"([^"\\]+)"(\s*:\s*)"(?:[^"\\]|\\[\s\S])+"/g, (all, key: string, colon: string) =>
      isSecret(key) ? `"${key}"${colon}"${secretMask}"` : all,
    );
}

/** Tells the keys of an expression whose values are secret. */
function secretKeysOf(expression: string): (key: string) => boolean {
  const names = [...expression.matchAll(/\bname"?\s*[=:]\s*"?([\w-]+)/g)];
  const secretVariable = names.some(([, name = '']) => isSecretName(name));
  return (key) => isSecretName(key) || (secretVariable && key === 'value');
}

const serverScheme = new RegExp(
  `^(?:${Object.values(servers)
    .flatMap(({ schemes }) => Object.keys(schemes))
    .join('|')})://`,
);
/** A web address in which no password has begun, unless it has a whole one. */
const webAddress = /^https?:\/\/[\w.-]*(?::\d{0,5})?(?:[/?#][^:]*)?$/;

/**
 * A text that is still being typed, as dots from where a password may begin: where it ends, nobody knows
 * yet.
 * @param isSecret whether the whole text may be a password or the URL of a server
 */
export function maskTyped(text: string, isSecret: boolean): string {
  const length = isSecret ? (serverScheme.exec(text)?.[0].length ?? 0) : plainLength(text);
  return text.slice(0, length) + '•'.repeat(text.length - length);
}

/** How much of an expression comes before the first value that may be secret. */
function plainLength(expression: string): number {
  const isSecret = secretKeysOf(expression);
  const keys = [...expression.matchAll(/([\w-]+)"?\s*[=:]\s*/g)];
  const key = keys.find(([, name = '']) => isSecret(name));
  const url = /[a-z][a-z0-9+.-]*:\/\//i.exec(expression);
  const hidesUrl =
    url && (!webAddress.test(expression.slice(url.index)) || hasPassword(expression));
  return Math.min(
    key ? key.index + key[0].length : expression.length,
    hidesUrl ? url.index + url[0].length : expression.length,
  );
}

/**
 * A value with its secrets masked: passwords in URLs, text under keys such as `password`, and the
 * values of environment variables with such names.
 *
 * @param key the value's own key, if known
 */
export function maskNode(node: TreeNode, key?: string): TreeNode {
  if (typeof node === 'string') {
    return key !== undefined && node !== '' && isSecretName(key) ? secretMask : maskUrl(node);
  }
  if (isList(node)) return node.map((item) => maskNode(item));
  if (!isTree(node)) return node;
  const variable = node.name;
  const secretVariable = typeof variable === 'string' && isSecretName(variable);
  return Object.fromEntries(
    Object.entries(node).map(([name, value]) => [
      name,
      secretVariable && name === 'value' && value !== '' ? secretMask : maskNode(value, name),
    ]),
  );
}
