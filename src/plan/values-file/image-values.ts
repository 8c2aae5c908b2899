import { isDeepStrictEqual } from 'node:util';
import { getNode, leaves, type Path, type Tree } from '../../values/tree.ts';

/** Whether a value chooses an image. A CI job usually gives that by flag, beside the files. */
export const choosesImage = (path: Path): boolean =>
  /(?:^|\.)image(?:Registry|\.repository|\.tag|\.digest)?$/.test(path.join('.'));

/** Whether nothing but an image differs in this value, which may be a list of containers. */
export const differOnlyInImage = (one: Tree, other: Tree, path: Path): boolean =>
  [one, other]
    .flatMap((tree) => [...leaves(getNode(tree, path) ?? null, path)])
    .every(
      (leaf) =>
        choosesImage(leaf.path) ||
        isDeepStrictEqual(getNode(one, leaf.path) ?? null, getNode(other, leaf.path) ?? null),
    );
