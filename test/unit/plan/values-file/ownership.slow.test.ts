// @module-tag slow
// Whose values file is this? Each row runs one command beside one file, which holds `--memory 3Gi`.

import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { withoutHeaders } from '../../../../src/values/file/header.ts';
import { type Lab, openLab } from '../../../support/memory/lab.ts';

const otherCluster = (text: string) => text.replace(/cluster: \w{8}/, 'cluster: 00000000');

/** What the header names, seen from release xerv on this context. */
const headers: Record<string, { context: string; edit: (text: string) => string }> = {
  none: { context: 'kind-kind', edit: withoutHeaders },
  own: { context: 'kind-kind', edit: (text) => text },
  previous: { context: 'kind-kind', edit: otherCluster },
  // k3s gives every cluster this name.
  namesake: { context: 'default', edit: otherCluster },
  cluster: {
    context: 'kind-kind',
    edit: (text) => otherCluster(text).replaceAll('kind-kind', 'kind-two'),
  },
  release: { context: 'kind-kind', edit: (text) => text.replace('release: xerv', 'release: two') },
};

const files: Record<string, string> = {
  first: 'xerv-values.yaml',
  renamed: 'dev.yaml',
  below: 'deploy/xerv-values.yaml',
};

/** The commands that have made the release, from another folder. */
const releases: Record<string, readonly string[]> = {
  nothing: [],
  same: ['install --memory 3Gi'],
  other: ['install --memory 5Gi'],
};

/** A command with `here` names the cluster. For `fix`, the file also gets a misspelt StorageClass. */
const commands: Record<string, string> = {
  install: 'install --memory 4Gi --yes',
  upgrade: 'upgrade --memory 4Gi --yes',
  'install -f': 'install -f FILE --yes',
  'install -f here': 'install -f FILE --context CONTEXT --yes',
  'change -f here': 'install -f FILE --memory 4Gi --context CONTEXT --yes',
  'merge -f here': 'upgrade -f FILE --context CONTEXT --yes',
  'plan -f here': 'plan -f FILE --memory 4Gi --context CONTEXT',
  'fix -f here': 'check -f FILE --context CONTEXT --fix',
  status: 'status',
};

/** All that a command can say about the file's owner. A group holds the file that the text names. */
const warnings: Record<string, RegExp> = {
  refuses: /It must not change/,
  'mix-up': /Warning: .* This command is for/,
  'not yours': /holds the values of another .*\n.*--values-out/,
  taken: /the usual file is taken|holds the values of another .* This release’s values go to/,
  'goes to': /belongs to .* This release’s values go to (\S+)\./,
  'old header': /The header of \S+ still names/,
  'takes over': /takes it over/,
  edit: /After an edit +\S+ install -f (?!\.\/xerv-values|dev\.yaml|xerv-values)(\S+)/,
};

const table = `
header   | file    | installed | command         | files written      | warnings                       | exit

none     | first   | nothing   | install         | first, first.1     |                                | 0
none     | first   | nothing   | install -f      |                    |                                | 0
none     | first   | other     | install         | first, first.1     |                                | 0
none     | first   | other     | upgrade         | first              |                                | 0
none     | first   | other     | install -f      |                    |                                | 0
none     | first   | other     | fix -f here     | first, first.1     |                                | 0
none     | renamed | nothing   | install -f      |                    |                                | 0
none     | renamed | other     | install -f      |                    |                                | 0
none     | renamed | other     | fix -f here     | renamed, private.1 |                                | 0

own      | first   | nothing   | install         | first, first.1     |                                | 0
own      | first   | nothing   | install -f      |                    |                                | 0
own      | first   | other     | install         | first, first.1     |                                | 0
own      | first   | other     | upgrade         | first              |                                | 0
own      | first   | other     | install -f      |                    |                                | 0
own      | first   | other     | fix -f here     | first, first.1     |                                | 0
own      | renamed | nothing   | install -f      |                    |                                | 0
own      | renamed | other     | install -f      |                    |                                | 0
own      | renamed | other     | fix -f here     | renamed, private.1 |                                | 0
own      | below   | nothing   | install -f      | first              | edit below                     | 0
own      | below   | other     | install -f      |                    |                                | 0

previous | first   | nothing   | install         | first, first.1     | takes over                     | 0
previous | first   | nothing   | install -f      | first              | takes over                     | 0
previous | first   | nothing   | install -f here | first              | takes over                     | 0
previous | first   | nothing   | change -f here  | first              | takes over                     | 0
previous | first   | nothing   | plan -f here    |                    |                                | 0
previous | first   | nothing   | fix -f here     | first, first.1     |                                | 0
previous | first   | same      | install         | first              |                                | 0
previous | first   | same      | upgrade         | first              |                                | 0
previous | first   | same      | install -f      | first              | takes over                     | 0
previous | first   | same      | install -f here | first              | takes over                     | 0
previous | first   | same      | change -f here  | first              | takes over                     | 0
previous | first   | same      | merge -f here   | first              | takes over                     | 0
previous | first   | same      | plan -f here    |                    | goes to first                  | 0
previous | first   | same      | fix -f here     | second             |                                | 0
previous | first   | other     | install         |                    |                                | 0
previous | first   | other     | upgrade         |                    |                                | 0
previous | first   | other     | install -f      |                    | refuses                        | 2
previous | first   | other     | install -f here | first              | takes over                     | 0
previous | first   | other     | change -f here  |                    |                                | 0
previous | first   | other     | merge -f here   | first              | takes over                     | 0
previous | first   | other     | plan -f here    |                    |                                | 0
previous | first   | other     | fix -f here     | second             |                                | 0
previous | first   | other     | status          |                    |                                | 0
previous | renamed | nothing   | install -f      |                    |                                | 0
previous | renamed | nothing   | fix -f here     | renamed, private.1 |                                | 0
previous | renamed | other     | install -f      |                    | refuses                        | 2
previous | renamed | other     | install -f here |                    | old header                     | 0
previous | renamed | other     | fix -f here     |                    | not yours                      | 2
previous | below   | nothing   | install -f      | first              |                                | 0
previous | below   | nothing   | fix -f here     | below, below.1     |                                | 0
previous | below   | other     | install -f      |                    | refuses                        | 2
previous | below   | other     | install -f here |                    |                                | 0
previous | below   | other     | fix -f here     |                    | not yours                      | 2

namesake | first   | nothing   | install         | second             | taken                          | 0
namesake | first   | nothing   | install -f      | second             | taken, goes to second          | 0
namesake | first   | nothing   | plan -f here    |                    | goes to second                 | 0
namesake | first   | other     | upgrade         |                    |                                | 0
namesake | first   | other     | install -f      |                    | refuses                        | 2
namesake | first   | other     | install -f here |                    | refuses                        | 2
namesake | first   | other     | fix -f here     | second             |                                | 0
namesake | first   | other     | status          |                    |                                | 0
namesake | renamed | nothing   | install -f      |                    | old header                     | 0
namesake | renamed | other     | install -f here |                    | refuses                        | 2
namesake | renamed | other     | fix -f here     |                    | not yours                      | 2

cluster  | first   | nothing   | install         | second             | taken                          | 0
cluster  | first   | nothing   | install -f      | second             | taken, goes to second          | 0
cluster  | first   | nothing   | plan -f here    |                    | goes to second                 | 0
cluster  | first   | other     | upgrade         |                    |                                | 0
cluster  | first   | other     | install -f      |                    | refuses                        | 2
cluster  | first   | other     | install -f here |                    | refuses                        | 2
cluster  | first   | other     | fix -f here     | second             |                                | 0
cluster  | first   | other     | status          |                    |                                | 0
cluster  | renamed | nothing   | install -f      |                    | old header                     | 0
cluster  | renamed | other     | install -f here |                    | refuses                        | 2
cluster  | renamed | other     | fix -f here     |                    | not yours                      | 2

release  | first   | nothing   | install         | second             | taken                          | 0
release  | first   | nothing   | install -f      | second             | taken, goes to second          | 0
release  | first   | nothing   | plan -f here    |                    | goes to second                 | 0
release  | first   | other     | upgrade         |                    |                                | 0
release  | first   | other     | install -f      |                    | refuses                        | 2
release  | first   | other     | install -f here |                    | refuses                        | 2
release  | first   | other     | fix -f here     | second             | mix-up                         | 0
release  | first   | other     | status          |                    | mix-up                         | 0
release  | renamed | nothing   | install -f      |                    | old header                     | 0
release  | renamed | other     | install -f here |                    | refuses                        | 2
release  | renamed | other     | fix -f here     |                    | mix-up, not yours              | 2
`;

let savedText: Promise<string> | undefined;

/** The file that an install on kind-kind saves. */
async function saveValues(): Promise<string> {
  const lab = await openOn('kind-kind', []);
  await lab.run('install --memory 3Gi --yes');
  return readFile(join(lab.directory, 'xerv-values.yaml'), 'utf8');
}

async function openOn(context: string, history: readonly string[]): Promise<Lab> {
  const lab = await openLab(...history);
  const { KUBECONFIG = '' } = lab.env;
  const kubeconfig = await readFile(KUBECONFIG, 'utf8');
  await writeFile(KUBECONFIG, kubeconfig.replaceAll('"lab"', `"${context}"`));
  return lab;
}

async function readFolder(folder: string): Promise<Map<string, string>> {
  const names = (await readdir(folder, { recursive: true })).filter((name) => /\.yaml/.test(name));
  const read = async (name: string) =>
    [name.replaceAll('\\', '/'), await readFile(join(folder, name), 'utf8')] as const;
  return new Map(await Promise.all(names.sort().map(read)));
}

/** Writes "first" for xerv-values.yaml, and "second" for the file that is named after the cluster. */
const shorten = (path: string): string =>
  path
    .replace(/^(?:\.\/)?xerv-values-(?:kind-kind|default)\.yaml/, 'second')
    .replace(/^(?:\.\/)?xerv-values\.yaml/, 'first')
    .replace(/^(?:\.\/)?dev\.yaml/, 'renamed')
    .replace(/^xerv-private\/dev\.yaml/, 'private')
    .replace(/^(?:\.\/)?deploy\/xerv-values\.yaml/, 'below');

async function runRow([header = '', file = '', release = '', command = '']: readonly string[]) {
  const { context = '', edit = String } = headers[header] ?? {};
  savedText ??= saveValues();
  const saved = await savedText;
  const lab = await openOn(context, releases[release] ?? []);
  const uid = lab.api.find('Namespace', 'kube-system')?.metadata.uid;
  const text = saved.replace(/cluster: \S+/, `cluster: ${uid}`).replaceAll('kind-kind', context);
  const name = files[file] ?? '';
  const path = join(lab.directory, name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, edit(text));
  if (command.startsWith('fix'))
    await appendFile(path, 'persistence: {enabled: true, storageClass: standart}\n');

  const before = await readFolder(lab.directory);
  const line = commands[command] ?? '';
  const result = await lab.run(line.replace('FILE', name).replace('CONTEXT', context));
  const after = await readFolder(lab.directory);

  const written = [...after].filter(([one, content]) => before.get(one) !== content);
  const said = Object.entries(warnings).flatMap(([id, pattern]) => {
    const [found, named] = pattern.exec(result.text) ?? [];
    return found ? [[id, ...(named ? [shorten(named)] : [])].join(' ')] : [];
  });
  const ending = [
    written.map(([one]) => shorten(one)).join(', '),
    said.join(', '),
    `${result.code}`,
  ];
  return { ending, text: result.text };
}

for (const line of table.trim().split('\n').slice(1).filter(Boolean)) {
  const cells = line.split('|').map((cell) => cell.trim());
  const [header, file, release, command] = cells;
  const name = `header ${header}, file ${file}, installed ${release}: ${command}`;
  test(name, async () => {
    const { ending, text } = await runRow(cells);
    expect(ending, text).toEqual(cells.slice(4));
  });
}
