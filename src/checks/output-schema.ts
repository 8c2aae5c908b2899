import * as z from 'zod/mini';
import { accessPaths, categories, statuses } from './types.ts';

const texts = z.array(z.string());

const remedy = z.strictObject({
  text: z.string(),
  flags: z.optional(z.string()),
  command: z.optional(z.string()),
  changes: z.optional(
    z.array(
      z.strictObject({
        path: z.array(z.union([z.string(), z.int()])),
        /** Absent: remove the value. */
        value: z.optional(z.unknown()),
      }),
    ),
  ),
});

/** A finding, the same in every JSON document. */
export const findingOutput = z.strictObject({
  check: z.string().check(z.regex(/^XV-\d{3}$/)),
  category: z.enum(categories),
  title: z.string(),
  status: z.enum(statuses),
  message: z.string(),
  evidence: z.optional(texts),
  remedies: z.optional(z.array(remedy)),
  /** The way to the API that does not work until this is solved. */
  closes: z.optional(z.enum(accessPaths)),
  /** The add-on that is missing, in whole or in part. */
  addOn: z.optional(z.string()),
  skippedBecause: z.optional(z.string()),
});

/** The cluster and release that a document is about. */
export const targetOutput = z.strictObject({
  context: z.string(),
  server: z.string(),
  /** Identifies the cluster, whoever its user is. */
  identity: z.string(),
  /** The uid of the namespace kube-system; absent if the user may not read it. */
  uid: z.optional(z.string()),
  namespace: z.string(),
  release: z.string(),
  /** Flags that printed commands must repeat, such as kubeconfig; absent if there are none. */
  flags: z.optional(z.record(z.string(), texts)),
  /** How printed commands start this program; absent if by its plain name. */
  program: z.optional(z.string()),
});

/**
 * The output of `check -o json`, published as docs/check-output.schema.json. Fields may be added;
 * removing one or changing its meaning needs a new `version`.
 */
export const checkOutput = z.strictObject({
  version: z.literal(1),
  target: targetOutput,
  /** RFC 3339; only for findings on saved facts. */
  takenAt: z.optional(z.string()),
  findings: z.array(findingOutput),
});

/** The schema as a JSON schema, as text. */
export function checkOutputSchema(): string {
  const schema = z.toJSONSchema(checkOutput, { target: 'draft-07' });
  return `${JSON.stringify({ title: 'create-xerv-deploy check -o json', ...schema }, null, 2)}\n`;
}
