import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Problem } from '../../base/errors.ts';
import { suggest } from '../../base/suggest.ts';
import { comparePresets, type PresetFile, parsePreset } from '../../values/presets.ts';

/** All presets of the package, complete ones before additions. */
export async function readPresets(packageRoot: string): Promise<readonly PresetFile[]> {
  const files = (await readdir(join(packageRoot, 'presets'))).filter((file) =>
    file.endsWith('.yaml'),
  );
  const presets = await Promise.all(files.map((file) => parseFile(packageRoot, file.slice(0, -5))));
  return presets.sort(comparePresets);
}

/** Reads a preset, or returns undefined if no preset has this name. */
export async function readPreset(
  packageRoot: string,
  name: string,
): Promise<PresetFile | undefined> {
  // A name must not be a path, which could lead out of the folder.
  if (!/^[a-z0-9-]+$/.test(name)) return undefined;
  return parseFile(packageRoot, name).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
}

/** The problem of a preset that does not exist. */
export function unknownPreset(name: string, known: readonly string[]): Problem {
  const part = name.toLowerCase();
  const near = suggest(name, known) ?? known.find((one) => part.length > 2 && one.includes(part));
  return {
    message: `There is no preset "${name}"${near ? `. Did you mean ${near}?` : ''}`,
    next: `The presets: ${known.join(', ')}`,
    where: '--preset',
  };
}

async function parseFile(packageRoot: string, name: string): Promise<PresetFile> {
  const text = await readFile(join(packageRoot, 'presets', `${name}.yaml`), 'utf8');
  return { ...parsePreset(name, text), text };
}
