// A new password replaces only the password in a server's URL. The host, the scheme, the user and the database stay.
import { type ServerName, servers } from '../../base/backends.ts';
import { hasPassword } from '../../base/url-credentials.ts';
import { readUrl } from '../../plan/summary/queue.ts';
import { backendOfSecret } from '../../values/secrets.ts';
import { encodeCredentials } from '../../values/server-url.ts';
import { withoutLogin } from '../sessions/unsaved.ts';
import { currentValues, type WizardState } from '../state.ts';
import { withLogin } from './ask-password.ts';
import { withText } from './ask-text.ts';
import { findQuestion } from './path.ts';

/** A server's URL without its password. */
export interface KnownUrl {
  /** The scheme, the host, the port and the database, which are safe to show. */
  readonly address: string;
  /** Encoded as in the URL. Empty for a token, or if the URL names no user. */
  readonly user: string;
}

/** Returns undefined for a list of URLs, and for a URL that may hide a password outside its login. */
export function parseKnownUrl(server: ServerName, text: string): KnownUrl | undefined {
  const { address, lacks } = withoutLogin(server, text);
  if (address === undefined || lacks === 'url') return undefined;
  const { username, password, href } = new URL(encodeCredentials(text));
  const isToken = password === '' && hasPassword(href);
  return { address, user: isToken ? '' : username };
}

/** Reads the current URL from the answers, the values or their Secret. Returns undefined if that fails, and for a bundled server. */
export async function readKnownUrl(
  state: WizardState,
  server: ServerName,
): Promise<KnownUrl | undefined> {
  const { dispatch } = currentValues(state).values;
  const { bundled, url, existingSecret, existingSecretKey } = dispatch[server];
  if (bundled.enabled) return undefined;
  if (existingSecret === '') return parseKnownUrl(server, url);
  if (!state.cluster) return undefined;

  const { api, target } = state.cluster.session;
  const source = { api, namespace: target.namespace, signal: state.context.signal };
  return parseKnownUrl(server, (await readUrl(existingSecret, existingSecretKey, source)).trim());
}

/** A new password goes into a Secret of ours, which would cut the release off from the Secret that the user maintains. */
export function usesUsersSecret(state: WizardState, server: ServerName): boolean {
  const { existingSecret } = currentValues(state).values.dispatch[server];
  return existingSecret !== '' && backendOfSecret(existingSecret) !== server;
}

export function withNewPassword(server: ServerName, known: KnownUrl, typed: string): string {
  const { address, user } = known;
  if (user === '') return withLogin(address, typed, servers[server].takesToken);
  return address.replace('://', () => `://${user}:${encodeURIComponent(typed)}@`);
}

/** @returns undefined if the user goes back */
export async function askNewPassword(
  state: WizardState,
  server: ServerName,
  known: KnownUrl,
): Promise<WizardState | undefined> {
  const takesToken = known.user === '' && servers[server].takesToken;
  const reply = await state.ui.type({
    title: `What is the new password of ${known.address}?`,
    lines: [
      ...(takesToken ? [{ text: 'Type USER:PASSWORD, or a token.' }] : []),
      { text: `It goes into a Secret.${known.user && ' The user name stays.'}` },
    ],
    isSecret: true,
    check: (text) =>
      text === ''
        ? { message: 'Type the password.', next: 'For another server or no password, go back.' }
        : undefined,
  });
  if (reply.kind !== 'chosen') return undefined;
  const url = withNewPassword(server, known, reply.value);
  return withText(state, findQuestion(`${server}-url`), url);
}
