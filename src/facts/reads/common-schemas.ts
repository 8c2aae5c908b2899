import * as z from 'zod/mini';

/** Building blocks for the schemas of facts files. They reject unknown fields. */
export const names = z.array(z.string());
export const labels = z.record(z.string(), z.string());

/** A Kubernetes label selector. Null selects nothing, an empty one selects everything. */
export const selector = z.nullable(
  z.strictObject({
    matchLabels: labels,
    matchExpressions: z.array(
      z.strictObject({ key: z.string(), operator: z.string(), values: names }),
    ),
  }),
);

/** The Deployment or DaemonSet of an add-on. */
export const controller = z.strictObject({
  namespace: z.string(),
  name: z.string(),
  image: z.string(),
  /** From the image tag or the label app.kubernetes.io/version; empty without either. */
  version: z.string(),
  /** Desired number of pods. */
  wanted: z.number(),
  ready: z.number(),
});
