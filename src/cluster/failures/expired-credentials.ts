import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { parseJson } from '../../base/parse-json.ts';
import { describeDuration } from '../../base/text.ts';
import { cmd } from '../../shell/command.ts';
import { type ChosenEntries, readChosenEntries } from '../kubeconfig/chosen-entries.ts';
import type { ApiFailure, ClusterAccess } from '../types.ts';
import { setClock } from './connection-hints.ts';
import type { FailureContext } from './failure-context.ts';

/** A credential outside its validity period. Never holds the credential itself. */
interface StaleCredential {
  readonly what: 'client certificate' | 'token';
  readonly is: 'expired' | 'early';
  /** When it expired, or becomes valid. */
  readonly at: Date;
  /** Such as "user admin in /home/me/.kube/config". */
  readonly where: string;
}

/** A credential's validity period. */
interface Validity {
  readonly from: Date | undefined;
  readonly until: Date | undefined;
}

/** A pod's own token. */
const podToken = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/**
 * Finds an expired client certificate or JWT in the kubeconfig, after a cluster refused the user.
 * Reads only files. Cannot judge what a login program returns. It never throws.
 * @returns undefined if nothing has expired, or if that is unknown
 */
export async function findStaleCredential(
  { kubeconfig, context }: Pick<ClusterAccess, 'kubeconfig' | 'context'>,
  now = new Date(),
): Promise<StaleCredential | undefined> {
  try {
    if (kubeconfig === undefined)
      return staleIn('token', tokenValidity(await readText(podToken)), podToken, now);
    const { user } = await readChosenEntries({ kubeconfig, context });
    return user && (await staleOf(user, now));
  } catch {
    // Fall back to the server's own message.
    return undefined;
  }
}

async function staleOf(
  { name, path, entry: given }: NonNullable<ChosenEntries['user']>,
  now: Date,
) {
  // kubectl ignores the static credentials then.
  if (given.exec !== undefined || given['auth-provider'] !== undefined) return undefined;
  const where = `user ${name} in ${path}`;
  const near = (file: string) => resolve(dirname(path), file);
  const data = given['client-certificate-data'];
  const file = given['client-certificate'];
  if (data || file) {
    const pem = data ? Buffer.from(data, 'base64').toString() : await readText(near(file ?? ''));
    const stale = staleIn('client certificate', certificateValidity(pem), where, now);
    if (stale) return stale;
  }
  const token = given.tokenFile ? await readText(near(given.tokenFile)) : given.token;
  return token ? staleIn('token', tokenValidity(token), where, now) : undefined;
}

const readText = (path: string) => readFile(path, 'utf8');

function staleIn(
  what: StaleCredential['what'],
  { from, until }: Validity,
  where: string,
  now: Date,
): StaleCredential | undefined {
  if (until && until <= now) return { what, is: 'expired', at: until, where };
  return from && from > now ? { what, is: 'early', at: from, where } : undefined;
}

/** The first certificate of a chain is the user's own. */
function certificateValidity(pem: string): Validity {
  const { validFrom, validTo } = new X509Certificate(pem);
  return { from: dateOf(Date.parse(validFrom)), until: dateOf(Date.parse(validTo)) };
}

const claims = z.object({ exp: z.optional(z.number()), nbf: z.optional(z.number()) });

/** Source: RFC 7519, sections 3 and 4.1. Only a JWT carries its validity. */
function tokenValidity(token: string): Validity {
  const parts = token.trim().split('.');
  const payload = parts.length === 3 ? parts[1] : undefined;
  const { exp, nbf } = parseJson(Buffer.from(payload ?? '', 'base64url').toString(), claims) ?? {};
  const seconds = (value: number | undefined) => dateOf((value ?? Number.NaN) * 1000);
  return { from: seconds(nbf), until: seconds(exp) };
}

function dateOf(milliseconds: number): Date | undefined {
  const date = new Date(milliseconds);
  return Number.isNaN(date.getTime()) ? undefined : date;
}

/**
 * Explains a refused login by an expired credential in the kubeconfig: which one, since when, and
 * how to renew it.
 * @returns undefined if the kubeconfig holds no such credential
 */
export async function explainStaleCredential(
  failure: ApiFailure,
  { access }: FailureContext,
  credentials: Pick<ClusterAccess, 'kubeconfig' | 'context'>,
  now = new Date(),
): Promise<Problem | undefined> {
  const stale = await findStaleCredential(credentials, now);
  if (!stale) return undefined;
  const server = access?.server ? ` at ${access.server}` : '';
  const context = access?.context ? ` (context ${access.context})` : '';
  const { what, is, at, where } = stale;
  const time = `${at.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  const span = describeDuration(Math.abs(now.getTime() - at.getTime()));
  const answer = `The cluster answers: ${failure.message}`;
  return is === 'expired'
    ? {
        message: `Your ${what} for the cluster${server} has expired${context}.`,
        why: `It was valid until ${time}, ${span} ago (${where}).\n${answer}`,
        next: renewal[what],
      }
    : {
        message: `Your ${what} for the cluster${server} is not valid yet${context}: this machine's clock is behind.`,
        why: `It is valid from ${time}, in ${span} by this clock (${where}).\n${answer}`,
        next: setClock,
      };
}

const renewal: Readonly<Record<StaleCredential['what'], string>> = {
  'client certificate':
    "Get a new kubeconfig from a cluster admin, or log in again with your provider's CLI. On a kubeadm cluster: kubeadm certs renew admin.conf",
  token: `Log in again, or get a new one from a cluster admin. For a ServiceAccount: ${cmd`kubectl create token NAME`}`,
};
