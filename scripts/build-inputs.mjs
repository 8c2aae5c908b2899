// Tells whether the build is current. It needs no npm package, so the set-up can ask before it has any.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const inputFolders = ['src', 'charts/xerv'];
const inputFiles = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  ...['build', 'bundled-packages', 'licences', 'sbom', 'segmenter'].map(
    (name) => `scripts/${name}.mjs`,
  ),
];

/** A build writes the digest of its inputs there as its last step. */
export const digestFile = 'dist/inputs.sha256';

/** @param {string} root the checkout */
export function digestInputs(root) {
  const inFolders = inputFolders
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)));

  const hash = createHash('sha256');
  for (const file of [...inputFiles, ...inFolders.sort()])
    hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest('hex');
}

/** @param {string} root the checkout */
export function isBuildCurrent(root) {
  return (
    [digestFile, 'dist/main.js', 'charts/xerv.tgz'].every((file) => existsSync(join(root, file))) &&
    readFileSync(join(root, digestFile), 'utf8') === digestInputs(root)
  );
}
