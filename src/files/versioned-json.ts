import * as z from 'zod/mini';

/**
 * Parses one of this program's JSON files, all of which have version 1.
 * @param refuse makes the error to throw from its reason
 */
export function parseVersionedJson<T>(
  text: string,
  schema: z.ZodMiniType<T>,
  refuse: (why: string) => Error,
): T {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch {
    throw refuse('It is not JSON.');
  }
  const { version = 1 } = z.safeParse(z.object({ version: z.number() }), data).data ?? {};
  if (version !== 1) throw refuse(`It has version ${version}; this program reads version 1.`);
  const parsed = z.safeParse(schema, data);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const where = issue?.path.join('.');
  throw refuse(`${where ? `At ${where}: ` : ''}${issue?.message ?? 'invalid'}.`);
}
