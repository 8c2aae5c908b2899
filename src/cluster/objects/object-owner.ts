import { type Command, chain, cmd } from '../../shell/command.ts';
import type { Workload } from './objects.ts';

/** A tool that manages the release from its own source and reverts changes made here. */
export interface Owner {
  /** Such as `Flux (HelmRelease flows/xerv)`. */
  readonly name: string;
  /** Such as `Flux`, if it keeps objects as a Git repository has them. */
  readonly gitTool?: string;
  /** The kind of the tool's own object, if the labels or annotations name it. */
  readonly kind?: 'HelmRelease' | 'Kustomization' | 'Application';
  /** Set if only a field manager names the tool. That stays when the tool lets go of an object. */
  readonly mayHaveGone?: true;
  /** Where Flux's own object is. */
  readonly fluxObject?: { readonly namespace: string; readonly path: string };
  /** Whether that object is suspended; undefined if that is unknown. */
  readonly isSuspended?: boolean;
  /** The command that pauses the tool, if it has one. */
  readonly pause?: Command;
  /** The command that makes the tool apply its objects now. */
  readonly sync?: Command;
  /** The commands that remove the tool's own object, and keep what it manages. */
  readonly release?: Command;
}

type Marks = Pick<Workload['metadata'], 'labels' | 'annotations' | 'ownerReferences'> &
  Partial<Pick<Workload['metadata'], 'managedFields'>>;

/** Recognizes each tool by the marks that it puts on objects, most specific first. */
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
      kind: 'Application',
      pause: cmd`argocd app set ${name} --sync-policy none`,
      sync: cmd`argocd app sync ${name}`,
      release: cmd`argocd app delete ${name} --cascade=false`,
    };
  },
  ({ ownerReferences }) => {
    const [owner] = ownerReferences;
    return owner && { name: `${owner.kind} ${owner.name}` };
  },
];

/** The names of the tools' field managers. Some tools leave nothing else. */
const byManager: readonly (readonly [RegExp, Owner])[] = [
  [/^argocd/, { name: 'Argo CD', gitTool: 'Argo CD' }],
  [/^(?:helm|kustomize)-controller$/, { name: 'Flux', gitTool: 'Flux' }],
  [/^terraform/i, { name: 'Terraform' }],
  [/^pulumi/, { name: 'Pulumi' }],
  [/^fleet/, { name: 'Rancher Fleet', gitTool: 'Rancher Fleet' }],
];

const fluxVersions = { helm: 'v2', kustomize: 'v1' } as const;

function fluxOwner(
  labels: Marks['labels'],
  controller: keyof typeof fluxVersions,
  kind: 'HelmRelease' | 'Kustomization',
): Owner | undefined {
  const name = labels[`${controller}.toolkit.fluxcd.io/name`];
  const namespace = labels[`${controller}.toolkit.fluxcd.io/namespace`];
  if (!name || !namespace) return undefined;
  const object = [kind.toLowerCase(), name, '-n', namespace];
  const group = `/apis/${controller}.toolkit.fluxcd.io/${fluxVersions[controller]}`;
  const place = ['namespaces', namespace, `${kind.toLowerCase()}s`, name].map(encodeURIComponent);
  return {
    name: `Flux (${kind} ${namespace}/${name})`,
    gitTool: 'Flux',
    kind,
    fluxObject: { namespace, path: `${group}/${place.join('/')}` },
    pause: cmd`flux suspend ${object}`,
    sync: cmd`flux reconcile ${object}`,
    // Flux leaves the objects of a suspended resource in the cluster when that resource is deleted.
    // A Kustomization often keeps the whole cluster.
    ...(controller === 'helm' && {
      release: chain(cmd`flux suspend ${object}`, '&&', cmd`flux delete ${object}`),
    }),
  };
}

/** The tool that the labels, annotations or owner references of an object name. */
export function markedOwnerOf(marks: Marks): Owner | undefined {
  for (const read of tools) {
    const owner = read(marks);
    if (owner) return owner;
  }
  return undefined;
}

/** The tool that writes as this field manager. */
export const toolOfManager = (manager: string): Owner | undefined =>
  byManager.find(([pattern]) => pattern.test(manager))?.[1];

/** The tool that manages these objects; undefined for helm and people. */
export function ownerOf(...objects: readonly Marks[]): Owner | undefined {
  const managers = objects.flatMap(({ managedFields = [] }) => managedFields);
  const [, writer] =
    byManager.find(([name]) => managers.some(({ manager = '' }) => name.test(manager))) ?? [];
  return objects.map(markedOwnerOf).find(Boolean) ?? (writer && { ...writer, mayHaveGone: true });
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
