/** A segment of a path in a plan: a key, or the name of a list entry. */
export type Segment = { readonly key: string } | { readonly entry: string };

/** Splits a path such as `spec.template.spec.containers[xerv].image`. */
export function segmentsOf(path: string): readonly Segment[] {
  return [...path.matchAll(/\[([^\]]*)\]|"([^"]*)"|([\w-]+)/g)].map(
    ([, entry, quoted, key = '']) => (entry === undefined ? { key: quoted ?? key } : { entry }),
  );
}

/** The key at which a path ends. It is empty if the path ends at a list entry. */
export function lastKeyOf(path: string): string {
  const last = segmentsOf(path).at(-1);
  return last && 'key' in last ? last.key : '';
}

/** The names of the list entries on a path. */
export const entriesOf = (path: string): readonly string[] =>
  segmentsOf(path).flatMap((segment) => ('entry' in segment ? segment.entry : []));
