import * as z from 'zod/mini';
import type { ApiResult } from '../types.ts';

/**
 * Parses the body of an answer.
 * @param what the request, for the failure message: `GET /version`
 */
export function parseAnswer<T>(body: string, schema: z.ZodMiniType<T>, what: string): ApiResult<T> {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return unexpected(`the answer to ${what} is not JSON`);
  }
  return parseValue(value, schema, `the answer to ${what}`);
}

/** Validates parsed JSON. @param what its name in the failure message */
export function parseValue<T>(
  value: unknown,
  schema: z.ZodMiniType<T>,
  what: string,
): ApiResult<T> {
  const parsed = z.safeParse(schema, value);
  if (parsed.success) return { ok: true, value: parsed.data };
  const [issue] = parsed.error.issues;
  const where = issue?.path.join('.') || 'its root';
  return unexpected(`${what} has an unexpected value at ${where}`);
}

/** The message never quotes the answer, which may hold a Secret. */
function unexpected(message: string): ApiResult<never> {
  return { ok: false, failure: { kind: 'other', message } };
}
