/** @typedef {{apiVersion: string, kind: string, metadata: {name: string, namespace?: string}}} Manifest */

/**
 * The path of an object. Every kind of the add-ons has a regular plural.
 * @param {Manifest} object
 */
export function pathOf({ apiVersion, kind, metadata: { name, namespace } }) {
  const root = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
  const plural = `${kind.toLowerCase()}${kind.endsWith('s') ? 'es' : 's'}`;
  return `${root}${namespace ? `/namespaces/${namespace}` : ''}/${plural}/${name}`;
}

/**
 * Applies the namespaces first, and then all other objects at once.
 * @param {import('../api.mjs').Client} client
 * @param {readonly Manifest[]} objects
 */
export async function applyAll(client, objects) {
  for (const isNamespace of [true, false])
    await Promise.all(
      objects
        .filter(({ kind }) => (kind === 'Namespace') === isNamespace)
        .map((object) => client.apply(pathOf(object), object)),
    );
}
