import { onTestFinished } from 'vitest';
import { openApi } from '../../src/cluster/api/connection.ts';
import { createExec } from '../../src/cluster/process/exec.ts';
import type { Api } from '../../src/cluster/types.ts';
import type { ReadScope } from '../../src/facts/read-scope.ts';
import { openClusterReader } from '../../src/facts/reads.ts';
import { scheduledWorkloads } from '../../src/facts/scheduling/workloads.ts';
import { type ClusterUser, kubectl, type SharedCluster } from './cluster.ts';
import { testHome } from './home.ts';
import { type ClusterFacts, type FactName, readFacts, reads } from './reads.ts';
import { makeWorkload, type WorkloadOptions } from './workloads.ts';

/** One small pod by default. */
export const makeWorkloads = (options: WorkloadOptions = {}) =>
  scheduledWorkloads([makeWorkload({ requests: { cpu: '100m', memory: '256Mi' }, ...options })]);

/** A release of one small pod that is not installed yet. */
export function makeSubject(parts: Partial<ReadScope> = {}): ReadScope {
  return {
    namespace: 'xerv',
    release: 'xerv',
    fullname: 'xerv',
    kinds: [
      { apiVersion: 'v1', kind: 'Service' },
      { apiVersion: 'apps/v1', kind: 'StatefulSet' },
    ],
    secrets: [],
    services: [],
    pvcNames: [],
    workloads: makeWorkloads(),
    selector: { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' },
    ...parts,
  };
}

export interface ConnectOptions {
  readonly user?: ClusterUser;
  /** Instead of the user's own. */
  readonly kubeconfig?: string;
  readonly timeoutMilliseconds?: number;
}

/** A connection that ends with the running test. */
export async function connectAs(
  cluster: SharedCluster,
  { user = 'admin', kubeconfig, timeoutMilliseconds = 10_000 }: ConnectOptions = {},
): Promise<Api> {
  const api = openApi(
    {
      kubeconfig: kubeconfig ?? cluster.kubeconfigs[user],
      context: undefined,
      server: cluster.server,
      impersonateUser: undefined,
      impersonateGroups: [],
      requestTimeoutMilliseconds: timeoutMilliseconds,
    },
    {
      kubectl: cluster.tools.kubectl,
      exec: createExec(),
      env: { PATH: process.env.PATH, HOME: testHome },
    },
  );
  onTestFinished(() => api.close());
  return api;
}

/** Every named fact that is read of the cluster alone. */
export const gatheredParts = (Object.keys(reads) as FactName[]).filter((name) => reads[name].find);

/** What a user sees of the cluster. */
export async function seeFacts<Name extends FactName>(
  cluster: SharedCluster,
  names: readonly Name[],
  { subject = makeSubject(), ...options }: ConnectOptions & { readonly subject?: ReadScope } = {},
): Promise<Required<Pick<ClusterFacts, Name>>> {
  const api = await connectAs(cluster, options);
  const { signal } = new AbortController();
  const facts = await readFacts(openClusterReader({ api, subject, signal }), names);
  return facts as Required<Pick<ClusterFacts, Name>>;
}

/** Creates objects, and does not clean them up. @throws with kubectl's error output */
export async function applyObjects(
  cluster: Pick<SharedCluster, 'tools' | 'kubeconfigs'>,
  objects: readonly object[],
): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
  const { code, stderr } = await kubectl(
    cluster,
    // The server validates; kubectl would read the schema of every kind for it.
    ['apply', '--server-side', '--force-conflicts', '--validate=false', '-f', '-'],
    { input },
  );
  if (code !== 0) throw new Error(stderr);
}
