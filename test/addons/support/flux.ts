import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { findFreePorts } from '../../../scripts/control-plane/processes.mjs';
import { fluxNamespace } from '../../support/gitops.ts';
import { type AddOnCluster, apply, applyCrds } from './add-on-cluster.ts';

/** Flux's controllers for sources, Kustomizations and HelmReleases. */
export async function startFlux(cluster: AddOnCluster): Promise<void> {
  const [port = 0] = await findFreePorts(1);
  const storage = join(cluster.directory, 'flux-artifacts');
  await mkdir(storage);
  const controllers = [
    {
      name: 'source-controller',
      args: [
        `--storage-path=${storage}`,
        `--storage-addr=127.0.0.1:${port}`,
        `--storage-adv-addr=127.0.0.1:${port}`,
      ],
    },
    { name: 'kustomize-controller', args: [] },
    { name: 'helm-controller', args: [] },
  ] as const;
  const metadata = { name: fluxNamespace };
  await apply(cluster, [{ apiVersion: 'v1', kind: 'Namespace', metadata }]);

  const started = [];
  // In sequence, because the other two watch the CRDs of the first.
  for (const { name, args } of controllers) {
    const { binary, files } = await cluster.program(name);
    await applyCrds(cluster, join(files, 'config/crd/bases'));
    const controller = cluster.start({
      name,
      file: binary,
      args: [...args, '--metrics-addr=0', '--health-addr=0', '--enable-leader-election=false'],
      env: {
        KUBECONFIG: cluster.kubeconfigs.admin,
        RUNTIME_NAMESPACE: fluxNamespace,
        TMPDIR: cluster.directory,
      },
    });
    started.push(controller);
  }
  for (const { until, log } of started)
    await until('workers', async () => (await log()).includes('Starting workers') || undefined);
}
