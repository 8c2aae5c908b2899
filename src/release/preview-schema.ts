import * as z from 'zod/mini';
import { findingOutput, targetOutput } from '../checks/output-schema.ts';
import { atRiskPipelines, lostMajority, objectActions } from './preview.ts';

const text = z.string();
const count = z.int().check(z.minimum(0));

const objectName = {
  /** `Kind/name`. */
  object: text,
  /** Set if it is not the release's. */
  namespace: z.optional(text),
  /** Set if only the API group tells it from another object. */
  group: z.optional(text),
};

/** A value to show; secrets are masked. */
const shown = z.optional(z.unknown());

/**
 * The output of `plan -o json`, published as docs/plan-output.schema.json. New fields may be added;
 * removing or redefining one needs a new `version`.
 */
export const planOutput = z.strictObject({
  version: z.literal(1),
  action: z.enum(['install', 'upgrade']),
  target: targetOutput,
  /** Absent if Raft keeps its majority. */
  lostMajority: z.optional(lostMajority),
  /** Set if an API with an outside address stops asking for its key. */
  opensApi: z.optional(z.literal(true)),
  /** Says which outside addresses the change opens, of an API whose protection was known or unverified. */
  opens: z.optional(z.array(text)),
  /** Says which ready pods stop without a trial of their new image or pipeline, and why. */
  untried: z.optional(z.array(text)),
  /** Set if values go, and the change lacks a values file of the last deploy. */
  /** The paths of the values that stay although the last deploy's files, merged again, lack them. */
  onlyInRelease: z.optional(z.array(text)),
  /** The release's objects that the manifest lacks and helm does not remove, as `Kind/name`. */
  staysBehind: z.optional(z.array(text)),
  /** The same objects with their namespaces, if any lies outside the release's. */
  staysBehindObjects: z.optional(z.array(z.strictObject(objectName))),
  objects: z.array(
    z.strictObject({
      ...objectName,
      action: z.enum(objectActions),
      changes: z.array(
        z.strictObject({
          kind: z.enum(['added', 'removed', 'changed']),
          path: text,
          before: shown,
          after: shown,
        }),
      ),
      because: z.optional(text),
    }),
  ),
  data: z.array(
    z.strictObject({
      claim: text,
      size: text,
      fate: z.enum(['used', 'created', 'kept', 'untouched', 'deleted']),
      message: text,
    }),
  ),
  disruption: z.array(
    z.strictObject({ workload: text, restarts: count, atOnce: count, message: text }),
  ),
  /** What happens to the release's own pipeline; absent if it has none. */
  pipeline: z.optional(text),
  /** Pipelines that are lost when their pods stop or restart; absent if there are none. */
  forgotten: z.optional(atRiskPipelines),
  steps: z.array(
    z.strictObject({
      step: text,
      why: text,
      meanwhile: z.optional(text),
      hooks: z.optional(z.array(text)),
      writes: z.boolean(),
      stops: z.array(text),
    }),
  ),
  /** What the new chart or XERV version changes for this release. */
  upgradeNotes: z.array(
    z.strictObject({ of: z.enum(['chart', 'server']), version: text, note: text }),
  ),
  /** The command that rolls the change back; absent without a revision that worked. */
  wayBack: z.optional(text),
  /** Values for helm; secrets are masked. */
  values: z.record(text, z.unknown()),
  /** Paths of values that have no effect on any object. */
  noEffect: z.array(text),
  /** Every warning that the review of this change shows. That of a check starts with its id. */
  warnings: z.array(text),
  findings: z.array(findingOutput),
});

/** The schema as a JSON schema, as text. */
export function planOutputSchema(): string {
  const schema = z.toJSONSchema(planOutput, { target: 'draft-07' });
  return `${JSON.stringify({ title: 'create-xerv-deploy plan -o json', ...schema }, null, 2)}\n`;
}
