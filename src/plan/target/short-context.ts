import { looksLikeProduction } from '../../checks/shared/production.ts';

/** The names that EKS, eksctl, GKE, its Connect gateway and OpenShift generate, in this order. */
const generatedForms = [
  /^arn:aws[\w-]*:eks:(?<region>[\w-]+):(?<account>\d+):cluster\/(?<cluster>[\w-]+)$/,
  /^(?<user>\S+)@(?<cluster>[\w-]+)\.(?<region>[\w-]+)\.eksctl\.io$/,
  /^gke_(?<project>[^\s_]+)_(?<region>[a-z]+-[a-z]+\d+(?:-[a-z])?)_(?<cluster>[^\s_]+)$/,
  /^connectgateway_(?<project>[^\s_]+)_(?<region>[^\s_]+)_(?<cluster>[^\s_]+)$/,
  /^(?<project>[\w-]*)\/(?:api-)?(?<cluster>[\w-]+):\d+\/(?<user>\S+)$/,
];

const qualifiers = ['region', 'account', 'project', 'user'] as const;

type Parts = Readonly<Partial<Record<'cluster' | (typeof qualifiers)[number], string>>>;

/**
 * Returns the short name of each context of a kubeconfig, by its full name. No other context has that
 * name, short or full. A name that a person has chosen stays as it is.
 */
export function shortContextNames(names: readonly string[]): ReadonlyMap<string, string> {
  const all = names.map(split);
  const proposals = all.map((parts) => propose(parts, all));
  return new Map(
    names.map((name, index) => {
      const short = proposals[index] ?? name;
      const isTaken =
        names.includes(short) || proposals.indexOf(short) !== proposals.lastIndexOf(short);
      return [name, isTaken ? name : short];
    }),
  );
}

/**
 * Adds the region, and the account or project, to a context's short name if the kubeconfig knows only that
 * account or project. A namesake may then be in another kubeconfig.
 */
export function qualifiedContextName(name: string, names: readonly string[]): string | undefined {
  const own = split(name);
  const all = names.map(split);
  const isOneAccount = all.every(
    ({ account, project }) => account === own.account && project === own.project,
  );
  const isShortened = shortContextNames(names).get(name) !== name;
  return isOneAccount && isShortened
    ? propose(own, all, ['region', 'account', 'project'])
    : undefined;
}

function split(name: string): Parts {
  // vCluster's name ends with its host's context, which must not pass for the virtual cluster.
  const forms = name.startsWith('vcluster_') ? [] : generatedForms;
  return forms.map((form) => form.exec(name)?.groups).find(Boolean) ?? { cluster: name };
}

/** Adds to the cluster's name each part that rules out a namesake, or says production. */
function propose(own: Parts, all: readonly Parts[], wanted: readonly string[] = []): string {
  const words = [own.cluster];
  let namesakes = all.filter(({ cluster }) => cluster === own.cluster);
  for (const qualifier of qualifiers) {
    const part = own[qualifier];
    if (!part) continue;
    const remaining = namesakes.filter((other) => other[qualifier] === part);
    const tellsApart = remaining.length < namesakes.length;
    if (tellsApart || wanted.includes(qualifier) || looksLikeProduction([part])) words.push(part);
    namesakes = remaining;
  }
  return words.join('/');
}
