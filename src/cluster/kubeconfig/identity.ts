import { hash } from 'node:crypto';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { paths } from '../api/paths.ts';
import { ConnectionError, connectionError } from '../failures/connection-error.ts';
import { cannotImpersonate } from '../failures/failure-problem.ts';
import { configMap, namespaceObject } from '../objects/objects.ts';
import type { ApiFailure, ClusterAccess, ReadApi } from '../types.ts';
import { describeSwap, swapFailure } from './changes.ts';

/** A cluster's identity, independent of its context names. */
export interface ClusterIdentity {
  /**
   * Hash of the cluster's root certificate, which is the same for every user; else the uid of `kube-system`,
   * else the server's address.
   */
  readonly identity: string;
  /**
   * The uid of `kube-system`, if the user may read it. It tells clusters apart that share a certificate, as
   * those of minikube do. Releases up to 0.2.0 used it as the identity.
   */
  readonly uid?: string | undefined;
}

interface IdentityOptions {
  /** Namespace to read the cluster's root certificate from, if the user may not read `kube-system`. */
  readonly namespace: string;
  readonly access: Pick<ClusterAccess, 'server' | 'kubeconfig' | 'context' | 'impersonateUser'>;
  /** What printed commands repeat. */
  readonly target?: CommandTarget;
  readonly signal?: AbortSignal | undefined;
}

/** @throws ConnectionError if the cluster does not answer or does not accept the user */
export async function readIdentity(
  api: ReadApi,
  { namespace, access, target, signal }: IdentityOptions,
): Promise<ClusterIdentity> {
  const { server } = access;
  // Every namespace has the certificate, but the release's may not exist yet.
  const [system, ...certificates] = await Promise.all([
    api.get('/api/v1/namespaces/kube-system', namespaceObject, signal),
    ...[namespace, 'kube-system'].map((one) =>
      api.get(`${paths.configMaps(one)}/kube-root-ca.crt`, configMap, signal),
    ),
  ]);

  const failure = system.ok ? undefined : asUnauthorized(system.failure, access);
  if (failure && failure.kind !== 'forbidden' && failure.kind !== 'not-found')
    throw await connectionError(
      failure,
      {
        doing: 'identify the cluster',
        access: { ...access, context: undefined },
        ...(target && { target }),
      },
      access,
    );

  const uid = system.ok ? system.value.metadata.uid : undefined;
  const [certificate] = certificates.flatMap((read) =>
    read.ok ? (read.value.data['ca.crt'] ?? []) : [],
  );
  const digest = certificate && hash('sha256', certificate).slice(0, 32);
  return { identity: digest ? `ca:${digest}` : (uid ?? server ?? 'unknown'), uid };
}

/**
 * Whether two identities are of the same cluster; undefined if they have nothing in common. Then only
 * the addresses can tell.
 */
export function isSameCluster(one: ClusterIdentity, other: ClusterIdentity): boolean | undefined {
  for (const read of [uidOf, certificateOf]) {
    const mine = read(one);
    const theirs = read(other);
    if (mine !== undefined && theirs !== undefined) return mine === theirs;
  }
  return undefined;
}

/**
 * Tests whether a new connection reaches the known cluster. The address cannot tell: all clusters behind
 * Teleport share one, and the login chooses among them.
 * @returns the failure, unless it does
 */
export async function verifyIdentity(
  api: ReadApi,
  known: ClusterIdentity,
  options: IdentityOptions,
): Promise<ApiFailure | undefined> {
  // The first login could not identify the cluster, so there is nothing to compare.
  if (!uidOf(known) && !certificateOf(known)) return undefined;
  const found = await readIdentity(api, options).catch((error: unknown) => {
    if (error instanceof ConnectionError) return error;
    throw error;
  });
  if (found instanceof ConnectionError) return found.failure;

  const isSame = isSameCluster(known, found);
  if (isSame) return undefined;
  const { context, server } = options.access;
  const [leads, why] =
    isSame === false
      ? ['now leads', 'The address is the same, but the cluster’s identity differs.']
      : ['may now lead', 'The new login cannot read the cluster’s identity.'];
  return swapFailure(
    describeSwap(`Context ${context} ${leads} to another cluster at ${server}.`, why),
  );
}

const certificateOf = ({ identity }: ClusterIdentity) =>
  identity.startsWith('ca:') ? identity : undefined;

function uidOf({ identity, uid }: ClusterIdentity): string | undefined {
  const isUid = identity !== 'unknown' && !identity.includes(':');
  return isUid ? identity : uid;
}

/** An identity in one word or two, for files. */
export const formatIdentity = ({ identity, uid }: ClusterIdentity): string =>
  uid === undefined || uid === identity ? identity : `${identity} ${uid}`;

export function parseIdentity(text: string): ClusterIdentity {
  const [identity = '', uid] = text.split(' ');
  return { identity, uid };
}

/**
 * A request as system:anonymous means that our credentials did not arrive, and without the right to
 * impersonate every request fails: neither is a missing permission for this request.
 */
function asUnauthorized(
  failure: ApiFailure,
  { impersonateUser }: Pick<ClusterAccess, 'impersonateUser'>,
): ApiFailure {
  const isAnonymous = /User "system:anonymous"/.test(failure.message) && !impersonateUser;
  const isNobody = isAnonymous || cannotImpersonate.test(failure.message);
  return failure.kind === 'forbidden' && isNobody ? { ...failure, kind: 'unauthorized' } : failure;
}
