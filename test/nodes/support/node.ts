import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runOrThrow } from '../../../scripts/run.mjs';
import { eventually } from '../../support/cluster.ts';
import { pauseImage } from './image.ts';
import type { Namespaces } from './namespaces.ts';

interface NodeOptions {
  readonly kubelet: string;
  readonly kubeconfig: string;
  /** An archive for `ctr images import`. */
  readonly images: string;
}

/** The address of a node; the first one is also the DNS server's. */
export const addressOf = (index: number) => `10.0.0.${index}`;

const socketOf = (directory: string, index: number) => join(directory, `node-${index}.sock`);

/** The options with which `ctr` reaches the images of a node. */
export function ctrOptions(directory: string, index: number): string[] {
  return ['--address', socketOf(directory, index), '--namespace', 'k8s.io'];
}

/** Starts a node: containerd with runc, the usual network plugins, and a kubelet. */
export async function startNode(
  { run, directory, inNetwork, start }: Namespaces,
  index: number,
  { kubelet, kubeconfig, images }: NodeOptions,
): Promise<void> {
  const name = `node-${index}`;
  const socket = socketOf(directory, index);
  const address = addressOf(index);
  const [enter = '', ...target] = inNetwork;
  await runOrThrow(enter, [...target, 'ip', 'address', 'add', `${address}/32`, 'dev', 'lo']);
  start(`${name}-containerd`, 'containerd', [
    ...['--config', join(directory, 'containerd.toml'), '--address', socket],
    ...['--root', `/var/lib/${name}`, '--state', `/run/${name}`],
  ]);
  const ctr = ctrOptions(directory, index);
  await eventually(() => runOrThrow('ctr', [...ctr, 'version']), 60_000);
  await runOrThrow('ctr', [...ctr, 'images', 'import', images]);
  const settings = join(directory, `${name}.json`);
  await writeFile(settings, JSON.stringify(kubeletSettings(name)));
  start(name, kubelet, [
    ...['--config', settings, '--kubeconfig', kubeconfig],
    ...['--container-runtime-endpoint', `unix://${socket}`, '--cgroup-root', `/${run}/${name}`],
    ...['--root-dir', join(directory, name), '--cert-dir', join(directory, name)],
    ...['--hostname-override', name, '--node-ip', address, '--address', address],
    // Without the socket, cAdvisor's metrics name no pod and no container.
    ...['--containerd', socket],
    // Every minute, the kubelet removes all but the newest of a container's dead runs. A run that
    // has yet to start counts as dead, so a slow restart would lose the last exit code and log.
    '--minimum-container-ttl-duration=2m',
  ]);
}

/** Writes the settings that all nodes share. */
export async function writeNodeSettings(directory: string): Promise<void> {
  const containerd = `version = 2
# It would make a folder in /opt.
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pauseImage}"
  # Not every machine lets root lower a process's OOM score.
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "${directory}/network"
`;
  const network = {
    cniVersion: '0.4.0',
    name: 'pods',
    plugins: [
      {
        type: 'bridge',
        bridge: 'pods',
        isGateway: true,
        hairpinMode: true,
        ipam: {
          type: 'host-local',
          dataDir: '/run/pod-addresses',
          ranges: [[{ subnet: '10.244.0.0/16' }]],
          routes: [{ dst: '0.0.0.0/0' }],
        },
      },
    ],
  };
  await mkdir(join(directory, 'network'));
  await Promise.all([
    writeFile(join(directory, 'containerd.toml'), containerd),
    writeFile(join(directory, 'network/pods.conflist'), JSON.stringify(network)),
  ]);
}

function kubeletSettings(node: string): object {
  return {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    clusterDomain: 'cluster.local',
    clusterDNS: [addressOf(1)],
    resolvConf: '',
    cgroupDriver: 'cgroupfs',
    // runc makes the cgroups of the containers. These would have to exist before.
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    failSwapOn: false,
    healthzPort: 0,
    // A full disk must not evict the pods.
    evictionHard: { 'memory.available': '1Mi' },
    // The default would make a folder in /usr/libexec.
    volumePluginDir: '/run/volume-plugins',
    // In a shared folder, each kubelet would delete the logs of the others' pods.
    podLogsDir: `/var/log/${node}`,
  };
}
