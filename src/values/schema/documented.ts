import * as z from 'zod/mini';

/** The documentation of a value in values.yaml, in the tables and in the JSON schema. */
export interface Documentation {
  /** Full sentences that are true for every backend that uses the value. */
  readonly description: string;
  /** An example that values.yaml shows as a comment. */
  readonly example?: unknown;
}

/** The documentation of each value and section of the schema. */
export const documentation = z.registry<Documentation>();

/**
 * Defines a value of the chart: its format, default and description. The generated values.yaml
 * contains the default, so helm and this program use the same one.
 */
export function value<S extends z.ZodMiniType>(
  schema: S,
  fallback: z.core.util.NoUndefined<z.output<S>>,
  description: string,
  example?: unknown,
): z.ZodMiniDefault<S> {
  const documented = z._default(schema, fallback);
  documentation.add(documented, { description, ...(example === undefined ? {} : { example }) });
  return documented;
}

/** A map that refuses unknown keys. */
export function section<const S extends z.core.$ZodLooseShape>(description: string, shape: S) {
  return documented(z.strictObject(shape), description);
}

/** A map that passes unknown keys on to Kubernetes. */
export function openSection<const S extends z.core.$ZodLooseShape>(description: string, shape: S) {
  return documented(z.looseObject(shape), description);
}

/** A map whose unknown keys must all have the same format. */
export function sectionOf<const S extends z.core.$ZodLooseShape, R extends z.ZodMiniType>(
  description: string,
  shape: S,
  otherValues: R,
) {
  return documented(z.catchall(z.object(shape), otherValues), description);
}

function documented<S extends z.ZodMiniType>(schema: S, description: string) {
  // If the section is missing, `{}` lets each value inside use its own default.
  const withDefault = z.prefault(schema, {} as z.input<S>);
  documentation.add(withDefault, { description });
  return withDefault;
}

/** The values that are settings although their format is open. With `keys`, only those keys of the map are. */
export const settings = z.registry<{ readonly keys?: readonly string[] | undefined }>();

/** Marks a value with an open format as a setting, which the program may print and write into a file for Git. */
export function setting<S extends z.ZodMiniType>(schema: S, keys?: readonly string[]): S {
  settings.add(schema as z.ZodMiniType, { keys });
  return schema;
}
