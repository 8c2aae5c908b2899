import { type Command, cmd } from '../shell/command.ts';

/** A cluster that a tool runs on the user's own machine. */
export interface LocalCluster {
  /** Copies an image to the nodes. Without it, pods run in this machine's Docker engine, and see its images. */
  readonly load?: (image: string) => Command;
}

/**
 * The tools by the names that they give their contexts. A name that servers also have must stay out, such as
 * `default` of k3s, `microk8s` or `kubernetes-admin@kubernetes`: a local context's name counts as its cluster.
 */
const tools: readonly (readonly [context: RegExp, cluster: (name: string) => LocalCluster])[] = [
  [
    /^kind-(.+)$/,
    (name) => ({ load: (image) => cmd`kind load docker-image ${image} --name ${name}` }),
  ],
  [/^k3d-(.+)$/, (name) => ({ load: (image) => cmd`k3d image import ${image} -c ${name}` })],
  [/^(minikube)$/, (name) => ({ load: (image) => cmd`minikube image load ${image} -p ${name}` })],
  [/^(?:orbstack|colima(?:-.+)?|rancher-desktop|docker-desktop)$/, () => ({})],
];

export function localClusterOf(context: string): LocalCluster | undefined {
  for (const [pattern, cluster] of tools) {
    const match = pattern.exec(context);
    if (match) return cluster(match[1] ?? '');
  }
  return undefined;
}

export const isLocalContext = (context: string): boolean => localClusterOf(context) !== undefined;
