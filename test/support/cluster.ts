import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, inject, onTestFinished, TestRunner } from 'vitest';
import { type Client, createClient } from '../../scripts/control-plane/api.mjs';
import { readKubeconfig } from '../../scripts/control-plane/kubeconfig.mjs';
import type { Tools } from '../../scripts/tools.mjs';
import { type CommandResult, runCommand } from './run-command.ts';
import { makeStrict } from './strict-namespace.ts';

/** The users that the shared control plane knows; see scripts/control-plane/users.mjs. */
export type ClusterUser = 'admin' | 'viewer' | 'editor' | 'nobody' | 'expired';

/** The control plane that serves the whole run: 6 nodes in 3 zones. */
export interface SharedCluster {
  readonly kind: 'running';
  readonly server: string;
  readonly context: string;
  readonly kubeconfigs: Readonly<Record<ClusterUser, string>>;
  readonly tools: Tools;
  /** What a test needs that starts a control plane of its own. */
  readonly programs: string;
  readonly crdsDirectory: string;
}

/** Why this machine has no control plane. */
export interface SkippedCluster {
  readonly kind: 'skipped';
  readonly reason: string;
}

declare module 'vitest' {
  interface ProvidedContext {
    cluster: SharedCluster | SkippedCluster;
  }
}

/**
 * A group of tests on the shared control plane. Without one, they are skipped and counted as
 * skipped, with the reason in the group's name.
 */
export function describeCluster(name: string, define: (cluster: SharedCluster) => void): void {
  const cluster = inject('cluster');
  if (cluster.kind === 'running') describe(name, () => define(cluster));
  else describe.skip(`${name} (skipped: ${cluster.reason})`, () => define(NO_CLUSTER));
}

/** Lets the tests of a skipped group be listed. */
const NO_CLUSTER: SharedCluster = {
  kind: 'running',
  server: '',
  context: '',
  kubeconfigs: { admin: '', viewer: '', editor: '', nobody: '', expired: '' },
  tools: { helm3: '', helm4: '', oldestHelm: '', kubectl: '' },
  programs: '',
  crdsDirectory: '',
};

/** kubectl on a cluster as one of its users. */
export function kubectl(
  cluster: Pick<SharedCluster, 'tools' | 'kubeconfigs'>,
  args: readonly string[],
  { user = 'admin', input = '' }: { user?: ClusterUser; input?: string } = {},
): Promise<CommandResult> {
  const kubeconfig = cluster.kubeconfigs[user];
  return runCommand(cluster.tools.kubectl, ['--kubeconfig', kubeconfig, ...args], { input });
}

/** kubectl's output as JSON. @throws with its error output if it fails */
export async function kubectlJson<T>(
  cluster: Pick<SharedCluster, 'tools' | 'kubeconfigs'>,
  args: readonly string[],
): Promise<T> {
  const { code, stdout, stderr } = await kubectl(cluster, [...args, '-o', 'json']);
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
  return JSON.parse(stdout) as T;
}

const clients = new Map<string, Client>();

/** Requests as admin from this process, where starting kubectl would take longer than the answer. */
export async function clientOf({ kubeconfigs }: SharedCluster): Promise<Client> {
  const client =
    clients.get(kubeconfigs.admin) ?? createClient(await readKubeconfig(kubeconfigs.admin));
  clients.set(kubeconfigs.admin, client);
  return client;
}

/**
 * A namespace for the running test, emptied afterwards. The tags `journey` and `strict` make it strict.
 * @param labels of the namespace, such as those of Pod Security
 * @param onFinished the test's own hook, for concurrent tests
 */
export async function makeNamespace(
  cluster: SharedCluster,
  labels: Readonly<Record<string, string>> = {},
  onFinished = onTestFinished,
): Promise<string> {
  const tags = TestRunner.getCurrentTest()?.tags ?? [];
  const client = await clientOf(cluster);
  const name = `test-${randomBytes(4).toString('hex')}`;
  const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } };
  const made = await client.send('POST', '/api/v1/namespaces', { body });
  if (made.status >= 300) throw new Error(made.body.message);
  // Deleting the namespace would cost the control plane more than the test's install.
  onFinished(async () => {
    const core = ['pods', 'secrets', 'persistentvolumeclaims'];
    const paths = [
      ...['deployments', 'statefulsets'].map((kind) => `/apis/apps/v1/namespaces/${name}/${kind}`),
      ...core.map((kind) => `/api/v1/namespaces/${name}/${kind}`),
    ];
    await Promise.allSettled(paths.map((path) => client.send('DELETE', path)));
  });
  if (tags.includes('journey') || tags.includes('strict')) await makeStrict(cluster, name);
  return name;
}

/**
 * Polls until the answer is defined.
 * @param milliseconds how long
 * @throws with the last error, if there was one
 */
export async function eventually<T>(
  ask: () => Promise<T | undefined>,
  milliseconds = 60_000,
): Promise<T> {
  const end = Date.now() + milliseconds;
  let last: unknown;
  while (Date.now() < end) {
    const asked = Date.now();
    try {
      const answer = await ask();
      if (answer !== undefined) return answer;
      last = undefined;
    } catch (error) {
      last = error;
    }
    // Polling competes for CPU with what it waits for, so pause as long as the poll took.
    await sleep(Math.max(100, Date.now() - asked));
  }
  throw last ?? new Error(`nothing within ${milliseconds} ms`);
}
