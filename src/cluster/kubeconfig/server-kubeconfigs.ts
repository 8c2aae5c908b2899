import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { cmd } from '../../shell/command.ts';

/** Where a distribution leaves the kubeconfig of its server. */
export const serverKubeconfigs = [
  '/etc/rancher/k3s/k3s.yaml',
  '/etc/rancher/rke2/rke2.yaml',
  '/var/snap/microk8s/current/credentials/client.config',
  '/etc/kubernetes/admin.conf',
];

/** Advises on a kubeconfig that the user may not read. A server's own file should stay closed to others. */
export function adviseOnDenied(path: string): string {
  if (!serverKubeconfigs.includes(path))
    return 'Let your user read it, or name another with --kubeconfig or KUBECONFIG.';
  const copy = join(homedir(), `kubeconfig-${basename(path)}`);
  return [
    'Make a copy of the cluster’s kubeconfig that only you can read:',
    cmd`sudo install -m 600 -o ${process.getuid?.()} ${path} ${copy}`,
    `Then use the copy: --kubeconfig ${copy}`,
  ].join('\n');
}
