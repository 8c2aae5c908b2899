import type { Finding } from './types.ts';

/**
 * Sums up the checks that lack a permission in one line, so that they bury no warning. A single one
 * keeps its own message, which says more.
 */
export function sumUpDenied(findings: readonly Finding[]): {
  readonly denied: readonly Finding[];
  readonly line: string | undefined;
} {
  const denied = findings.filter((finding) => finding.lacksPermission);
  const count = new Set(denied.map(({ check }) => check)).size;
  if (count < 2) return { denied: [], line: undefined };
  return { denied, line: `${count} checks are unknown, because you lack permissions.` };
}
