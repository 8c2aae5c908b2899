/**
 * Name of the PVC that a StatefulSet creates from a claim template for one pod. Source:
 * kubernetes.io, "StatefulSets", "Stable Storage".
 */
export function claimName(template: string, set: string, ordinal: number): string {
  return `${template}-${set}-${ordinal}`;
}

/**
 * Names of the PVCs that a StatefulSet creates from a claim template for pods 0 to `replicas` - 1.
 */
export function claimNames(template: string, set: string, replicas: number): string[] {
  return Array.from({ length: replicas }, (_, ordinal) => claimName(template, set, ordinal));
}

/** Names of the PVCs of raft members `from` to `to` - 1. `data` is the name of the chart's claim template. */
export function memberClaims(set: string, from: number, to: number): string[] {
  return claimNames('data', set, to).slice(from);
}

/**
 * The pod number that a PVC of a claim template belongs to; undefined if it is not from this
 * template.
 */
export function ordinalOf(claim: string, template: string, set: string): number | undefined {
  const prefix = `${template}-${set}-`;
  const ordinal = claim.slice(prefix.length);
  return claim.startsWith(prefix) && /^\d+$/.test(ordinal) ? Number(ordinal) : undefined;
}
