import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { deployedValues } from './helm.ts';
import { type Lab, openLab } from './lab.ts';
import { outputOf } from './output-of.ts';

// A team that deploys the release `xerv` from its own files.

export async function save({ directory }: Lab, name: string, text: string): Promise<void> {
  await mkdir(dirname(join(directory, name)), { recursive: true });
  await writeFile(join(directory, name), text);
}

export const read = ({ directory }: Lab, name: string) => readFile(join(directory, name), 'utf8');

export const remove = ({ directory }: Lab, name: string) => rm(join(directory, name));

export const labelsOf = ({ api }: Lab) => deployedValues(api).podLabels;

export const both = '-f base.yaml -f prod.yaml';

/** The team's job. */
export const job = `install ${both} --yes`;

/** Opens a lab in which the job has run once, with these flags. No command saves a values file. */
export async function openTeam(flags = ''): Promise<Lab> {
  const lab = await openLab();
  lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
  await save(lab, 'base.yaml', 'podLabels: {team: shop, tier: test}');
  await save(lab, 'prod.yaml', 'podLabels: {tier: prod}');
  await save(lab, 'staging.yaml', 'podLabels: {tier: staging}');
  await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
  await outputOf(lab, `${job} ${flags}`);
  return lab;
}

/** Runs a deploy that must stop for a hotfix or a rollback, and returns its output. */
export async function expectHotfix(lab: Lab, line: string): Promise<string> {
  const text = await outputOf(lab, line, 2);
  // A job's log may show only the final error, so that must say what to do.
  expect(text).toMatch(/needs --confirm=xerv:\S*hotfix.*create-xerv-deploy update-files/s);
  return text;
}
