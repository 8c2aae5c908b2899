import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { findFreePorts } from '../../../scripts/control-plane/processes.mjs';
import { type AddOnCluster, apply, applyCrds } from './add-on-cluster.ts';
import { startRedis } from './redis.ts';

const namespace = 'argocd';

/** Argo CD's application controller and repository server, with their Redis. */
export async function startArgoCd(cluster: AddOnCluster): Promise<void> {
  const { binary, files } = await cluster.program('argocd');
  await applyCrds(cluster, join(files, 'manifests/crds'));
  await apply(cluster, settings());
  const redis = `--redis=127.0.0.1:${(await startRedis(cluster)).port}`;

  const folder = join(cluster.directory, 'argo-cd');
  await mkdir(folder);
  const start = (name: string, args: readonly string[]) =>
    cluster.start({
      name,
      file: binary,
      args: [redis, ...args],
      env: {
        ARGOCD_BINARY_NAME: name,
        // The destination https://kubernetes.default.svc then means this kubeconfig.
        ARGOCD_FAKE_IN_CLUSTER: 'true',
        KUBECONFIG: cluster.kubeconfigs.admin,
        PATH: `${dirname(cluster.tools.helm3)}:${process.env.PATH}`,
        TMPDIR: folder,
        ARGOCD_GPG_ENABLED: 'false',
        ARGOCD_GNUPGHOME: folder,
        ARGOCD_PLUGINSOCKFILEPATH: folder,
        ARGOCD_TLS_DATA_PATH: folder,
        ARGOCD_SSH_DATA_PATH: folder,
        ARGOCD_ASK_PASS_SOCK: join(folder, 'ask-pass.sock'),
      },
    });
  const [port = 0, serverMetrics = 0, controllerMetrics = 0] = await findFreePorts(3);
  const server = start('argocd-repo-server', [
    ...['--address=127.0.0.1', `--port=${port}`, '--disable-tls'],
    ...['--metrics-address=127.0.0.1', `--metrics-port=${serverMetrics}`],
  ]);
  await server.until('health', () => isHealthy(serverMetrics));
  const controller = start('argocd-application-controller', [
    ...[`--namespace=${namespace}`, `--repo-server=127.0.0.1:${port}`, '--repo-server-plaintext'],
    // It has no flag for the address of its metrics, and serves them on every interface.
    `--metrics-port=${controllerMetrics}`,
  ]);
  await controller.until('health', () => isHealthy(controllerMetrics));
}

async function isHealthy(port: number): Promise<true | undefined> {
  const { ok } = await fetch(`http://127.0.0.1:${port}/healthz`);
  return ok || undefined;
}

/** What Argo CD's installation and its API server would create. */
function settings(): object[] {
  const labels = { 'app.kubernetes.io/part-of': 'argocd' };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'argocd-cm', namespace, labels } },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'argocd-secret', namespace, labels },
      stringData: { 'server.secretkey': randomBytes(24).toString('hex') },
    },
    {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'AppProject',
      metadata: { name: 'default', namespace },
      spec: {
        sourceRepos: ['*'],
        destinations: [{ server: 'https://kubernetes.default.svc', namespace: '*' }],
      },
    },
  ];
}
