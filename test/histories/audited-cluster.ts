import { closeSync, openSync, readFileSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cacheDirectory } from '../../scripts/cache.mjs';
import { createClient } from '../../scripts/control-plane/api.mjs';
import { ensureCrds } from '../../scripts/control-plane/collect-crds.mjs';
import { formatKubeconfig, readKubeconfig } from '../../scripts/control-plane/kubeconfig.mjs';
import { LAYOUT } from '../../scripts/control-plane/roles.mjs';
import { startControlPlane } from '../../scripts/control-plane/start.mjs';
import { ensureTools } from '../../scripts/tools.mjs';

/** A request that the API server accepted, and that was not a dry run. */
export interface Write {
  readonly verb: string;
  readonly resource: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly subresource?: string;
}

/** A new state of a pod or StatefulSet. */
export interface Change {
  /** Its resourceVersion, which orders all changes of one etcd. */
  readonly version: number;
  readonly name: string;
  /** Only for a StatefulSet; 0 once it is being deleted. */
  readonly replicas?: number;
  readonly isReady: boolean;
  readonly isStopping: boolean;
  /** Whether each container of a pod has succeeded, or has its image and lacks only its command. */
  readonly hasAnswered: boolean;
}

export type AuditedCluster = Awaited<ReturnType<typeof startAuditedCluster>>;

/** Starts a control plane with an audit log. */
export async function startAuditedCluster(programs: string) {
  const tools = await ensureTools();
  const directory = await mkdtemp(join(tmpdir(), 'xerv-histories-'));
  const plane = await startControlPlane({
    programs,
    // A canary needs these kinds, but no controller.
    crds: ['gateway-api', 'linkerd'],
    crdsDirectory: await ensureCrds({ cacheDirectory: cacheDirectory(), log: console.log }),
    directory,
    auditPolicy: join(import.meta.dirname, 'audit-policy.yaml'),
    // Histories that run side by side must not compete for room.
    nodes: { capacity: { cpu: '64', memory: '256Gi', pods: '250', 'ephemeral-storage': '1Ti' } },
  });
  const admin = await readKubeconfig(plane.kubeconfig);
  const client = createClient(admin);
  const log = followAuditLog(LAYOUT.log(directory, 'audit'));
  let users = 0;
  const changes = new Map<string, Change[]>();
  const watching = new AbortController();
  for (const path of ['/api/v1/pods', '/apis/apps/v1/statefulsets'])
    client.watch(
      path,
      (type, { metadata, spec, status }) => {
        const isStopping = type === 'DELETED' || Boolean(metadata.deletionTimestamp);
        const earlier = changes.get(metadata.namespace) ?? [];
        changes.set(metadata.namespace, earlier);
        earlier.push({
          version: Number(metadata.resourceVersion),
          name: metadata.name,
          ...(spec.template && { replicas: isStopping ? 0 : spec.replicas }),
          isReady: !isStopping && (status.conditions ?? []).some(saysReady),
          isStopping,
          hasAnswered: status.containerStatuses?.every(hasAnswered) ?? false,
        });
      },
      watching.signal,
    );

  async function request(method: string, path: string, body: object | string = '', headers = {}) {
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const send = () =>
      client.send(method, path, { body, contentType, timeout: 120_000, more: headers });
    // The server may close an idle connection just as it is used again.
    const answer = await send().catch((error) =>
      error.code === 'ECONNRESET' ? send() : Promise.reject(error),
    );
    if (answer.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(answer.body)}`);
    return answer.body;
  }

  /** A new administrator, whose writes can be told apart in the audit log. */
  async function addUser() {
    const user = `user-${++users}`;
    const accounts = '/api/v1/namespaces/default/serviceaccounts';
    await request('POST', accounts, { metadata: { name: user } });
    const { status } = await request('POST', `${accounts}/${user}/token`, {
      spec: { expirationSeconds: 86_400 },
    });
    const kubeconfig = plane.kubeconfigFor(user);
    const text = formatKubeconfig({ ...admin, cluster: 'test-cluster', user, token: status.token });
    await writeFile(kubeconfig, text, { mode: 0o600 });
    return { kubeconfig, writes: () => log.writesOf(`system:serviceaccount:default:${user}`) };
  }

  await request('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    metadata: { name: 'audited-users' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'Group', name: 'system:serviceaccounts:default' }],
  });
  await request('POST', '/apis/networking.k8s.io/v1/ingressclasses', {
    metadata: {
      name: 'nginx',
      annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' },
    },
    spec: { controller: 'k8s.io/ingress-nginx' },
  });
  return {
    tools,
    kubeconfig: plane.kubeconfig,
    request,
    addUser,
    /** Oldest first. */
    changesIn: (namespace: string) =>
      (changes.get(namespace) ?? []).toSorted((a, b) => a.version - b.version),
    async stop() {
      watching.abort();
      log.close();
      client.close();
      await plane.stop();
    },
  };
}

const saysReady = ({ type, status }: Record<string, string>): boolean =>
  type === 'Ready' && status === 'True';

const hasAnswered = ({ state }: { state: { terminated?: { reason: string } } }): boolean =>
  ['Completed', 'StartError'].includes(state.terminated?.reason ?? '');

function followAuditLog(path: string) {
  const file = openSync(path, 'r');
  const writes = new Map<string, readonly Write[]>();
  let rest = '';
  return {
    close: () => closeSync(file),
    writesOf(name: string): readonly Write[] {
      // With a descriptor, each read continues where the last one ended.
      const lines = (rest + readFileSync(file, 'utf8')).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        const { user, verb, objectRef, requestURI, requestObject, responseStatus } =
          JSON.parse(line);
        const options = requestObject?.deleteOptions ?? requestObject;
        if (responseStatus.code >= 300 || requestURI.includes('dryRun=') || options?.dryRun)
          continue;
        writes.set(user.username, [...(writes.get(user.username) ?? []), { verb, ...objectRef }]);
      }
      return writes.get(name) ?? [];
    },
  };
}
