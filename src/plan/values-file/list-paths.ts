import { printPath, summarisePaths } from '../../values/path.ts';
import type { Path } from '../../values/tree.ts';

/** Names values in one line. A long list still names every top-level value. */
export function listPaths(values: readonly { readonly path: Path }[]): string {
  return summarisePaths(values.map(({ path }) => path))
    .map(printPath)
    .join(', ');
}
