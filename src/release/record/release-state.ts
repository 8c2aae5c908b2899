import type { Problem } from '../../base/errors.ts';
import { describeTime } from '../../base/text.ts';
import { defaultRelease } from '../../cli/flag-table/target.ts';
import { ownCommand, suggestedCommand, typedCommand } from '../../cli/own-command.ts';
import { describeHook } from '../../cluster/helm/describe-hook.ts';
import type { Release, ReleaseHistory } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { Action } from '../events.ts';
import { findOpenRollback } from './destination.ts';
import type { OtherRelease } from './find-other-releases.ts';
import { repairCommand } from './repair-command.ts';
import { skippedRevisions, withSkipped } from './skipped-revisions.ts';
import { ranBefore } from './working-revisions.ts';

/** helm refuses to change a release in these states (pkg/release, IsPending). */
const pending = new Set(['pending-install', 'pending-upgrade', 'pending-rollback']);

export function isPending(status: string): boolean {
  return pending.has(status);
}

/**
 * Whether a release is installed, in any state. An uninstalled release with a kept history is not.
 */
export function isInstalled(history: ReleaseHistory | undefined): history is ReleaseHistory {
  return history !== undefined && history.newest.status !== 'uninstalled';
}

export interface ReleaseStateInput {
  readonly target: CommandTarget;
  readonly action: Action;
  /** Name of the chart to install; `xerv` for an uninstall. */
  readonly chartName: string;
  readonly history: ReleaseHistory | undefined;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** Reports states of the release that forbid the action. */
export function releaseStateProblems(input: ReleaseStateInput): Problem[] {
  const { history, action, target, chartName } = input;
  if (!isInstalled(history)) return [];
  const { newest } = history;
  if (newest.chartName !== chartName) return [foreignChart(newest, input)];
  if (action === 'uninstall' || action === 'hand-over') return [];
  if (isPending(newest.status))
    return [action === 'rollback' ? unfinished(newest, input) : pendingRelease(history, input)];
  if (newest.status === 'uninstalling')
    return [
      {
        message: `Release ${target.release} in namespace ${target.namespace} is partly removed: an uninstall ${describeTime(newest.deleted ?? newest.updated, input.now)} did not finish.`,
        next: [
          `Finish it (PVCs can be kept), then install again: ${ownCommand(target, 'uninstall')}`,
          `Or keep the release:  ${repairCommand(target, 'upgrade')}`,
        ].join('\n'),
      },
    ];
  return [];
}

function foreignChart({ chartName, chartVersion }: Release, input: ReleaseStateInput): Problem {
  const { target } = input;
  return {
    message: `Release ${target.release} in namespace ${target.namespace} uses another chart: ${chartName} ${chartVersion}, not ${input.chartName}.`,
    why: 'Continuing would replace or remove something that is not XERV.',
    next: 'Choose another release name (--release) or another namespace (--namespace).',
  };
}

/** A hook outlives a killed helm, and a living helm leaves its record alone while it waits for one. */
export function warnOfRunningHooks({ hooks = [], namespace }: Release): string[] {
  if (hooks.length === 0) return [];
  return [
    `A hook may still be running: ${hooks.map((hook) => describeHook(hook, namespace)).join(', ')}. Let it end before the repair, or the next change may stop or repeat it.`,
  ];
}

function pendingRelease(history: ReleaseHistory, { target, now }: ReleaseStateInput): Problem {
  const { newest } = history;
  const destination = findOpenRollback(history)?.attempted;
  const ran = destination === undefined ? ranBefore(history) : undefined;
  const skipped = skippedRevisions(history, ran);
  return {
    message: `Release ${target.release} in namespace ${target.namespace} is ${newest.status}: a helm ${operationOf(newest)} started ${describeTime(newest.updated, now)} and has not finished.`,
    why: [
      'Either it is still running somewhere, or it was killed and left its lock behind; helm refuses every change until then.',
      ...warnOfRunningHooks(newest),
    ].join(' '),
    next: [
      `Wait if an operation is running: ${ownCommand(target, 'history')}`,
      destination !== undefined
        ? `If not, finish the rollback: ${ownCommand(target, 'rollback', String(destination))}`
        : `If not, repair helm’s record, which takes a minute, and finish the change: ${repairCommand(target, 'upgrade')}`,
      ...(newest.status === 'pending-install'
        ? [
            // Not `helm uninstall`: it deletes PVCs that the release's chart does not protect.
            `Or remove it (the data stays) and install again: ${ownCommand(target, 'uninstall', '--keep-data')}`,
          ]
        : []),
      ...(ran === undefined
        ? []
        : [
            `${withSkipped(`Or roll back to revision ${ran}, which ran`, skipped)}: ${ownCommand(target, 'rollback', String(ran))}`,
          ]),
    ].join('\n'),
  };
}

/** Only a warning: a rollback repairs a pending release, unless helm is still running. */
function unfinished(newest: Release, { target, now }: ReleaseStateInput): Problem {
  return {
    message: `A helm ${operationOf(newest)} of release ${target.release} started ${describeTime(newest.updated, now)} and has not finished.`,
    why: 'If it still runs somewhere, it and the rollback change the same objects.',
  };
}

function operationOf({ status }: Release): string {
  return status.replace('pending-', '');
}

/**
 * Reports that the release is not installed, and names XERV releases elsewhere.
 * @param reinstall replaces the advice of a plain install, which would ignore kept volumes
 */
export function nothingInstalled(
  target: CommandTarget,
  action: Exclude<Action, 'rollback'> | 'status',
  elsewhere: readonly OtherRelease[],
  reinstall?: string,
): Problem {
  const commands = commandsFor(elsewhere, target, action);
  const message = `Nothing is installed as release ${target.release} in namespace ${target.namespace}.`;
  const install = typedCommand(target, {}, 'install');
  // A change of a missing release most likely names the wrong one. So does a name beside a tool's XERV.
  const mayBeMeant =
    action === 'status' &&
    !elsewhere.some(({ namespace, managedBy }) => managedBy && namespace === target.namespace);
  if (commands.length > 0)
    return {
      message,
      why: 'XERV is installed elsewhere on this cluster.',
      next: [
        ...commands,
        ...(mayBeMeant ? [reinstall ?? `Or install it here: ${install}`] : []),
      ].join('\n'),
    };
  if (action === 'uninstall' || action === 'hand-over') return { message };
  return { message, next: reinstall ?? `To install it: ${install}` };
}

/** Names each other release, with the command that leads to it. */
export function commandsFor(
  others: readonly OtherRelease[],
  target: CommandTarget,
  action: Exclude<Action, 'rollback'> | 'status',
): string[] {
  const isNamesake = ({ name }: OtherRelease) => Number(name === target.release);
  const sorted = others.toSorted((one, other) => isNamesake(other) - isNamesake(one));
  return sorted.map(({ name, namespace, chartVersion, managedBy }) => {
    const elsewhere = { ...target, namespace, release: name };
    if (managedBy)
      return `Release ${name} in namespace ${namespace}, managed by ${managedBy}: ${ownCommand(elsewhere, 'status')}`;
    const command =
      action === 'uninstall' && !mayOfferUninstall(target, name)
        ? ownCommand(elsewhere, 'status')
        : suggestedCommand(elsewhere, {}, action);
    const chart = chartVersion ? ` (chart ${chartVersion})` : '';
    return `Release ${name} in namespace ${namespace}${chart}: ${command}`;
  });
}

/** A user who has named a release means no other, unless only its namespace is missing. No guess deletes data. */
function mayOfferUninstall({ typed, release }: CommandTarget, name: string): boolean {
  const { flags, operands = [] } = typed?.() ?? {};
  if (flags?.has('delete-data')) return false;
  const isNamed = release !== defaultRelease || operands.length > 0 || flags?.has('release');
  return !isNamed || (name === release && !flags?.has('namespace'));
}
