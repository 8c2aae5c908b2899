import type { CommandName } from '../../shell/typed-command.ts';

/** A flag of helm or kubectl. Without `ours`, `warning` or `instead`, it needs no action here. */
export interface HelmFlag {
  /** Without the dashes; a single letter is the short form. */
  readonly names: readonly string[];
  readonly hasValue?: true;
  /** For a flag whose value is optional: the following words that are its value. */
  readonly takesWord?: RegExp;
  /** By default, all commands. */
  readonly commands?: readonly CommandName[];
  /** The values that this entry is for. It then also applies to a flag of ours. */
  readonly values?: RegExp;
  /** Our flag for the same thing. */
  readonly ours?: string;
  /** Turns its value into that of our flag. */
  readonly convert?: (value: string) => string | undefined;
  /** Why the command runs without following it. */
  readonly warning?: string;
  /** A flag of ours that does the same, so that no warning is needed beside it. */
  readonly coveredBy?: string;
  /** What to do, since the flag is refused. */
  readonly instead?: string;
}

const withChart = ['install', 'upgrade', 'plan', 'check', 'render'] as const;
const likeUpgrade = [...withChart, 'rollback', 'restart', 'uninstall'] as const;
const previews = ['plan', 'check', 'render'] as const;

/** The first entry that fits counts. `docs/helm.md` lists those that are not refused. */
export const helmFlags: readonly HelmFlag[] = [
  // Other names for our flags.
  { names: ['kube-context'], hasValue: true, ours: 'context' },
  { names: ['kube-as-user'], hasValue: true, ours: 'as' },
  { names: ['kube-as-group'], hasValue: true, ours: 'as-group' },
  { names: ['filename'], hasValue: true, ours: 'values' },
  { names: ['name', 'name-template'], hasValue: true, ours: 'release' },
  { names: ['version'], hasValue: true, ours: 'chart-version' },
  { names: ['atomic'], ours: 'rollback-on-failure' },
  { names: ['reset-then-reuse-values'], ours: 'reuse-values' },
  { names: ['a'], hasValue: true, commands: ['render'], ours: 'api-versions' },
  { names: ['force-conflicts'], ours: 'manual-changes', convert: () => 'overwrite' },
  { names: ['dry-run'], values: /^(?:client|server)$/, ours: 'dry-run', convert: () => 'true' },
  { names: ['dry-run'], values: /^none$/, ours: 'dry-run', convert: () => 'false' },
  { names: ['output'], values: /^table$/, ours: 'output', convert: () => 'text' },
  {
    names: ['color', 'colour'],
    hasValue: true,
    ours: 'no-color',
    convert: (mode) => String(mode === 'never'),
  },

  // The program always does this, or XERV's chart has nothing that the flag could change.
  { names: ['wait'], commands: likeUpgrade, values: /^(?:true|watcher|legacy|)$/i },
  {
    names: ['server-side'],
    commands: ['upgrade', 'rollback', 'plan'],
    takesWord: /^(?:true|false|auto)$/,
    values: /^(?:true|auto|)$/i,
  },
  { names: ['server-side'], commands: likeUpgrade, values: /^(?:true|auto|)$/i },
  { names: ['wait-for-jobs'], commands: ['check', 'render', 'restart', 'uninstall'] },
  { names: ['no-hooks'], commands: ['check', 'restart'] },
  {
    names: [
      ...['create-namespace', 'install', 'replace', 'devel', 'dependency-update', 'enable-dns'],
      ...['skip-crds', 'include-crds', 'skip-tests', 'hide-notes', 'render-subchart-notes'],
      'hide-secret',
    ],
    commands: withChart,
  },
  { names: ['repo'], hasValue: true, values: /^https:\/\/charts\.xerv\.io\/?$/ },
  { names: ['cascade'], hasValue: true, commands: ['uninstall'], values: /^(?:back|fore)ground$/ },
  { names: ['allow-unreleased', 'three-way-merge', 'suppress-secrets'], commands: ['plan'] },
  { names: ['show-resources', 'show-desc'], commands: ['status'] },
  { names: ['all', 'a'], commands: ['list'] },
  { names: ['prefix', 'all-pods'], commands: ['logs'] },

  // Flags of ours that stay in a line when it is run with a command that only reads.
  { names: ['yes'] },
  {
    names: ['dry-run'],
    commands: ['plan', 'render'],
    warning: 'this command never changes the cluster, and still writes a file that you name.',
  },
  { names: ['rollback-on-failure', 'cleanup-on-fail'], commands: previews },
  { names: ['timeout', 'history-max', 'description'], hasValue: true, commands: previews },
  { names: ['kubeconfig', 'context', 'as', 'as-group'], hasValue: true, commands: ['render'] },

  // The program is more careful than the flag asks for.
  {
    names: ['wait'],
    commands: likeUpgrade,
    values: /^(?:false|hookOnly)$/i,
    warning: 'every change is watched until its pods are ready. --timeout limits the wait.',
  },
  {
    names: ['server-side'],
    commands: likeUpgrade,
    values: /^false$/i,
    warning: 'helm chooses how to apply the objects.',
  },
  {
    names: ['skip-schema-validation', 'disable-openapi-validation'],
    commands: withChart,
    warning: 'values and objects are always validated.',
  },
  {
    names: ['cleanup-on-fail'],
    commands: ['install', 'upgrade', 'rollback'],
    coveredBy: 'rollback-on-failure',
    warning: 'the new objects of a failed change stay until you roll it back.',
  },
  {
    names: ['take-ownership'],
    commands: withChart,
    warning: 'the checks XV-902 and XV-906 say which existing objects can be taken over, and how.',
  },

  // Refused.
  { names: ['wait'], instead: 'Write --wait alone after a command that changes the release.' },
  {
    names: ['force', 'force-replace'],
    instead:
      'To overwrite changes made with kubectl: --manual-changes overwrite. To replace the pods, use the restart command.',
  },
  {
    names: ['generate-name', 'g'],
    instead: 'Choose a name for the release, and put it before the chart.',
  },
  {
    names: ['repo'],
    hasValue: true,
    instead: 'Add the repository with helm repo add, and name its chart with --chart REPO/xerv.',
  },
  ...[
    { names: ['verify', 'plain-http', 'pass-credentials', 'insecure-skip-tls-verify'] },
    {
      names: ['keyring', 'username', 'password', 'ca-file', 'cert-file', 'key-file'],
      hasValue: true as const,
    },
  ].map((flag) => ({
    ...flag,
    commands: withChart,
    instead: 'Download the chart with helm pull and this flag, then name the archive as the chart.',
  })),
  {
    names: ['post-renderer', 'post-renderer-args'],
    hasValue: true,
    instead: 'Pipe the output of render through that program, or add objects with extraObjects.',
  },
  {
    names: ['labels', 'l'],
    hasValue: true,
    commands: withChart,
    instead: "helm's record gets no labels. To label the objects: --set commonLabels.KEY=VALUE",
  },
  {
    names: ['show-only', 's', 'output-dir'],
    hasValue: true,
    commands: ['render'],
    instead: 'render prints one YAML stream. For single templates or files, use helm template.',
  },
  {
    names: ['validate', 'is-upgrade'],
    commands: ['render'],
    instead: 'render reads no cluster. To render for your cluster and release, use plan.',
  },
  {
    names: ['keep-history'],
    instead: "uninstall keeps volumes and values. Only helm's own uninstall keeps the revisions.",
  },
  {
    names: ['cascade'],
    hasValue: true,
    instead: "uninstall always removes the pods. Only helm's own uninstall can leave them running.",
  },
  {
    names: ['revision', 'max'],
    hasValue: true,
    commands: ['status', 'history'],
    instead: 'The history command lists all revisions. For scripts, add -o json.',
  },
  {
    names: ['short', 'q', 'no-headers', 'deployed', 'failed', 'pending', 'date', 'reverse'],
    commands: ['list'],
    instead: 'list shows each release with its state. To filter or sort them, use -o json.',
  },
  { names: ['all-namespaces'], instead: 'Name one with -n. The list command shows all releases.' },
  {
    names: [
      ...['burst-limit', 'qps', 'registry-config', 'repository-config', 'repository-cache'],
      'content-cache',
    ],
    hasValue: true,
    instead: "Set helm's variable for it, which helm env lists.",
  },
  {
    names: [
      ...['server', 's', 'token', 'user', 'cluster', 'certificate-authority'],
      ...['client-certificate', 'client-key', 'kube-apiserver', 'kube-token', 'kube-ca-file'],
      'kube-tls-server-name',
    ],
    hasValue: true,
    instead: 'Put it into a kubeconfig, and name that with --kubeconfig FILE.',
  },
  {
    names: ['insecure-skip-tls-verify', 'kube-insecure-skip-tls-verify'],
    instead: 'Put it into a kubeconfig, and name that with --kubeconfig FILE.',
  },
];

/** The entries for a command. */
export function helmFlagsOf(command: CommandName): readonly HelmFlag[] {
  return helmFlags.filter(({ commands }) => commands?.includes(command) ?? true);
}
