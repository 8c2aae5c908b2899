import { type CommandName, commandNames } from '../shell/typed-command.ts';

/** The headings under which the help and the docs list the commands. */
const taskTitles = {
  change: 'Install and change',
  prepare: 'Check before a change',
  inspect: 'Inspect a release',
  use: 'Use the API',
  print: 'Print files',
} as const;

/** A command, for parsing, help and the docs. */
export interface CommandDescription {
  readonly name: string;
  readonly task: keyof typeof taskTitles;
  /** One line of help. */
  readonly summary: string;
  /** The positional argument, as usage shows it. */
  readonly operand?: string;
  /** Its groups of flags. */
  readonly groups: readonly FlagGroup[];
  readonly examples: readonly string[];
}

export type FlagGroup =
  | 'target'
  | 'values'
  | 'file'
  | 'chart'
  | 'questions'
  | 'consent'
  | 'rollout'
  | 'jobs'
  | 'hooks'
  | 'failure'
  | 'helm-upgrade'
  | 'new-api-key'
  | 'revisions'
  | 'ignore-not-found'
  | 'uninstall'
  | 'output-format'
  | 'render'
  | 'checks'
  | 'skip-check'
  | 'facts-and-fixes'
  | 'check-output'
  | 'reuse-values'
  | 'plan-output'
  | 'saved-plan'
  | 'probe'
  | 'all-namespaces'
  | 'logs'
  | 'get-output'
  | 'description'
  | 'wizard'
  | 'screen';

/** What `show` prints. */
export const chartParts = {
  values: 'the default values, with their comments',
  schema: 'their JSON schema, for your editor',
} as const;

export const commandTable: Readonly<Record<CommandName, CommandDescription>> = {
  install: {
    name: 'install',
    task: 'change',
    summary: 'install XERV, or bring a release to exactly the given values',
    groups: [
      'target',
      'values',
      'questions',
      'checks',
      'saved-plan',
      'description',
      'consent',
      'rollout',
      'jobs',
      'hooks',
      'failure',
      'revisions',
      'output-format',
      'wizard',
      'screen',
    ],
    examples: [
      'create-xerv-deploy install --preset production-raft',
      'create-xerv-deploy install -f xerv-values.yaml --context staging',
      'XERV_DEPLOY_REDIS_URL=redis://:secret@redis:6379 create-xerv-deploy install --backend redis',
    ],
  },
  upgrade: {
    name: 'upgrade',
    task: 'change',
    summary: 'change a release: its live values, plus the ones you pass',
    groups: [
      'target',
      'helm-upgrade',
      'values',
      'questions',
      'new-api-key',
      'checks',
      'description',
      'consent',
      'rollout',
      'jobs',
      'hooks',
      'failure',
      'revisions',
      'output-format',
      'screen',
    ],
    examples: [
      'create-xerv-deploy upgrade --replicas 7',
      'create-xerv-deploy upgrade --install shop xerv/xerv -n shop -f values.yaml',
      'create-xerv-deploy upgrade --xerv-version 0.1.1 --rollback-on-failure',
    ],
  },
  rollback: {
    name: 'rollback',
    task: 'change',
    summary: 'return to the previous revision that ran, or to a given one',
    operand: '[REVISION]',
    groups: [
      'target',
      'file',
      'checks',
      'description',
      'consent',
      'rollout',
      'jobs',
      'hooks',
      'revisions',
      'output-format',
      'screen',
    ],
    examples: [
      'create-xerv-deploy rollback',
      'create-xerv-deploy rollback 3 --dry-run',
      'create-xerv-deploy rollback 3 -o json',
    ],
  },
  restart: {
    name: 'restart',
    task: 'change',
    summary: 'replace the pods, so they read changed Secrets and ConfigMaps',
    groups: ['target', 'skip-check', 'consent', 'rollout', 'output-format', 'screen'],
    examples: ['create-xerv-deploy restart', 'create-xerv-deploy restart -o json'],
  },
  uninstall: {
    name: 'uninstall',
    task: 'change',
    summary: 'remove the release; lists its data and asks what to do with it',
    groups: [
      'target',
      'consent',
      'uninstall',
      'ignore-not-found',
      'rollout',
      'hooks',
      'output-format',
      'wizard',
      'screen',
    ],
    examples: [
      'create-xerv-deploy uninstall',
      'create-xerv-deploy uninstall --keep-data',
      'create-xerv-deploy uninstall --delete-data',
    ],
  },
  'hand-over': {
    name: 'hand-over',
    task: 'change',
    summary: 'make helm let go of a release that Flux or Argo CD has applied; stops no pod',
    groups: ['target', 'consent', 'output-format', 'screen'],
    examples: [
      'create-xerv-deploy hand-over -n prod --dry-run',
      'create-xerv-deploy hand-over -n prod -o json',
    ],
  },
  'update-files': {
    name: 'update-files',
    task: 'change',
    summary: 'write hotfixes into your values files; changes no cluster',
    groups: ['target', 'consent', 'output-format', 'screen'],
    examples: [
      'create-xerv-deploy update-files',
      'create-xerv-deploy update-files --dry-run -o json',
    ],
  },
  check: {
    name: 'check',
    task: 'prepare',
    summary: 'report what will not work on this cluster, and how to fix it',
    groups: [
      'target',
      'values',
      'reuse-values',
      'questions',
      'facts-and-fixes',
      'checks',
      'check-output',
      'screen',
    ],
    examples: [
      'create-xerv-deploy check --preset production-raft --preset istio',
      'create-xerv-deploy check -f xerv-values.yaml -o junit > checks.xml',
      'create-xerv-deploy check -f xerv-values.yaml --fix',
    ],
  },
  plan: {
    name: 'plan',
    task: 'prepare',
    summary: 'show what would be created, changed, restarted and removed',
    groups: [
      'target',
      'values',
      'reuse-values',
      'questions',
      'new-api-key',
      'checks',
      'jobs',
      'hooks',
      'plan-output',
      'output-format',
      'screen',
    ],
    examples: [
      'create-xerv-deploy plan -f xerv-values.yaml',
      'create-xerv-deploy plan --reuse-values --replicas 7',
      'create-xerv-deploy plan -f xerv-values.yaml --detailed-exitcode -o json',
      'create-xerv-deploy plan -f xerv-values.yaml --out xerv-private/plan.json',
      'create-xerv-deploy install --plan xerv-private/plan.json',
    ],
  },
  explain: {
    name: 'explain',
    task: 'prepare',
    summary: 'explain what a check reads, why it matters and how to fix it',
    operand: '[ID]',
    groups: ['output-format', 'screen'],
    examples: ['create-xerv-deploy explain', 'create-xerv-deploy explain XV-301'],
  },
  status: {
    name: 'status',
    task: 'inspect',
    summary: 'show the release, its pods and volumes, and what is wrong',
    groups: ['probe', 'target', 'output-format', 'screen'],
    examples: ['create-xerv-deploy status -n xerv', 'create-xerv-deploy status -o json'],
  },
  list: {
    name: 'list',
    task: 'inspect',
    summary: 'list the releases and kept data in all namespaces you may see',
    groups: ['all-namespaces', 'target', 'output-format', 'screen'],
    examples: ['create-xerv-deploy list', 'create-xerv-deploy list -n shop -o json'],
  },
  history: {
    name: 'history',
    task: 'inspect',
    summary: 'list the revisions, whether they ran, and what they changed',
    groups: ['target', 'output-format', 'screen'],
    examples: ['create-xerv-deploy history', 'create-xerv-deploy history -n shop -o json'],
  },
  get: {
    name: 'get',
    task: 'inspect',
    summary: "print the release's values, manifest or pipeline",
    operand: 'values|manifest|pipeline',
    groups: ['get-output', 'target', 'screen'],
    examples: [
      'create-xerv-deploy get values --all -o json',
      'create-xerv-deploy get manifest --revision 3',
      'create-xerv-deploy get pipeline > pipeline.yaml',
    ],
  },
  'api-key': {
    name: 'api-key',
    task: 'use',
    summary: 'print the key that callers of the API need, and nothing else',
    groups: ['target', 'output-format', 'screen'],
    examples: ['create-xerv-deploy api-key', 'create-xerv-deploy api-key -n shop -o json'],
  },
  logs: {
    name: 'logs',
    task: 'inspect',
    summary: 'print the logs of all pods, each line with its pod',
    groups: ['logs', 'target', 'screen'],
    examples: [
      'create-xerv-deploy logs --follow --tail 20',
      'create-xerv-deploy logs --since 1h | grep ERROR',
      'create-xerv-deploy logs --previous',
    ],
  },
  'port-forward': {
    name: 'port-forward',
    task: 'use',
    summary: 'open the API on a local port (default: 8080, or a free one)',
    operand: '[PORT]',
    groups: ['target', 'screen'],
    examples: ['create-xerv-deploy port-forward', 'create-xerv-deploy port-forward 9000 -n shop'],
  },
  render: {
    name: 'render',
    task: 'print',
    summary: 'print the values and the manifests, for GitOps; needs no cluster',
    groups: ['values', 'questions', 'render', 'hooks', 'screen'],
    examples: ['create-xerv-deploy render --preset production-raft > xerv.yaml'],
  },
  show: {
    name: 'show',
    task: 'print',
    summary: "print the chart's default values, or their schema",
    operand: 'values|schema',
    groups: ['chart', 'screen'],
    examples: [
      'create-xerv-deploy show values > defaults.yaml',
      'create-xerv-deploy show schema > values.schema.json',
    ],
  },
  presets: {
    name: 'presets',
    task: 'print',
    summary: 'list the presets, or print one with its comments',
    operand: '[NAME]',
    groups: ['output-format', 'screen'],
    examples: ['create-xerv-deploy presets', 'create-xerv-deploy presets production-raft'],
  },
  dockerfile: {
    name: 'dockerfile',
    task: 'print',
    summary: 'print a Dockerfile that builds an image of XERV from crates.io',
    groups: ['screen'],
    examples: [
      'create-xerv-deploy dockerfile | docker build -t example.com/xerv:0.1.0 -',
      'create-xerv-deploy dockerfile > Dockerfile',
    ],
  },
  completion: {
    name: 'completion',
    task: 'print',
    summary: 'print a shell script that completes commands, flags and values',
    operand: 'SHELL',
    groups: ['screen'],
    examples: [
      'eval "$(create-xerv-deploy completion bash)"',
      'create-xerv-deploy completion zsh > ~/.zfunc/_create-xerv-deploy',
      'create-xerv-deploy completion fish > ~/.config/fish/completions/create-xerv-deploy.fish',
      'create-xerv-deploy completion powershell | Out-String | Invoke-Expression',
    ],
  },
};

export const commandsByTask = Object.entries(taskTitles).map(([task, title]) => ({
  title,
  commands: Object.values(commandTable).filter((command) => command.task === task),
}));

/** The examples in the program's own help: a first install, then how to review and apply an edit. */
export const programExamples: readonly string[] = [
  'create-xerv-deploy install --preset production-raft',
  'create-xerv-deploy plan -f xerv-values.yaml',
  'create-xerv-deploy install -f xerv-values.yaml',
];

/** What `get` prints. */
export const releaseParts = {
  values: 'the values that you gave, with passwords masked',
  manifest: 'the objects, with passwords masked',
  pipeline: "the release's own pipeline, unchanged",
} as const;

/** Whether a command can change the cluster. */
export function changesCluster(command: CommandName): boolean {
  return commandTable[command].groups.includes('consent');
}

export const defaultCommand = 'install';

/** What helm calls our commands. Help and completion show only our names. */
export const commandAliases: ReadonlyMap<string, CommandName> = new Map([
  ['delete', 'uninstall'],
  ['del', 'uninstall'],
  ['un', 'uninstall'],
  ['diff', 'plan'],
  ['hist', 'history'],
  ['inspect', 'show'],
  ['ls', 'list'],
  ['template', 'render'],
]);

/** The command that a word names, if any. */
export function parseCommandName(word = ''): CommandName | undefined {
  return commandNames.find((name) => name === word) ?? commandAliases.get(word);
}

/** The first word that names a command: a later one may be a value, as in `-n logs`. */
export function findCommand(words: readonly string[]): CommandName | undefined {
  return words.map((word) => parseCommandName(word)).find((command) => command !== undefined);
}
