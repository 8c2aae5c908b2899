import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { originalMessage } from '../../cluster/api/api-result.ts';
import type { ObjectId, ObjectReference } from '../../cluster/objects/identity.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import type { Unrecorded } from '../../cluster/objects/owner.ts';
import type { Command } from '../../shell/command.ts';
import { SecretMaterial } from '../../values/secret-material.ts';
import { defineRead, type ValueOf } from '../reads.ts';
import type { PodSpec } from '../scheduling/pods.ts';
import { names } from './common-schemas.ts';
import { isRefusedTooEarly } from './early-refusals.ts';

/** Reads about the change itself. The command that makes the change supplies them, and no file holds them. */

/** What the dry run calls the pod that it builds from a workload's template. */
export const templatePodOf = ({
  name,
  namespace,
}: ObjectReference['metadata']): ObjectReference => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: `${name}-*`, namespace },
});

/** False for a plain Pod of the release, which helm itself creates. */
export const isTemplatePod = (object: string): boolean => /^Pod\/.+-\*(?: |$)/.test(object);

/** The API server's answer to each rendered object, sent as a dry run. */
export const dryRun = defineRead({
  name: 'dryRun',
  words: 'what the API server says',
  isSaved: false,
  schema: z.array(
    z.strictObject({
      id: z.custom<ObjectId>(),
      /** Its name on a screen, such as `Role/reader in namespace jobs`. */
      object: z.string(),
      outcome: z.enum(['accepted', 'refused', 'unknown', 'skipped']),
      /** admission, invalid, forbidden, not-served, quota, conflict …; empty if accepted. */
      reason: z.string(),
      message: z.string(),
      /** The server's exact words, if `message` masks a password in them. */
      original: z.optional(z.instanceof(SecretMaterial)),
      /** Set if the cluster serves the object's kind only in this other API version. */
      servedAs: z.optional(z.string()),
      /** The invalid fields, if the API server lists them. */
      causes: z.optional(z.array(z.strictObject({ field: z.string(), message: z.string() }))),
      warnings: names,
      /** True if the dry run used another namespace, because the right one does not exist yet. */
      elsewhere: z.boolean(),
      /** Set if the object does not exist yet in its own namespace. */
      isNew: z.optional(z.literal(true)),
      /** An accepted pod, with what admission has added: proxies, defaults and tolerations. */
      admitted: z.optional(z.custom<PodSpec>()),
    }),
  ),
  withRelease: (results, input) =>
    results.map((one) =>
      one.outcome === 'refused' && isRefusedTooEarly(originalMessage(one), input)
        ? { ...one, outcome: 'unknown' as const, reason: 'too-early' }
        : one,
    ),
});

/** A Deployment that would stop its pods, and then wait for one on a dead node. */
export interface BlockedRecreate {
  readonly workload: string;
  readonly nodes: readonly string[];
  /** Whether the nodes may have returned, because only their pods could be read. */
  readonly isPresumed?: boolean;
  /** A line for each pod that cannot stop. */
  readonly evidence: readonly string[];
  /** What the change would stop: a ready pod, or one that Kubernetes is about to start or replace. */
  readonly stops: 'ready' | 'unready' | 'nothing';
}

/**
 * The change's effect on each Deployment and StatefulSet in the release's namespace, where `Kind/name` is
 * unique: its current replicas, and whether its pods restart. Leaves out workloads whose effect is unknown.
 */
export const rollouts = defineRead({
  name: 'rollouts',
  words: 'which pods restart',
  isSaved: false,
  schema: z.record(
    z.string(),
    z.strictObject({
      replicas: z.number(),
      restarts: z.boolean(),
      /** Its pods. After a failed update, they may exceed the replicas. */
      pods: z.optional(
        z.strictObject({
          /** The unready and surplus pods that Kubernetes removes first. */
          cleared: z.array(z.custom<PodSpec>()),
          others: z.array(z.custom<PodSpec>()),
        }),
      ),
      /** The names of the ready pods that the rollout does not replace. */
      staying: z.optional(z.array(z.string())),
      /** Whether no ready pod needs a new one to replace it. */
      keepsReadyPods: z.optional(z.boolean()),
      /** Whether the template changes back to that of a ready pod. */
      returns: z.optional(z.boolean()),
      blocked: z.optional(z.custom<BlockedRecreate>()),
    }),
  ),
});

/** Fields that somebody changed since helm set them, and that the change would set again. */
export const manualChanges = defineRead({
  name: 'manualChanges',
  words: 'what was changed by hand',
  isSaved: false,
  schema: z.array(
    z.strictObject({
      id: z.custom<ObjectId>(),
      /** Its name on a screen, such as `Role/reader in namespace jobs`. */
      object: z.string(),
      /** Such as `spec.template.spec.containers[xerv].image`. */
      path: z.string(),
      /** Who set it, as Kubernetes names them, such as `kubectl-set`. */
      by: names,
      /** The value that the release gave it; absent if it gave none. */
      release: z.optional(z.json()),
      /** Absent if the field was removed. */
      live: z.optional(z.json()),
      /** The `name` beside the field, in the release and in the cluster. `maskField` needs it. */
      namesBeside: z.optional(names),
      /** Set if the object is the user's own, so that no value of XERV describes it. */
      isExtra: z.optional(z.literal(true)),
      /** Set if the chart's own PVC has grown. Nothing can undo that. */
      isGrownVolume: z.optional(z.literal(true)),
      /** Set for a Service's port that helm cannot replace. `release` is then the value that the change wants. */
      portsPatch: z.optional(z.custom<Command>()),
    }),
  ),
});
export type ManualChange = ValueOf<typeof manualChanges>[number];

/** Problems in the release's record that block helm. */
export const releaseRecord = defineRead({
  name: 'releaseRecord',
  words: 'helm’s record',
  isSaved: false,
  schema: z.custom<{
    readonly failures: readonly Problem[];
    readonly warnings?: readonly Problem[];
  }>(),
});

/** The tool that manages the release, and the XERV that runs without a helm record, if there are any. */
export const runningXerv = defineRead({
  name: 'runningXerv',
  words: 'the release’s workloads',
  isSaved: false,
  schema: z.custom<{
    readonly owner?: Owner | undefined;
    readonly unrecorded?: Unrecorded | undefined;
  }>(),
});
