// Hooks are objects that helm creates before or after a change. They are not in the release's manifest.

import { isDeepStrictEqual } from 'node:util';
import { notePasswords } from '../../values/redact.ts';
import { hooksOf, type ManifestObject, parseManifest } from '../objects/manifest.ts';

/** A hook that a change may run. Tests are left out, because only `helm test` runs them. */
export interface Hook {
  readonly object: ManifestObject;
  /** The path of its template, if it comes from helm's record. */
  readonly template?: string;
  /** Such as `pre-upgrade`. */
  readonly events: readonly string[];
  /** Set if helm's record shows that it has started, but has not succeeded. */
  readonly isUnfinished?: boolean;
}

/** What the user's flags mean for every run of helm that changes the release. */
export interface HookOptions {
  readonly noHooks?: boolean;
  /** The user's `--timeout`. */
  readonly timeoutSeconds?: number | undefined;
}

/** helm's word for a change, as in `pre-delete`. */
export type HookOperation = 'install' | 'upgrade' | 'rollback' | 'delete';

/** The default of helm's `--timeout`. */
export const defaultHelmSeconds = 300;
/** Our timers use a multiple of the wait, and Node fires a timer of 25 days at once. */
const maxHookSeconds = 4 * 86_400;

/** How long helm waits for each hook. A short `--timeout` is meant for the pods, so it cuts no hook short. */
export const hookSeconds = ({ timeoutSeconds = 0 }: HookOptions = {}): number =>
  Math.min(Math.max(timeoutSeconds, defaultHelmSeconds), maxHookSeconds);

export const isTestEvent = (event: string): boolean => event.startsWith('test');

/** Finds the hooks in helm's output. helm may quote them, so the filter for quotes learns their passwords. */
export function parseHooks(text: string): Hook[] {
  const hooks = parseManifest(text).flatMap((object) => {
    const events = hooksOf(object)
      .map((event) => event.toLowerCase())
      .filter((event) => !isTestEvent(event));
    return events.length > 0 ? { object, events } : [];
  });
  for (const { object } of hooks) notePasswords(object);
  return hooks;
}

/** The bundled chart has no hooks besides its test, so only its values can add one. */
export function mayHaveHooks(values: object, chart = { bundled: true }): boolean {
  if (!chart.bundled) return true;
  const annotations = JSON.stringify(values).matchAll(/helm\.sh\/hook(?![\w-])\W+([\w, -]+)/g);
  const events = [...annotations].flatMap(([, list = '']) => list.split(','));
  return !events.every((event) => isTestEvent(event.trim()));
}

/** Picks the hooks that one run of helm starts, each with the events of that run. */
export function hooksToRun(
  hooks: readonly Hook[] | undefined,
  operation: HookOperation,
  { noHooks }: HookOptions = {},
): Hook[] {
  if (noHooks || !hooks) return [];
  return hooks.flatMap((hook) => {
    const events = hook.events.filter((event) => event.endsWith(`-${operation}`));
    return events.length > 0 ? { ...hook, events } : [];
  });
}

type DeletePolicy = 'before-hook-creation' | 'hook-succeeded' | 'hook-failed';
export const deletePolicyKey = 'helm.sh/hook-delete-policy';

/** helm's default applies only to a hook that names no policy. */
export function hasDeletePolicy({ object }: Hook, policy: DeletePolicy): boolean {
  const policies = object.metadata.annotations[deletePolicyKey] ?? 'before-hook-creation';
  return policies.split(',').some((one) => one.trim().toLowerCase() === policy);
}

/**
 * The objects that helm creates before it applies the manifest, and leaves in place.
 * A Job counts even if helm deletes it, because the objects that it has created stay.
 * @param hooks the hooks of one run of helm
 */
export function leftByPreHooks(hooks: readonly Hook[] = []): ManifestObject[] {
  return hooks
    .filter(({ events }) => events.some((event) => event.startsWith('pre-')))
    .filter((hook) => hook.object.kind === 'Job' || !hasDeletePolicy(hook, 'hook-succeeded'))
    .map(({ object }) => object);
}

/** Whether two revisions are known to have different hooks, in whatever order. */
export function hooksDiffer(before?: readonly Hook[], after?: readonly Hook[]): boolean {
  if (!before || !after) return false;
  const isNew = ({ object }: Hook) => !before.some((old) => isDeepStrictEqual(old.object, object));
  return before.length !== after.length || after.some(isNew);
}
