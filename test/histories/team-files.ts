import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseDocument, stringify } from 'yaml';
import { runCommand } from '../support/run-command.ts';

export const environments = ['staging', 'prod'] as const;
export type Environment = (typeof environments)[number];

/** Every secret in the team's files begins with this. helm stores it, because it is a value. */
export const teamSecret = 'swordfish4team';
/** Git ignores this folder, so each person has a copy. */
export const secretsFolder = 'secrets';

const login = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'xerv-login' } };

/** The ways in which values can hold a secret. */
const forms = {
  extraEnv: (value) => ({ extraEnv: [{ name: 'API_TOKEN', value }] }),
  stringData: (value) => ({ extraObjects: [{ ...login, stringData: { login: value } }] }),
  data: (value) => ({ extraObjects: [{ ...login, data: { login: btoa(value) } }] }),
  template: (value) => ({
    extraObjects: [`${stringify(login)}data:\n  login: {{ "${value}" | b64enc }}\n`],
  }),
} satisfies Record<string, (value: string) => object>;

export type SecretForm = keyof typeof forms;
export const secretForms = Object.keys(forms) as SecretForm[];

/** The files that only the team may change. */
const userFiles = {
  'base.yaml': '# For all environments\npodLabels:\n  team: orders\n',
  'staging.yaml': 'podLabels:\n  stage: staging\n',
  'prod.yaml': 'podLabels:\n  stage: prod\n',
};

let secrets = 0;

/** Replaces a file of secrets with one that holds a new secret. */
export async function writeSecret(clone: string, file: string, form: SecretForm): Promise<void> {
  const path = join(clone, file);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, stringify(forms[form](`${teamSecret}-${++secrets}`)), { mode: 0o600 });
}

async function git(directory: string, ...args: string[]): Promise<string> {
  const identity = ['-c', 'user.name=Team', '-c', 'user.email=team@example.com'];
  const { code, stdout, stderr } = await runCommand('git', [...identity, ...args], {
    cwd: directory,
    env: { GIT_CONFIG_NOSYSTEM: '1' },
  });
  if (code !== 0) throw new Error(`git ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout;
}

/** Makes a repository with the team's files, and a clone of it in a folder for each person. */
export async function createClones(root: string, people: readonly string[]): Promise<void> {
  const first = join(root, 'first');
  await git(root, 'init', first);
  const ignored = '/*\n!/.gitignore\n!/xerv-values*.yaml\n';
  for (const [name, text] of Object.entries({ ...userFiles, '.gitignore': ignored }))
    await writeFile(join(first, name), text);
  await git(first, 'add', '--force', '.');
  await git(first, 'commit', '--message=Start');
  await git(root, 'clone', '--bare', first, 'origin');
  for (const person of people) await git(root, 'clone', 'origin', person);
}

export async function commitValue(clone: string, file: string, key: string, value: string) {
  const path = join(clone, file);
  const document = parseDocument(await readFile(path, 'utf8'));
  document.setIn(key.split('.'), value);
  await writeFile(path, document.toString());
  await git(clone, 'commit', '--allow-empty', `--message=Set ${key}`, file);
}

/** Commits the files that the program wrote, pulls and pushes. The pulled side wins a conflict. */
export async function pullAndPush(clone: string): Promise<void> {
  await git(clone, 'add', '--all');
  await git(clone, 'commit', '--allow-empty', '--message=Save the values');
  await git(clone, 'pull', '--no-rebase', '--no-edit', '--strategy-option=theirs');
  await git(clone, 'push');
}

/** The team commits each edit at once, so the program has made any change that Git shows. */
export async function changedUserFiles(clone: string): Promise<string[]> {
  const names = await git(clone, 'diff', '--name-only', '--', ...Object.keys(userFiles));
  return names.split('\n').filter(Boolean);
}
