// Recognises a generated key by its characters, for names such as STRIPE_SK that tell nothing.
// Like every guess at a password, it may mask a value, but must never stop a deploy.
import { isSuspectedName, mayBePassword, wordsOf } from './suspected-passwords.ts';
import { secretMask } from './url-credentials.ts';

const minLength = 24;
const minMixedLength = 20;
/** The pieces of a random text have two characters on average, and those of a name have five. */
const maxPieceLength = 3.5;

/** One in forty keys of this length happens to read like words, so the prefix decides. */
const stripeKey = /^[rs]k_(?:live|test)_[A-Za-z\d]{24}/;

/** UUIDs, hosts and images keep to one case, so only the parts with both cases count. */
const mixedPartsOf = (token: string): string[] =>
  token.split(/[^A-Za-z\d]/).filter((part) => /[a-z]/.test(part) && /[A-Z]/.test(part));

/** Splits camel case into words, abbreviations and numbers. */
const piece = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g;

const isPronounceable = (text: string): boolean =>
  /^[A-Z]?[a-z]{2,}$/.test(text) &&
  /[aeiouy]/i.test(text) &&
  !/[^aeiouy]{5}|q[^u]|[jvz][^aeiouy]|[^aeiouynb][jxz]/i.test(text);

/** A name in camel case consists of words. A random text falls into short pieces that few can pronounce. */
function looksRandom(token: string): boolean {
  if (token.length < minLength) return false;
  if (stripeKey.test(token)) return true;

  const pieces = mixedPartsOf(token).flatMap((part) => part.match(piece) ?? []);
  const { length } = pieces.join('');
  const inWords = pieces.filter(isPronounceable).join('').length;
  return (
    length >= minMixedLength && length / pieces.length < maxPieceLength && inWords < pieces.length
  );
}

const publicWord =
  /^(?:(?:app|client|tenant)?ids?|(?:pub|public|publishable)(?:key)?|checksum|digest|fingerprint|hash|sha)$/;

/** The domain before an annotation's name says nothing about the value. */
const withoutDomain = (name: string): string =>
  name.startsWith('checksum/') ? name : name.slice(name.lastIndexOf('/') + 1);

function isPublicName(name: string): boolean {
  const ownName = withoutDomain(name);
  // Every pod shows its image, and a job may tag that with a generated id.
  if (['image', 'tag'].includes(ownName)) return true;
  return !looksRandom(name) && wordsOf(ownName).some((word) => publicWord.test(word));
}

/** `openssl rand -hex 16` prints 32 digits. A commit has 40, and a build number has no letter. */
const isHexKey = (text: string): boolean =>
  text.length >= 32 && text.length !== 40 && /^(?=.*[a-f])[\da-f]+$/i.test(text);

/** The word `md` is what `wordsOf` leaves of MD5. */
const identifierWord =
  /^(?:versions?|rev|revisions?|commits?|[gu]?uid|traceid|etag|md|thumbprint)$/;
/** These words count only at the end: CI_BUILD names a build, but BUILD_HMAC names a key. */
const lastIdentifierWord =
  /^(?:build|release|number|image|tag|name|namespace|instance|zone|account|project|v)$/;
/** These count within a word, too, unless the name also suggests a key. Jobs restart their pods with a new hash. */
const hashOrRestart =
  /hash|checksum|sha(?:sum|$)|roll-?me|rollout|restart|redeploy|reload|cache_?bust/i;

/** HASHKEY and HASHICORP_VAULT name keys, but `keycloak-config` and `vault-sync` do not. */
const keyWord = /hmac|(?:keys?|salt|signature|signing|licen[cs]e|^sk)$/;
const suggestsKey = (name: string): boolean =>
  isSuspectedName(name) || /vault$/i.test(name) || wordsOf(name).some((word) => keyWord.test(word));

/**
 * Whether a name such as CONFIG_VERSION explains a hexadecimal value. It exempts no other random
 * value, because hashes and commits keep to hexadecimal digits.
 */
function isIdentifierName(name: string): boolean {
  const ownName = withoutDomain(name);
  const words = wordsOf(ownName);
  if (isSuspectedName(ownName)) return false;
  return (
    words.some((word) => identifierWord.test(word)) ||
    lastIdentifierWord.test(words.at(-1) ?? '') ||
    (hashOrRestart.test(ownName) && !suggestsKey(ownName))
  );
}

const metadataKey = /(?:labels|annotations|selector|tolerations|affinity)$/i;

/**
 * Whether a value is a hash that marks or places an object. No program reads a key from there, so the
 * value needs a name such as `license-key` to count as one. `sha256sum` ends the hash of its input with a dash.
 */
export const isMarker = (path: readonly (string | number)[], text: string): boolean =>
  isHexKey(text.replace(/ {1,2}-$/, '')) &&
  path.slice(0, -1).some((step) => metadataKey.test(String(step))) &&
  !suggestsKey(withoutDomain(String(path.at(-1))));

/** Texts that look random, but open nothing. */
const publicForms: readonly RegExp[] = [
  /-----BEGIN (?![A-Z ]{0,20}PRIVATE)[A-Z\d ]+-----[^-]*/,
  // A certificate without its PEM lines, and a public key of SSH.
  /MII[\w+/]{2}[DTjz]CC[\w+/]*/,
  /AAAA(?:[BC]3Nza|E2Vj)[\w+/]*/,
  // The ciphertext of a SealedSecret begins with the length of its session key.
  /A[Qg][A-D][\w+/]{340,}/,
  // A checksum, an embedded picture, and the id of a resource on AWS or Azure.
  /(?:(?:sha|SHA)\d{1,3}[-:]|h1:)[\w+/]+/,
  /data:image\/[\w+]+;base64,[\w+/]+/,
  /(?:arn:aws|\/subscriptions\/)[\w:/.@+-]+/,
  // The host of a URL. Its path may hold a key.
  /(?<=:)\/\/[a-z\d.:-]+\//,
];

/** The group holds a text that may be a key. It includes the padding of base64, and escaped slashes. */
const token = new RegExp(
  String.raw`${publicForms.map(({ source }) => source).join('|')}|\\[nrt]|((?:[\w+/.~!@#$%^*-]|\\/)+(?:==?(?![^\s"',;}\\]))?)`,
  'g',
);

/** A CA bundle is often a PEM file in base64. */
function isEncodedCertificate(text: string): boolean {
  const decoded = Buffer.from(text, 'base64').toString();
  return decoded.includes('-----BEGIN ') && !hasRandomKey('', decoded);
}

/** Looks back from a value to its variable, its key or its flag. */
const nameBefore =
  /(?<=\bname"?: *["']?([\w.-]+)["',\s]+value"?: *["']?|([\w./-]+)["']? ?[=:] *["']?|(?<![\w.-])(-[\w.-]+)["']?(?:,\s*| +|\n *- )["']?)/y;

function findNameBefore(text: string, index: number): string {
  nameBefore.lastIndex = index;
  return nameBefore.exec(text)?.slice(1).join('') ?? '';
}

/** Whether the text around a hexadecimal value shows that it is a hash or an identifier. */
function isExplained(text: string, { 0: found, index }: RegExpExecArray): boolean {
  const name = findNameBefore(text, index);
  const end = index + found.length;
  const isImageTag = name.includes('/') && text[index - 1] === ':';
  // Links to documents and builds often have an ID in their path.
  const isInPath = text[index - 1] === '/';
  // `sha256sum --check` reads a hash, two characters and a file's name.
  const isChecksumLine = name === '' && /^ [ *][\w./$]/.test(text.slice(end, end + 3));
  return isImageTag || isInPath || isChecksumLine || isIdentifierName(name);
}

function isKey(text: string, match: RegExpExecArray): boolean {
  const { 1: found, index } = match;
  if (!found) return false;
  const isRandom = looksRandom(found) && mayBePassword(found) && !isEncodedCertificate(found);
  const mayBeKey = isRandom || (isHexKey(found) && !isExplained(text, match));
  return mayBeKey && !isPublicName(findNameBefore(text, index));
}

function matchKeys(name: string, text: string): RegExpExecArray[] {
  if (text.length < minLength) return [];
  const keys = [...text.matchAll(token)].filter((match) => isKey(text, match));
  if (keys.length === 0 || isPublicName(name)) return [];
  return isIdentifierName(name) ? keys.filter(([key]) => looksRandom(key)) : keys;
}

/**
 * Finds the long random parts of a value. The value may be a whole file, with names of its own.
 * @param name the value's variable, key or flag. One such as CLIENT_ID or PUBLIC_KEY exempts it.
 */
export const findRandomKeys = (name: string, text: string): string[] =>
  matchKeys(name, text).map(([key]) => key);

export const hasRandomKey = (name: string, text: string): boolean =>
  matchKeys(name, text).length > 0;

/** Masks the long random parts of a value, and keeps the rest. */
export function maskRandomKeys(name: string, text: string): string {
  const starts = new Set(matchKeys(name, text).map(({ index }) => index));
  return text.replace(token, (whole, _, index: number) => (starts.has(index) ? secretMask : whole));
}
