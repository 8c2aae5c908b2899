import { helmAccessArguments } from '../process/access-arguments.ts';
import type {
  ChartSource,
  ClusterAccess,
  RollbackOptions,
  TemplateOptions,
  UninstallOptions,
  UpgradeInstallOptions,
} from '../types.ts';
import { defaultHelmSeconds, type HookOptions, hookSeconds } from './hooks.ts';
import type { DryRunOptions } from './types.ts';

/**
 * Builds helm's arguments. Values go through standard input, because every user of the machine can
 * read an argument list. Names follow `--`, so helm never takes one for a flag.
 */
export function templateArguments(options: Omit<TemplateOptions, 'values'>): string[] {
  return [
    'template',
    ...(options.withHooks ? [] : ['--no-hooks']),
    `--namespace=${options.namespace}`,
    '--values=-',
    ...(options.kubeVersion ? [`--kube-version=${options.kubeVersion}`] : []),
    ...(options.apiVersions ?? []).map((version) => `--api-versions=${version}`),
    ...(options.isUpgrade ? ['--is-upgrade'] : []),
    ...chartArguments(options.chart),
    '--',
    options.release,
    options.chart.reference,
  ];
}

/**
 * No `--wait`: we watch the pods ourselves and explain failures. No `--create-namespace`: it fails
 * for users who may only change an existing namespace.
 */
export function upgradeArguments(
  options: Omit<UpgradeInstallOptions, 'values'>,
  access: ClusterAccess,
  historyMax?: number,
): string[] {
  return [
    'upgrade',
    '--install',
    // Without this flag, helm reuses the old release's values if the new ones are empty.
    '--reset-values',
    ...helmAccessArguments(access),
    `--namespace=${options.namespace}`,
    '--values=-',
    ...(options.description ? [`--description=${options.description}`] : []),
    ...(options.forceConflicts ? ['--force-conflicts'] : []),
    ...historyArguments(historyMax),
    ...hookArguments(options),
    ...chartArguments(options.chart),
    '--',
    options.release,
    options.chart.reference,
  ];
}

export function dryRunArguments(options: DryRunOptions, access: ClusterAccess): string[] {
  const dryRun = options.onServer ? '--dry-run=server' : '--dry-run';
  return upgradeArguments(options, access).toSpliced(2, 0, dryRun, '--output=json');
}

export function rollbackArguments(
  options: RollbackOptions,
  access: ClusterAccess,
  historyMax?: number,
): string[] {
  return [
    'rollback',
    ...helmAccessArguments(access),
    `--namespace=${options.namespace}`,
    ...(options.forceConflicts ? ['--force-conflicts'] : []),
    ...historyArguments(historyMax),
    ...hookArguments(options),
    '--',
    options.release,
    String(options.revision),
  ];
}

export function uninstallArguments(options: UninstallOptions, access: ClusterAccess): string[] {
  return [
    'uninstall',
    ...helmAccessArguments(access),
    `--namespace=${options.namespace}`,
    ...hookArguments(options),
    '--',
    options.release,
  ];
}

export function showArguments(what: 'chart' | 'values', chart: ChartSource): string[] {
  return ['show', what, ...chartArguments(chart), '--', chart.reference];
}

function historyArguments(historyMax: number | undefined): string[] {
  return historyMax === undefined ? [] : [`--history-max=${historyMax}`];
}

function hookArguments(options: HookOptions): string[] {
  const seconds = hookSeconds(options);
  return [
    ...(options.noHooks ? ['--no-hooks'] : []),
    ...(seconds > defaultHelmSeconds ? [`--timeout=${seconds}s`] : []),
  ];
}

function chartArguments(chart: ChartSource): string[] {
  const version = chart.pinned?.version ?? chart.version;
  return version === undefined ? [] : [`--version=${version}`];
}
