import { readdir } from 'node:fs/promises';
import { parse } from 'yaml';
import { cacheLab } from '../cached-lab.ts';
import { type Lab, openLab } from './lab.ts';
import { outputOf } from './output-of.ts';
import { read, save } from './team.ts';

// A team that deploys the release `xerv` from the file that its first install has saved.

export const file = 'xerv-values.yaml';
export const deploy = `install -f ${file} --yes`;
export const first = 'install --set podLabels.a=old,podLabels.b=old --yes';

export const openInstalled = cacheLab(async () => {
  const lab = await openLab();
  await outputOf(lab, first);
  return lab;
});

export async function edit(lab: Lab, from: string | RegExp, to: string): Promise<string> {
  const text = (await read(lab, file)).replace(from, to);
  await save(lab, file, text);
  return text;
}

export const labelsIn = async (lab: Lab, name = file) => parse(await read(lab, name)).podLabels;
export const copiesIn = async ({ directory }: Lab) =>
  (await readdir(directory, { recursive: true })).filter((name) => /\.\d+$/.test(name));
