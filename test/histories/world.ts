import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { HelmName } from '../support/on-cluster.ts';
import { type CommandResult, runCommand } from '../support/run-command.ts';
import { showsSecret } from '../support/secrets.ts';
import { makeStrict } from '../support/strict-namespace.ts';
import type { AuditedCluster } from './audited-cluster.ts';
import { settings } from './settings.ts';
import { teamSecret } from './team-files.ts';

/** Another release in the namespace. Its name begins like ours, to catch prefix matches. */
export const neighbour = 'xerv-two';
/** Every password begins with this. */
export const password = 'hunter2secret';
/** The API key in the user's own Secret. */
export const ownApiKey = `${password}-for-the-api`;
/** What the user has written into xerv-values.yaml before the first install. */
export const usersComment = '# Uses redis://cache:6379, ask ops@example.com first';
export const usersEdit = 'example.com/edited: by-hand';
export const chart = join(settings.checkout, 'charts/xerv.tgz');

/** How helm and the namespaces work throughout a history. */
export type Setup = Pick<World, 'helm' | 'historyMax' | 'isStrict'>;

/** Where a move happens. */
export interface World {
  readonly cluster: AuditedCluster;
  readonly helm: HelmName;
  /** The program's HELM_MAX_HISTORY. */
  readonly historyMax?: number | undefined;
  /** Whether the namespace has a company's rules for pods. */
  readonly isStrict?: boolean | undefined;
  readonly namespace: string;
  readonly directory: string;
  /** In a team, the other person's clone. */
  readonly colleague?: string;
  /** The commands so far, as a user would type them. */
  readonly transcript: string[];
  /** Every API key that the program has generated, oldest first. */
  readonly apiKeys: string[];
}

/** Whether a text has a password of the user's, or a generated key. */
export const hasPassword = ({ apiKeys }: World, text: string): boolean =>
  showsSecret(text, password, ...apiKeys);

/** Whether a text has a password, or a secret from the team's files. */
export const hasSecret = (world: World, text: string): boolean =>
  hasPassword(world, text) || showsSecret(text, teamSecret);

export const foldersOf = ({ directory, colleague }: World): string[] =>
  colleague ? [directory, colleague] : [directory];

/** Empty if there is none. */
export async function readValuesFile({ directory }: World): Promise<string> {
  const path = join(directory, 'xerv-values.yaml');
  return existsSync(path) ? readFile(path, 'utf8') : '';
}

/** Where the second of two overlapping commands runs. */
export const rivalOf = (world: World): World =>
  world.colleague ? { ...world, directory: world.colleague, colleague: world.directory } : world;

/** The cluster as the helpers of `test/support` take it. */
export const accessOf = ({ tools, kubeconfig }: AuditedCluster) => ({
  tools,
  kubeconfigs: { admin: kubeconfig },
});

/** Makes a namespace with the neighbour, and with the objects that answers refer to. */
export async function openNamespace(place: Omit<World, 'namespace' | 'apiKeys'>): Promise<World> {
  const namespace = `history-${randomBytes(4).toString('hex')}`;
  const world = { ...place, namespace, apiKeys: [] };
  const { cluster } = world;
  await cluster.request('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  if (world.isStrict) await makeStrict(accessOf(cluster), namespace);
  const create = (resource: string, name: string, body: object) =>
    cluster.request('POST', `/api/v1/namespaces/${namespace}/${resource}`, {
      metadata: { name },
      ...body,
    });
  for (const [name, port] of Object.entries({ redis: 6379, nats: 4222 })) {
    await create('services', name, { spec: { ports: [{ port }] } });
    await create('secrets', `${name}-credentials`, {
      stringData: { url: `${name}://user:${password}@${name}:${port}` },
    });
  }
  await create('secrets', 'api-credentials', { stringData: { token: ownApiKey } });
  await create('secrets', 'registry-login', {
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': '{"auths":{}}' },
  });
  // The neighbour has a Secret like those that the program makes, and deletes when they are unused.
  const labels = {
    'app.kubernetes.io/managed-by': 'create-xerv-deploy',
    'app.kubernetes.io/instance': neighbour,
  };
  const key = `${neighbour}-api-key`;
  await create('secrets', key, { metadata: { name: key, labels } });
  const installed = await runTool(world, 'helm', [
    'install',
    neighbour,
    chart,
    '--set=dispatch.backend=raft',
  ]);
  if (installed.code !== 0) throw new Error(installed.stderr);
  return world;
}

/** Runs helm or kubectl as another person. */
export function runTool(
  { cluster, helm, namespace }: World,
  tool: 'helm' | 'kubectl',
  args: readonly string[],
): Promise<CommandResult> {
  const env = { KUBECONFIG: cluster.kubeconfig };
  return runCommand(cluster.tools[tool === 'helm' ? helm : tool], ['-n', namespace, ...args], {
    env,
  });
}
