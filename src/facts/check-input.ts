import type { Problem } from '../base/errors.ts';
import type { CurrentObjects } from '../cluster/objects/current-objects.ts';
import type { ManifestObject } from '../cluster/objects/manifest.ts';
import type { Release, StoredRelease } from '../cluster/types.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import type { Layers } from '../values/layers.ts';
import type { Values } from '../values/schema/index.ts';
import type { PlannedSecret } from '../values/secrets.ts';
import type { Path, Tree } from '../values/tree.ts';

/** `unknown`: the user may not read namespaces. */
export type NamespaceState = 'present' | 'absent' | 'terminating' | 'unknown';

/** A namespace that helm would use without `-n`. */
export interface ContextNamespace {
  readonly namespace: string;
  readonly source: 'HELM_NAMESPACE' | 'your context';
  /** The user's command, changed to that namespace. */
  readonly command: string;
  /** Whether the user named no other namespace, so that the release may be looked for here. */
  readonly isLikely: boolean;
}

/** Suggests the context's namespace to a user who has no access to this one. */
export function useContextNamespace({
  contextNamespace: own,
}: Pick<CheckInput, 'contextNamespace'>): Pick<Problem, 'next'> {
  return own
    ? { next: `The namespace of ${own.source} is ${own.namespace}. To use it: ${own.command}` }
    : {};
}

/** Whether manual changes become values of the release, or get lost. */
export type ManualChoice = 'keep' | 'overwrite';

/** What is deployed, and where. Built once for each draft; checks and reads never change it. */
export interface CheckInput {
  readonly target: CommandTarget;
  /** Undefined if it is unknown whether the release exists. A rollback is an upgrade, too. */
  readonly action: 'install' | 'upgrade' | undefined;
  readonly isRollback?: boolean;
  /** The revision that a rollback restores. `manualValues` are those of its values that the rollback has added. */
  readonly destination?: (StoredRelease & { readonly manualValues?: Tree }) | undefined;
  /** Set if `objects` are only the live workloads, so that nothing creates what their pods lack. */
  readonly isRestart?: boolean;
  /** Complete: a default that the user removed with null is present here. */
  readonly values: Values;
  /** As the templates see them: values removed with null are missing. */
  readonly effective: Tree;
  /** Only what the user set, without the chart's defaults. */
  readonly given: Tree;
  /** All that the user set for a parent chart. `effective` and `given` then hold only `global`. */
  readonly parentValues?: Tree;
  /** Where the given values come from. Undefined for another chart, whose values make other fields. */
  readonly layers?: Layers | undefined;
  /** The live release's own values, for another chart with its defaults; undefined for an install. */
  readonly live: Tree | undefined;
  /** The paths of the values that only the live release holds, if files are merged into it. */
  readonly inherited?: readonly Path[];
  /** helm's version, such as 4.1.4; empty if unknown. */
  readonly helm: string;
  /** Whether helm applies the objects on the server, as helm 4 does. */
  readonly serverSide?: boolean;
  /** What the user chose for fields that were changed by hand. */
  readonly manualChanges?: ManualChoice | undefined;
  /** Whether a person reads the findings at a terminal, so that they may show free text. */
  readonly showsText?: boolean;
  /** The ids of the checks that the user skips. */
  readonly skipped?: readonly string[];
  /** Set to judge a fix that changes every pod, whatever the draft itself does to them. */
  readonly replacesPods?: true;
  /** Empty if helm could not render, or has not yet. */
  readonly objects: readonly ManifestObject[];
  /** What this run's pre-hooks create and leave in place. The checks count on these objects, but do not judge them. */
  readonly hookObjects?: readonly ManifestObject[];
  readonly namespaceState?: NamespaceState;
  /** Set if the context's namespace is not the target's. */
  readonly contextNamespace?: ContextNamespace | undefined;
  /** helm's newest record, also of a release that was uninstalled with --keep-history. */
  readonly record?: (Release & Pick<StoredRelease, 'chartNote'>) | undefined;
  /** The release's objects before the change; undefined without a cluster. */
  readonly current?: CurrentObjects;
  /** The Secrets that we create before helm runs. */
  readonly plannedSecrets?: readonly PlannedSecret[];
}

/** Whether the command can change values, so that advice may name them. */
export const takesValues = ({
  isRollback,
  isRestart,
}: Pick<CheckInput, 'isRollback' | 'isRestart'>): boolean => !isRollback && !isRestart;
