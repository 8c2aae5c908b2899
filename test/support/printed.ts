import { printCommands } from '../../src/shell/print.ts';

/** A value with its commands written out, as a POSIX shell gets them. */
export function printed<T>(value: T): T {
  if (typeof value === 'string') return printCommands(value) as T;
  if (Array.isArray(value)) return value.map(printed) as T;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, printed(item)])) as T;
}
