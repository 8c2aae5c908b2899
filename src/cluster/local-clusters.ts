import { type Command, cmd } from '../shell/command.ts';

/** A cluster that a tool runs on the user's own machine. */
export interface LocalCluster {
  readonly start: Command;
  /** What the user starts, if `start` may not be enough. */
  readonly parts?: string;
  /** Set if stopping the cluster removes its context from the kubeconfig. */
  readonly losesContext?: true;
  /** Copies an image to the nodes. Without it, pods run in this machine's Docker engine, and see its images. */
  readonly load?: (image: string) => Command;
  /** Loads an image from a file. Set if `load` cannot take an image from podman. */
  readonly loadFile?: (file: string) => Command;
  /** What to do if the cluster does not run on the Docker engine, and so lacks its images. */
  readonly onContainerd?: string;
}

const pushInstead = 'push the image to a registry instead';

/**
 * The tools by the names that they give their contexts. A name that servers also have must stay out, such as
 * `default` of k3s, `microk8s` or `kubernetes-admin@kubernetes`: a local context's name counts as its cluster.
 */
const tools: readonly (readonly [context: RegExp, cluster: (name: string) => LocalCluster])[] = [
  [
    /^kind-(.+)$/,
    (name) => ({
      // kind has no command for this, but its nodes are ordinary containers.
      start: cmd`docker start ${name}-control-plane`,
      parts: 'Docker, and then each node’s container',
      load: (image) => cmd`kind load docker-image ${image} --name ${name}`,
      loadFile: (file) => cmd`kind load image-archive ${file} --name ${name}`,
    }),
  ],
  [
    /^k3d-(.+)$/,
    (name) => ({
      start: cmd`k3d cluster start ${name}`,
      parts: 'Docker, and then the cluster',
      load: (image) => cmd`k3d image import ${image} -c ${name}`,
    }),
  ],
  [
    /^(minikube)$/,
    (name) => ({
      start: cmd`minikube start -p ${name}`,
      losesContext: true,
      load: (image) => cmd`minikube image load ${image} -p ${name}`,
    }),
  ],
  // Docker Desktop's nodes get local images in each of its modes.
  [
    /^docker-desktop$/,
    () => ({ start: cmd`docker desktop start`, parts: 'Docker Desktop, with Kubernetes enabled' }),
  ],
  [
    /^rancher-desktop$/,
    () => ({
      start: cmd`rdctl start`,
      parts: 'Rancher Desktop, with Kubernetes enabled',
      onContainerd: 'build with “nerdctl --namespace k8s.io” in place of “docker”',
    }),
  ],
  [/^orbstack$/, () => ({ start: cmd`orb start k8s`, onContainerd: pushInstead })],
  [
    /^colima(?:-(.+))?$/,
    (name) => ({ start: cmd`colima start -p ${name || 'default'}`, onContainerd: pushInstead }),
  ],
];

export function localClusterOf(context: string): LocalCluster | undefined {
  for (const [pattern, cluster] of tools) {
    const match = pattern.exec(context);
    if (match) return cluster(match[1] ?? '');
  }
  return undefined;
}

export const isLocalContext = (context: string): boolean => localClusterOf(context) !== undefined;

export const adviseStart = ({ start, parts = 'it' }: LocalCluster): string =>
  `If this local cluster is stopped, start ${parts}:\n${start}`;
