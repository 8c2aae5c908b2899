import { describeHook } from '../../cluster/helm/describe-hook.ts';
import type { Hook } from '../../cluster/helm/hooks.ts';
import { namespaceOf } from '../../cluster/objects/identity.ts';
import type { HelmFailure } from '../../cluster/types.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';

/** How helm 3, early versions of helm 4 and later ones name an object. Without `--wait`, they wait only for hooks. */
const wordings = [
  /\b(?<kind>job|pod) (?<name>[a-z\d.-]+) failed/,
  /resource not ready, name: (?<name>[a-z\d.-]+), kind: (?<kind>Job|Pod)\b/,
  /resource (?<kind>Job|Pod)\/(?<namespace>[a-z\d-]+)\/(?<name>[a-z\d.-]+) not ready/,
];

interface FailedHook {
  readonly kind: string;
  /** Empty if the cluster has generated it, and helm does not say it. */
  readonly name: string;
  readonly namespace: string | undefined;
  readonly hook: Hook | undefined;
}

/**
 * Names the hook that has made helm fail, with the command for its log. Any other failure stays as it is.
 * @param hooks the hooks of that run of helm, as far as they are known
 */
export function withFailedHook(
  failure: HelmFailure,
  hooks: readonly Hook[],
  target: CommandTarget,
): HelmFailure {
  if (failure.isHiccup || failure.kind === 'cancelled') return failure;
  const isLate = failure.kind === 'timeout';
  const failed =
    findNamed(failure.detail, hooks, target) ?? (isLate ? findUnfinished(hooks) : undefined);
  if (!failed) return withUnstartedHook(failure, hooks, target);

  const name = failed.name || `${failed.hook?.object.metadata.generateName}*`;
  const retry = isLate
    ? 'To give it more time, raise --timeout above 5m.'
    : 'Fix it, then run this again.';
  return {
    ...failure,
    message: `Hook ${failed.kind}/${name} ${isLate ? 'did not finish in time' : 'failed'}.`,
    next: `${adviseLog(failed, target)}\n${retry} To skip all hooks, add --no-hooks.`,
  };
}

/** A hook that helm could not create has no log, and the failure's own advice still holds. */
function withUnstartedHook(
  failure: HelmFailure,
  hooks: readonly Hook[],
  target: CommandTarget,
): HelmFailure {
  const isInHooks = /hooks failed|failed (?:pre|post)-install|Hook (?:pre|post)-/.test(
    failure.detail,
  );
  const hook = hooks.find(({ isUnfinished }) => isUnfinished || hooks.length === 1);
  if (!isInHooks || !hook) return failure;
  return {
    ...failure,
    message: `${failure.message} The cause is hook ${describeHook(hook, target.namespace)}.`,
  };
}

function findNamed(
  detail: string,
  hooks: readonly Hook[],
  target: CommandTarget,
): FailedHook | undefined {
  const named = wordings.map((wording) => wording.exec(detail)?.groups).find(Boolean);
  if (!named) return undefined;
  const { name = '', namespace } = named;
  const kind = named.kind?.toLowerCase() === 'job' ? 'Job' : 'Pod';
  const hook = hooks
    .filter(({ object }) => object.kind === kind)
    .filter(({ object }) => !namespace || namespaceOf(object, target.namespace) === namespace)
    // helm 3 names no namespace, but its record says which hook has not finished.
    .toSorted((a, b) => Number(b.isUnfinished ?? 0) - Number(a.isUnfinished ?? 0))
    .find(({ object: { metadata } }) =>
      metadata.name ? metadata.name === name : name.startsWith(String(metadata.generateName)),
    );
  return { kind, name, namespace: namespace ?? hook?.object.metadata.namespace, hook };
}

/** After a timeout, helm 3 names no hook. Its record does. Without that, only a single hook is certain. */
function findUnfinished(hooks: readonly Hook[]): FailedHook | undefined {
  const awaited = hooks.filter(({ object: { kind } }) => kind === 'Job' || kind === 'Pod');
  const hook = awaited.find(({ isUnfinished }) => isUnfinished ?? awaited.length === 1);
  if (!hook) return undefined;
  const { kind, metadata } = hook.object;
  return { kind, name: metadata.name, namespace: metadata.namespace, hook };
}

function adviseLog({ kind, name, namespace, hook }: FailedHook, target: CommandTarget): string {
  const policy = 'helm.sh/hook-delete-policy';
  if (hook?.object.metadata.annotations[policy]?.includes('hook-failed'))
    return `helm has deleted it with its log. To keep the log, remove hook-failed from its ${policy}.`;

  const place = { ...target, namespace: namespace ?? target.namespace };
  const resource = kind.toLowerCase();
  const log = kubectlCommand(place, 'logs', `${resource}/${name || 'NAME'}`, '--all-containers');
  const findName = name ? '' : `Find its name: ${kubectlCommand(place, 'get', resource)}\n`;
  return `${findName}Read its log: ${log}`;
}
