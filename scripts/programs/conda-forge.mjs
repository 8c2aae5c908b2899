import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { run } from '../run.mjs';

/** Where to get a conda client, for messages. */
export const MICROMAMBA =
  'https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html';

/**
 * The clients take the same arguments. Where the shell has micromamba or conda as a function, a
 * variable names the program, which need not be on the PATH.
 * @returns {Promise<string | undefined>} the program that installs from conda-forge, if there is one
 */
export async function findCondaClient() {
  const { MAMBA_EXE, CONDA_EXE } = process.env;
  for (const client of ['micromamba', 'mamba', 'conda', MAMBA_EXE, CONDA_EXE])
    if (client && (await run(client, ['--version'], { capture: true })).code === 0) return client;
  return undefined;
}

/**
 * @typedef {object} CondaPackage
 * @property {string} spec NAME=VERSION
 * @property {readonly string[]} files the files or folders to keep, as paths in the package
 */

/**
 * Installs packages of conda-forge into a folder, without what they depend on: made for Go
 * programs, which run alone and from any path.
 * @template {CondaPackage} Package
 * @param {string} client from findCondaClient
 * @param {readonly Package[]} packages
 * @param {string} folder gets their files
 * @returns {Promise<{missing: Package[], reason: string}>} missing: those that could not be
 *   installed, such as packages that conda-forge lacks for this system
 */
export async function installFromCondaForge(client, packages, folder) {
  const environment = join(folder, 'environment');
  const downloads = join(folder, 'downloads');
  /** @type {Package[]} */
  const missing = [];
  let reason = '';
  /** @param {readonly Package[]} wanted */
  const install = async (wanted) => {
    const args = ['create', '--yes', '--no-deps', '--prefix', environment];
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    const { code, stderr } = await run(
      client,
      [...args, ...channel, ...wanted.map(({ spec }) => spec)],
      // Not the user's package cache: micromamba installs broken files from there without an error.
      { capture: true, env: { ...process.env, CONDA_PKGS_DIRS: downloads } },
    );
    if (code === 0)
      for (const path of wanted.flatMap(({ files }) => files))
        await rename(locate(environment, path), join(folder, basename(path)));
    else reason = stderr.trim();
    await rm(environment, { recursive: true, force: true });
    return code === 0;
  };
  // All at once is quicker; one by one shows which of them are missing.
  if (!(await install(packages)))
    for (const one of packages)
      if (packages.length === 1 || !(await install([one]))) missing.push(one);
  await rm(downloads, { recursive: true, force: true });
  return { missing, reason };
}

/**
 * On Windows, helm and kubectl are below Library, but etcd is not.
 * @param {string} environment
 * @param {string} path in a package
 */
function locate(environment, path) {
  const inLibrary = join(environment, 'Library', path);
  return existsSync(inLibrary) ? inLibrary : join(environment, path);
}

/** @param {string} name of a program */
export const executable = (name) => (process.platform === 'win32' ? `${name}.exe` : name);

/**
 * Where packages of conda-forge have their programs.
 * @param {readonly string[]} names
 */
export function programFiles(names) {
  return names.map((name) => `bin/${executable(name)}`);
}
