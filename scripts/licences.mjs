import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** @typedef {import('./bundled-packages.mjs').BundledPackage} BundledPackage */

const notice = /^(licen[cs]e|notice|copying)(-mit)?(\.(md|txt))?$/i;

/**
 * Packages without a licence file, and a package with the same licence and holder. yoga-layout and
 * React are both Meta's, under the MIT licence.
 */
const elsewhere = { 'node_modules/yoga-layout': 'node_modules/react' };

/**
 * Collects the notices of all bundled libraries. Their licences require them in every copy.
 * @param {string} root the checkout
 * @param {readonly BundledPackage[]} packages
 * @returns {Promise<string>}
 * @throws (the build) where a library has no notice in its package
 */
export async function licenceNotices(root, packages) {
  const notices = await Promise.all(packages.map((one) => noticeOf(root, one)));
  const head =
    'The program in this folder holds code of these libraries, each under its licence:\n';
  return [head, ...byText(notices)].join(`\n${'-'.repeat(80)}\n\n`);
}

/**
 * Groups libraries with the same licence text, so that each text appears once.
 * @param {readonly {library: string, text: string}[]} notices
 */
function byText(notices) {
  const texts = new Set(notices.map(({ text }) => text));
  return [...texts]
    .map((text) => {
      const libraries = notices.filter((notice) => notice.text === text);
      const names = [...new Set(libraries.map(({ library }) => library))].sort();
      return `${names.join('\n')}\n\n${text}\n`;
    })
    .sort();
}

/**
 * @param {string} root
 * @param {BundledPackage} bundled
 */
async function noticeOf(root, { folder, name, version, license }) {
  const place = join(root, Object.entries(elsewhere).find(([at]) => at === folder)?.[1] ?? folder);
  const files = (await readdir(place)).filter((file) => notice.test(file)).sort();
  if (files.length === 0)
    throw new Error(`${folder} is bundled, and has no file with its licence (${license})`);
  const texts = await Promise.all(
    files.map(async (file) => (await readFile(join(place, file), 'utf8')).trim()),
  );
  return { library: `${name} ${version} (${license})`, text: texts.join('\n\n') };
}
