import { type Command, chain, cmd } from '../../shell/command.ts';
import type { Workload } from './objects.ts';

/** A tool that manages the release from its own source and reverts changes made here. */
export interface Owner {
  /** Such as `Flux (HelmRelease flows/xerv)`. */
  readonly name: string;
  /** Such as `Flux`, if it keeps objects as a Git repository has them. */
  readonly gitTool?: string;
  /** The command that pauses the tool, if it has one. */
  readonly pause?: Command;
  /** The command that makes the tool apply its objects now. */
  readonly sync?: Command;
  /** The commands that remove the tool's own object, and keep what it manages. */
  readonly release?: Command;
}

type Marks = Pick<Workload['metadata'], 'labels' | 'annotations' | 'ownerReferences'> &
  Partial<Pick<Workload['metadata'], 'managedFields'>>;

/** Recognizes each tool by its marks on the objects, most specific first. */
const tools: readonly ((marks: Marks) => Owner | undefined)[] = [
  ({ labels }) => fluxOwner(labels, 'helm', 'HelmRelease'),
  ({ labels }) => fluxOwner(labels, 'kustomize', 'Kustomization'),
  ({ labels, annotations }) => {
    const tracked = annotations['argocd.argoproj.io/tracking-id']?.split(':')[0];
    const application = tracked ?? labels['argocd.argoproj.io/instance'];
    if (!application) return undefined;
    // Argo CD writes an application outside its own namespace as NAMESPACE_NAME.
    const name = application.replace('_', '/');
    return {
      name: `Argo CD (Application ${name})`,
      gitTool: 'Argo CD',
      pause: cmd`argocd app set ${name} --sync-policy none`,
      sync: cmd`argocd app sync ${name}`,
      release: cmd`argocd app delete ${name} --cascade=false`,
    };
  },
  ({ managedFields }) => {
    const managers = (managedFields ?? []).map(({ manager }) => manager ?? '');
    return byManager.find(([pattern]) => managers.some((one) => pattern.test(one)))?.[1];
  },
  ({ ownerReferences }) => {
    const [owner] = ownerReferences;
    return owner && { name: `${owner.kind} ${owner.name}` };
  },
];

/** Tools that only leave a field manager name. */
const byManager: readonly (readonly [RegExp, Owner])[] = [
  [/^argocd/, { name: 'Argo CD', gitTool: 'Argo CD' }],
  [/^(?:helm|kustomize)-controller$/, { name: 'Flux', gitTool: 'Flux' }],
  [/^terraform/i, { name: 'Terraform' }],
  [/^pulumi/, { name: 'Pulumi' }],
  [/^fleet/, { name: 'Rancher Fleet', gitTool: 'Rancher Fleet' }],
];

function fluxOwner(
  labels: Marks['labels'],
  controller: 'helm' | 'kustomize',
  kind: string,
): Owner | undefined {
  const name = labels[`${controller}.toolkit.fluxcd.io/name`];
  const namespace = labels[`${controller}.toolkit.fluxcd.io/namespace`];
  if (!name || !namespace) return undefined;
  const object = [kind.toLowerCase(), name, '-n', namespace];
  return {
    name: `Flux (${kind} ${namespace}/${name})`,
    gitTool: 'Flux',
    pause: cmd`flux suspend ${object}`,
    sync: cmd`flux reconcile ${object}`,
    // Flux leaves the objects of a suspended resource in the cluster when that resource is deleted.
    // A Kustomization often keeps the whole cluster.
    ...(controller === 'helm' && {
      release: chain(cmd`flux suspend ${object}`, '&&', cmd`flux delete ${object}`),
    }),
  };
}

/** The tool that manages an object, according to its metadata; undefined for helm and people. */
export function ownerOf(marks: Marks): Owner | undefined {
  for (const read of tools) {
    const owner = read(marks);
    if (owner) return owner;
  }
  return undefined;
}

/** Where people change what a tool manages. */
export const whereToEdit = ({ gitTool }: Owner): string =>
  gitTool ? 'in its Git repository' : 'there';

/**
 * The tool that keeps an object as its Git repository has it. It would restore the object, so nobody
 * should be told to change or delete that with kubectl.
 */
export function gitOwnerOf(marks: Marks): string | undefined {
  const owner = ownerOf(marks);
  return owner?.gitTool && owner.name;
}
