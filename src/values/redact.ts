// The filter for all that we quote from the cluster and from helm. Like the log of a CI job, it
// remembers every password that the process has seen, so no caller can pass it too few.
// Classify a text before you filter it, and shorten it afterwards.

import { maskMessage } from '../base/suspected-passwords.ts';
import { decode, findUserInfo, secretMask } from '../base/url-credentials.ts';
import { findHidden, findPasswords, type Span } from './find-passwords.ts';
import type { SecretMaterial } from './secret-material.ts';
import type { Tree } from './tree.ts';

/** These texts are masked wherever they stand. */
const passwords = new Set<string>();
/** Passwords such as `redis` or `8080`. They stay readable within a name such as `redis-0`. */
const words = new Set<string>();
/** The live objects whose specification has been searched, by uid and generation. */
const searched = new Set<string>();
/** The fields that a template's `lookup` has filled, as `key=text`. */
const lookedUpFields = new Set<string>();
/** The passwords and words in those fields. They are masked in our own sentences, too. */
const lookedUp = { passwords: new Set<string>(), words: new Set<string>() };

const plainWord = /^(?:[a-z]{4,8}|\d{4,5})$/;
/** A shorter text may occur anywhere, so only its place, as in a URL, gets it masked. */
export const minLength = 4;

/** Tells the filter about the passwords in values or in a Kubernetes object. */
export function notePasswords(source: object): void {
  for (const form of findPasswords(source as Tree).flatMap(formsOf))
    (plainWord.test(form) ? words : passwords).add(form);
}

/** Tells the filter about a pod or a workload, once per generation. A watch reads each of them many times. */
export function noteSpecification({
  metadata,
  spec,
}: {
  readonly metadata: {
    readonly uid?: string | undefined;
    readonly generation?: number | null | undefined;
  };
  readonly spec: object;
}): void {
  const key = `${metadata.uid}/${metadata.generation}`;
  if (metadata.uid && searched.has(key)) return;
  searched.add(key);
  notePasswords(spec);
}

/** Tells the filter about the content of a Secret that we write, and about its URL's password. */
export function noteSecret(material: SecretMaterial): void {
  const secret = material.reveal();
  const logins = findUserInfo(secret).flatMap(({ start, end }) => {
    const userInfo = secret.slice(start, end);
    return [userInfo, userInfo.slice(userInfo.indexOf(':') + 1)];
  });
  for (const form of [secret, ...logins].flatMap(formsOf)) passwords.add(form);
}

/**
 * Tells the filter about a field that `lookup` has filled.
 * @param parts the parts of its text that neither the chart nor the values hold
 */
export function noteLookedUp(key: string, text: string, parts: readonly string[]): void {
  lookedUpFields.add(`${key}=${text}`);
  for (const form of parts.filter(({ length }) => length >= minLength).flatMap(formsOf))
    (plainWord.test(form) ? lookedUp.words : lookedUp.passwords).add(form);
}

export const hasLookedUp = (): boolean => lookedUpFields.size > 0;

export const isLookedUp = (key: string, text: string): boolean =>
  lookedUpFields.has(`${key}=${text}`) || redactLookedUp(text) !== text;

/** Masks only what `lookup` has read. */
export const redactLookedUp = (text: string): string =>
  maskSpans(text, [...findKnown(text, lookedUp)]);

/**
 * Tests share a process, so each must start without the passwords of the others.
 * @internal
 */
export function forgetPasswords(): void {
  passwords.clear();
  words.clear();
  searched.clear();
  lookedUpFields.clear();
  lookedUp.passwords.clear();
  lookedUp.words.clear();
}

const inQuotes = (text: string): string => JSON.stringify(text).slice(1, -1);

/** The ways in which Go, JSON, URLs and `sh -x` write a text. */
const encodings: readonly ((text: string) => string)[] = [
  (text) => text,
  inQuotes,
  (text) => inQuotes(text).replace(/[<>&]/g, (one) => `\\u00${one.charCodeAt(0).toString(16)}`),
  (text) => text.replaceAll("'", "'\\''"),
  (text) => encodeURIComponent(Buffer.from(text).toString()),
  (text) => new URLSearchParams({ '': text }).toString().slice(1),
  (text) => Buffer.from(text).toString('base64'),
];

function formsOf(password: string): string[] {
  // Kubernetes turns `$$` into `$` in variables and arguments.
  const plain = [password, decode(password), password.replaceAll('$$', '$')];
  const forms = plain
    .flatMap((text) => encodings.map((encode) => encode(text)))
    .filter((form) => form.length >= minLength);
  // Errors often quote another error.
  return [...forms, ...forms.map(inQuotes)];
}

/**
 * Masks the passwords that the filter knows, and all that has the form of a login.
 * @param maskMore masks further forms
 */
export function redact(text: string, maskMore = (masked: string) => masked): string {
  const maskLogins = (part: string) => maskMore(maskMessage(part));
  const known = [...findKnown(text, { passwords, words }), ...findKnown(text, lookedUp)];
  if (known.length === 0) return maskLogins(text);

  // Both searches read the original, because a mask could cut a password, or hide the name before it.
  const spans = [...known, ...findHidden(text, maskLogins(text))];

  // `findHidden` can miss a login in JSON, whose escapes change when it is masked.
  return maskLogins(maskSpans(text, spans));
}

function maskSpans(text: string, spans: readonly Span[]): string {
  let masked = '';
  let position = 0;
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    if (start >= position) masked += text.slice(position, start) + secretMask;
    position = Math.max(position, end);
  }
  return masked + text.slice(position);
}

/** An escape, a flag that its value may follow without a space, or a word, a name or a scheme. */
const token = /\\[nrt]|(?<![\w-])-[a-z]|\w+(?:[.-]\w+)*(?::\/\/)?/g;

function* findKnown(text: string, known: typeof lookedUp): Generator<Span> {
  for (const password of known.passwords)
    for (let at = text.indexOf(password); at !== -1; at = text.indexOf(password, at + 1))
      yield [at, at + password.length];
  for (const { 0: word, index } of text.matchAll(token))
    if (known.words.has(word)) yield [index, index + word.length];
}
