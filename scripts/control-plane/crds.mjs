import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitFor } from './api.mjs';

/**
 * Installs the CRDs of add-ons and waits until they are established.
 * @param {import('./api.mjs').Client} client
 * @param {string | undefined} crdsDirectory from ensureControlPlane: a folder for each add-on
 * @param {readonly string[]} names of add-ons, see crds.json
 */
export async function applyCrds(client, crdsDirectory, names) {
  if (!crdsDirectory) throw new Error('no crdsDirectory was given');
  const documents = (
    await Promise.all(names.map((name) => readDocuments(join(crdsDirectory, name))))
  ).flat();
  const pathOf = (/** @type {string} */ name) =>
    `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`;
  await Promise.all(documents.map(({ name, text }) => client.apply(pathOf(name), text)));
  // One after the other: they are large, and asking for all at once would hold up the server.
  for (const { name } of documents) await waitForKind(client, pathOf(name));
}

/**
 * @param {string} folder
 * @returns {Promise<{name: string, text: string}[]>}
 */
async function readDocuments(folder) {
  const files = (await readdir(folder)).filter((name) => name.endsWith('.yaml'));
  const texts = await Promise.all(files.map((name) => readFile(join(folder, name), 'utf8')));
  return texts
    .flatMap((text) => text.split(/^---$/m))
    .filter((text) => /^kind: CustomResourceDefinition$/m.test(text))
    .map((text) => {
      // In each of these files, only the CRD's own `name` is indented by two spaces.
      const name = /^ {2}name: (\S+)$/m.exec(text)?.[1];
      if (!name) throw new Error(`a CRD without a name in ${folder}`);
      return { name, text };
    });
}

/**
 * @param {import('./api.mjs').Client} client
 * @param {string} path of its CRD
 */
export function waitForKind(client, path) {
  const isServed = async () => {
    const { body } = await client.get(path);
    const established = body.status?.conditions?.find(
      (/** @type {any} */ { type }) => type === 'Established',
    );
    return established?.status === 'True' || undefined;
  };
  return waitFor(`the kind of ${path}`, isServed, { timeout: 60_000, interval: 100 });
}
