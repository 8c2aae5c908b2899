import { isDeepStrictEqual } from 'node:util';
import { apiKeyPath } from '../../values/api-key.ts';
import { compareValues } from '../../values/edits.ts';
import { originOf } from '../../values/layers.ts';
import { isPipelineSecret } from '../../values/pipeline.ts';
import { backendOfSecret } from '../../values/secrets.ts';
import { getNode, hasNode, type Path, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';

/** The keys that this program writes to refer to a Secret. */
const referenceKeys = ['existingSecret', 'existingSecretKey', 'secretKeys', 'url'];

/**
 * Returns the paths of the values that a draft has only from the live release. It leaves out what
 * no file of the user would hold: references to our Secrets, values taken from the live objects, and the
 * switch of the API key, which stays as it is if the files are silent.
 */
export function findInherited({ layers, values, overrides, manualValues }: Draft): Path[] {
  return compareValues({}, values)
    .map(({ path }) => path)
    .filter(
      (path) =>
        originOf(layers, path)?.kind === 'live' &&
        getNode(values, path) !== null &&
        !hasNode(overrides.values, path) &&
        !hasNode(manualValues, path) &&
        !isDeepStrictEqual(path, apiKeyPath('enabled')) &&
        !refersToOwnSecret(values, path),
    );
}

/** Whether a value leads to a Secret that this program has made for a URL or a pipeline. */
export function refersToOwnSecret(values: Tree, path: Path): boolean {
  return path.some((key, index) => {
    if (!referenceKeys.includes(String(key))) return false;
    const name = getNode(values, [...path.slice(0, index), 'existingSecret']);
    return typeof name === 'string' && (isPipelineSecret(name) || Boolean(backendOfSecret(name)));
  });
}
