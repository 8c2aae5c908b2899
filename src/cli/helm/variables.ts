import type { Problem } from '../../base/errors.ts';
import type { CommandName } from '../../shell/typed-command.ts';
import { commandTable } from '../command-table.ts';
import { defaultNamespace } from '../flag-table/target.ts';
import type { Operands } from './operands.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** What helm's variables mean for one invocation. */
export interface HelmVariables {
  /** The flags that they stand for. */
  readonly followed: ReadonlyMap<string, string[]>;
  /** HELM_NAMESPACE, if it names another namespace than the default, and no flag names one. */
  readonly undecided?: string | undefined;
  /** HELM_KUBEAPISERVER, if the kubeconfig must lead to the same server. */
  readonly server?: string | undefined;
  readonly notices: readonly string[];
  readonly problems: readonly Problem[];
}

/** Variables that choose helm's target, keyed by our flag. A line with NAME and CHART follows them all. */
const variables = {
  namespace: 'HELM_NAMESPACE',
  context: 'HELM_KUBECONTEXT',
  as: 'HELM_KUBEASUSER',
  'as-group': 'HELM_KUBEASGROUPS',
} as const;

/** kubectl cannot follow these, and it must reach the same cluster as helm. */
const connection = [
  'HELM_KUBEAPISERVER',
  'HELM_KUBETOKEN',
  'HELM_KUBECAFILE',
  'HELM_KUBETLS_SERVER_NAME',
  'HELM_KUBEINSECURE_SKIP_TLS_VERIFY',
];

/** @param given the flags of the invocation, which win over helm's variables */
export function readHelmVariables(
  command: CommandName,
  { chart, release }: Operands,
  given: ReadonlyMap<string, unknown>,
  environment: Environment,
): HelmVariables {
  const connects = commandTable[command].groups.includes('target') && !given.has('facts');
  const textOf = (variable: string) => environment[variable]?.trim() ?? '';
  const set = new Map(
    Object.entries(variables).flatMap(([flag, variable]) => {
      const applies = connects || (command === 'render' && flag === 'namespace');
      const text = applies && !given.has(flag) ? textOf(variable) : '';
      return text ? [[flag, flag === 'as-group' ? text.split(',') : [text]] as const] : [];
    }),
  );

  const unused = connects ? connection.filter((name) => !/^(?:false)?$/.test(textOf(name))) : [];
  const notices = unused.map((name) => `Warning: ${name} is not used: only the kubeconfig counts.`);
  const isNamed = given.has('context') || given.has('kubeconfig');
  const server = !isNamed && unused.includes('HELM_KUBEAPISERVER') && textOf('HELM_KUBEAPISERVER');
  if (chart) return { followed: new Map(set), notices, problems: server ? [otherServer] : [] };

  // `resolveAccess` judges HELM_KUBECONTEXT, since that needs the kubeconfig.
  for (const flag of ['as', 'as-group'] as const) {
    const flags = set.get(flag)?.map((value) => `--${flag} ${value}`);
    if (flags) notices.push(notUsed(variables[flag], flags.join(' ')));
  }

  const [namespace] = set.get('namespace') ?? [];
  const isOther = namespace !== undefined && namespace !== defaultNamespace;
  if (namespace && command === 'list' && !given.has('all-namespaces'))
    notices.push(notUsed(variables.namespace, `-n ${namespace}`, 'this lists all namespaces'));
  if (isOther && command !== 'list' && !given.has('plan'))
    notices.push(
      `Warning: HELM_NAMESPACE does not change the default namespace, ${defaultNamespace}. To use it, add -n ${namespace}`,
    );
  const undecided = isOther && connects && command !== 'list' ? namespace : undefined;
  const isGuarded = server && release && (command === 'uninstall' || command === 'rollback');
  return { followed: new Map(), undecided, ...(isGuarded && { server }), notices, problems: [] };
}

/** Refuses a line that helm would send to another server than the kubeconfig's. */
export function findOtherServer(forHelm: string | undefined, server = ''): Problem[] {
  const [one, other] = [forHelm ?? server, server]
    .map((text) => (text.includes('://') ? text : `https://${text}`))
    .map((url) => (URL.canParse(url) ? new URL(url).href.replace(/\/$/, '') : url));
  return one === other ? [] : [otherServer];
}

function notUsed(variable: string, flags: string, why?: string): string {
  return `Warning: ${variable} is not used${why ? `: ${why}` : ''}. To use it, add ${flags}`;
}

export const otherServer: Problem = {
  message: 'HELM_KUBEAPISERVER may name another cluster than your kubeconfig.',
  why: 'helm would connect to that server, but this program connects only through a kubeconfig.',
  next: 'Name the cluster with --context NAME or --kubeconfig FILE.',
  where: 'HELM_KUBEAPISERVER',
};
