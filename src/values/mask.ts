import { servers } from '../base/backends.ts';
import {
  hasSuspectedForm,
  isInCapitals,
  isSuspectedName,
  isSuspectedVariable,
  maskMessage,
  maskValue,
} from '../base/suspected-passwords.ts';
import { decode, findUserInfo, hasPassword, maskUrl, secretMask } from '../base/url-credentials.ts';
import type { SecretMaterial } from './secret-material.ts';
import { dataAssignment, definesSecretData } from './secret-objects.ts';
import { isList, isTree, type TreeNode } from './tree.ts';

/**
 * Removes the given secrets from a text: as they are, URL-encoded or in base64. For a secret URL,
 * removes its password alone, too. Secrets shorter than four characters are removed only from URLs,
 * because they may occur in any word.
 */
export function redact(text: string, secrets: readonly (string | SecretMaterial)[]): string {
  const forms = new Set(secrets.flatMap((secret) => formsOf(toText(secret))));
  const longestFirst = [...forms].sort((a, b) => b.length - a.length);
  return maskMessage(
    longestFirst.reduce((redacted, form) => redacted.replaceAll(form, secretMask), text),
  );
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

/** Decides what counts as a password. SECURITY.md describes the two kinds. */
export interface PasswordTest {
  readonly isVariable: (name: string, value: TreeNode) => boolean;
  readonly isKey: (key: string, text: string) => boolean;
  readonly maskText: (text: string) => string;
}

/** The test for refusals, and for output that scripts use again. A wider one would break them. */
export const recognised: PasswordTest = {
  isVariable: isSecretName,
  isKey: isSecretName,
  maskText: maskUrl,
};

/** The test for everything that is only shown. */
export const recognisedOrSuspected: PasswordTest = {
  isVariable: (name, value) =>
    isSecretName(name) || (typeof value !== 'object' && isSuspectedVariable(name, String(value))),
  isKey: (key, text) => isSecretName(key) || isSuspectedKey(key, text),
  maskText: maskValue,
};

/** A key counts only if it is written like a variable, as in a ConfigMap for `envFrom`. */
export const isSuspectedKey = (key: string, text: string): boolean =>
  isInCapitals(key) && isSuspectedVariable(key, text);

const suggestsPassword = (name: string): boolean => isSecretName(name) || isSuspectedName(name);

/**
 * Whether a path may set the password in an entry with a `name` and a `value`.
 * @param name undefined if it comes from a file or the release, so that it may be any name
 */
export function maySetPassword(path: string, name: string | undefined): boolean {
  if (name === undefined) return /(?:envs?|vars|headers)(?:\[\d+\]|\.\d+)\.value$/i.test(path);
  return path.endsWith('.value') && suggestsPassword(name);
}

/** Whether an object that is given as text sets a variable with a name such as API_TOKEN. */
export function definesSecretVariable(text: string): boolean {
  const variables = text.matchAll(/\bname"?: *["']?([\w-]+)["',\s]+value"?:(?! *(?:""|''))/g);
  return [...variables].some(([, name = '']) => isSecretName(name));
}

/**
 * A `--set` expression with its secrets masked: passwords in URLs, values of keys such as
 * `password`, the values of secret environment variables, and the data of Secrets.
 * @param allExpressions the expressions of the whole command, which may name a variable or an object's kind
 */
export function maskExpression(
  expression: string,
  allExpressions: readonly string[] = [expression],
): string {
  const isSecret = secretKeysOf(expression);
  const isSecretPath = (path: string) =>
    isSecret(path.split(/[.\]]/).at(-1) ?? '') || leadsToSecret(path, allExpressions);
  const quotedMask = `"${secretMask}"`;
  const isSuspected = (value: string) => hasSuspectedForm(withoutEscapes(value));
  return maskUrl(maskObjects(expression, allExpressions))
    .replace(jsonText, (text) => (isSuspected(text.slice(1, -1)) ? quotedMask : text))
    .replace(assignmentWithCommas, (whole, path: string, value: string) =>
      isSecretPath(path) || isSuspected(value) ? `${path}=${secretMask}` : whole,
    )
    .replace(assignment, (whole, path: string, value: string) =>
      value !== '' && isSecretPath(path) ? `${path}=${secretMask}` : whole,
    )
    .replace(/"([^"\\]+)"(\s*:\s*)"(?:[^"\\]|\\[\s\S])+"/g, (whole, key: string, colon: string) =>
      isSecret(key) ? `"${key}"${colon}${quotedMask}` : whole,
    )
    .replace(assignment, (whole, path: string, value: string) =>
      isSuspected(value) ? `${path}=${secretMask}` : whole,
    );
}

const jsonText = /(?<!\\)"(?:[^"\\]|\\[\s\S])*"/g;
const assignment = /(?<![^=,])([^=,]*)=((?:\\[\s\S]|[^,\\])*)/g;
/** A text in JSON and a list in braces do not end at a comma. */
const assignmentWithCommas = /(?<![^,])([^=,]*)=("(?:[^"\\]|\\[\s\S])+"|\{[^{}"]+\})(?=,|$)/g;

const withoutEscapes = (text: string): string =>
  text.replace(/\\u[\da-f]{4}|\\[nrt]/g, (code) => JSON.parse(`"${code}"`)).replace(/\\(.)/g, '$1');

/** Whether an assignment to this path sets a secret variable, or the data of what may be a Secret. */
function leadsToSecret(path: string, allExpressions: readonly string[]): boolean {
  const assigned = (to: string) =>
    allExpressions
      .flatMap((expression) => expression.split(','))
      .findLast((part) => part.startsWith(`${to}=`))
      ?.slice(to.length + 1)
      .replaceAll('"', '');
  const [, object] = dataAssignment.exec(`${path}=`) ?? [];
  if (object !== undefined) return (assigned(`${object}.kind`) ?? 'Secret') === 'Secret';
  return path.endsWith('.value') && maySetPassword(path, assigned(path.replace(/value$/, 'name')));
}

/** Masks JSON or a template with a Secret up to the expression's end, because it may hold commas. */
function maskObjects(expression: string, allExpressions: readonly string[]): string {
  for (const { 0: start, index } of expression.matchAll(/\bextraObjects[^=:,]*[=:]/g)) {
    const end = index + start.length;
    const value = expression.slice(end);
    const isData = /^\s*[{["]/.test(value) && leadsToSecret(start.slice(0, -1), allExpressions);
    if (isData || definesSecretData(value) || definesSecretVariable(value))
      return expression.slice(0, end) + secretMask;
  }
  return expression;
}

/** Returns a test of whether a key in this expression has a secret value. */
function secretKeysOf(expression: string): (key: string) => boolean {
  const names = [...expression.matchAll(/\bname"?\s*[=:]\s*"?([\w-]+)/g)];
  const isSecretVariable = names.some(([, name = '']) => suggestsPassword(name));
  return (key) =>
    isSecretName(key) ||
    (isInCapitals(key) && isSuspectedName(key)) ||
    (isSecretVariable && key === 'value');
}

const serverScheme = new RegExp(
  `^(?:${Object.values(servers)
    .flatMap(({ schemes }) => Object.keys(schemes))
    .join('|')})://`,
);
/**
 * Matches a web address that cannot end in a half-typed password. `hasPassword` finds complete
 * passwords.
 */
const webAddress = /^https?:\/\/[\w.-]*(?::\d{0,5})?(?:[/?#][^:]*)?$/;

/**
 * Masks a text that the user is still typing. Dots replace everything from where a password may
 * begin, because the password's end is not known yet.
 * @param isSecret whether the whole text may be a password or the URL of a server
 */
export function maskTyped(text: string, isSecret: boolean): string {
  const length = isSecret ? (serverScheme.exec(text)?.[0].length ?? 0) : plainLength(text);
  return text.slice(0, length) + '•'.repeat(text.length - length);
}

/** Counts the characters of an expression before the first value that may be secret. */
function plainLength(expression: string): number {
  const isSecret = secretKeysOf(expression);
  const keys = [...expression.matchAll(/([\w-]+)"?\s*[=:]\s*/g)];
  const key = keys.find(([, name = '']) => isSecret(name));
  const url = /[a-z][a-z0-9+.-]*:\/\//i.exec(expression);
  const data = dataAssignment.exec(expression);
  const hidesUrl =
    url && (!webAddress.test(expression.slice(url.index)) || hasPassword(expression));
  return Math.min(
    key ? key.index + key[0].length : expression.length,
    data ? data.index + data[0].length : expression.length,
    hidesUrl ? url.index + url[0].length : expression.length,
  );
}

/**
 * A value with its secrets masked: passwords in URLs, text under keys such as `password`, and the
 * values of environment variables with such names.
 *
 * @param key the value's own key, if known
 */
export function maskNode(node: TreeNode, key?: string, test = recognisedOrSuspected): TreeNode {
  if (typeof node === 'string') {
    return key !== undefined && node !== '' && test.isKey(key, node)
      ? secretMask
      : test.maskText(node);
  }
  if (isList(node)) return node.map((item) => maskNode(item, undefined, test));
  if (!isTree(node)) return node;
  const variable = node.name;
  const isSecretVariable =
    typeof variable === 'string' && test.isVariable(variable, node.value ?? '');
  return Object.fromEntries(
    Object.entries(node).map(([name, value]) => [
      name,
      isSecretVariable && name === 'value' && value !== ''
        ? secretMask
        : maskNode(value, name, test),
    ]),
  );
}
