import { randomBytes } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import type { Evidence, Model } from './model.ts';
import type { Run } from './program.ts';
import { readValuesFile, type World } from './world.ts';

/** Adds a label to the values file. It has no comment, whose loss alone would cause a copy. */
export async function addOwnLine(world: World, { ownLines }: Model): Promise<void> {
  const key = `mine-${randomBytes(4).toString('hex')}`;
  const document = parseDocument(await readValuesFile(world));
  document.setIn(['podLabels', key], 'kept');
  await writeFile(join(world.directory, 'xerv-values.yaml'), document.toString());
  ownLines.add(key);
  world.transcript.push(`$EDITOR xerv-values.yaml  # podLabels.${key}=kept`);
}

export const copiesNamedBy = ({ output }: Run): string[] =>
  output.match(/(?:xerv-private\/)?xerv-values\.yaml\.\d+/g) ?? [];

/** Reads the values file, and each copy that a command has named. */
export async function readKeptTexts({ world, model }: Evidence): Promise<string[]> {
  const names = await readdir(world.directory, { recursive: true });
  const copies = names.filter((name) => model.namedCopies.has(name));
  return Promise.all([
    readValuesFile(world),
    ...copies.map((name) => readFile(join(world.directory, name), 'utf8')),
  ]);
}

/** Yields each added line that none of these texts has. */
export function* lostOwnLines(
  { model, run, before }: Evidence,
  texts: readonly string[],
): Iterable<string> {
  for (const key of model.ownLines) {
    if (texts.some((text) => text.includes(`${key}: kept`))) continue;
    // A rollback by hand takes a deployed label out of the file, too.
    const isRolledBack = run.command === 'rollback' && before.revisions[0]?.text.includes(key);
    if (isRolledBack) model.ownLines.delete(key);
    else yield `The label ${key} is gone.`;
  }
}
