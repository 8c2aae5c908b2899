import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { cacheLab } from '../../support/cached-lab.ts';
import { expectMode } from '../../support/file-mode.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { pipeline } from '../../support/pipeline.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const slow = { tags: 'slow' };

const password = 'hunter2secret';
const kept = 'xerv-values-lab-xerv-xerv-kept.yaml';
const copy = 'xerv-hello-pipeline.yaml';
const variable = (name: string) => `extraEnv: [{name: ${name}, value: ${password}}]\n`;
const adviceIn = (text: string): string =>
  /Install again.*: create-xerv-deploy (.*)/.exec(text)?.[1] ?? 'no advice';

/** Returns the text of all that `git add -A` stages. */
function staged({ directory }: Lab): string {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: directory, stdio: 'pipe' });
  git('init');
  git('add', '-A');
  return git('diff', '--cached').toString();
}

function expectRestored(lab: Lab): void {
  const { containers, volumes } = lab.api.find('Deployment', 'xerv')?.spec.template.spec ?? {};
  expect(JSON.stringify(containers)).toContain(password);
  expect(JSON.stringify(volumes)).toContain('xerv-hello-pipeline-');
}

/** Installs from files that only a CI job had. */
async function install(name: string): Promise<Lab> {
  const lab = await openLab();
  const files = { 'secrets.yaml': variable(name), 'flow.yaml': `${pipeline}# ${password}\n` };
  for (const [file, text] of Object.entries(files)) writeFileSync(join(lab.directory, file), text);
  await lab.run('install --persistence -f secrets.yaml --pipeline flow.yaml --yes');
  for (const file of Object.keys(files)) rmSync(join(lab.directory, file));
  return lab;
}

describe.each(['DB_PASSWORD', 'STRIPE_SK'])('an uninstall of a release with %s', (name) => {
  const installed = cacheLab(() => install(name));

  test('saves files that Git ignores, and the advised command copies nothing out of them', async () => {
    const lab = await installed();
    const advice = adviceIn((await lab.run('uninstall --yes')).text);
    expect(await lab.run(`${advice} --yes`)).toMatchObject({ code: 0 });
    expectRestored(lab);
    expectNoSecret(staged(lab), password);
  });

  test('leaves files that Reinstall finds', async () => {
    const lab = await installed();
    await lab.run('uninstall --yes');
    await lab.wizard(['Reinstall', 'hello', 'y'], '--context lab');
    expectRestored(lab);
    expectNoSecret(staged(lab), password);
  });
});

test('a folder that the user already has becomes private, and keeps its rules', slow, async () => {
  const lab = await install('DB_PASSWORD');
  const folder = join(lab.directory, 'xerv-private');
  mkdirSync(folder, { mode: 0o755 });
  writeFileSync(join(folder, '.gitignore'), '*\n!*.yaml');

  const { stdout } = await lab.run('uninstall --yes');
  expect(adviceIn(stdout)).toMatch(/-f \S*xerv-private\S+ --pipeline \S*xerv-private/);
  expectNoSecret(staged(lab), password);
  expect(readFileSync(join(folder, '.gitignore'), 'utf8')).toBe('*\n!*.yaml\n*\n');
  expectMode(folder, 0o700);
  for (const file of [kept, copy]) expectMode(join(folder, file), 0o600);
});

test(
  'Reinstall finds the files where 0.24.0 saved them, and newer private ones outrank them',
  slow,
  async () => {
    const lab = await install('DB_PASS');
    await lab.run('uninstall --yes');
    const folder = join(lab.directory, 'xerv-private');
    for (const file of [kept, copy]) renameSync(join(folder, file), join(lab.directory, file));
    rmSync(folder, { recursive: true });
    await lab.wizard(['Reinstall', 'hello', 'y'], '--context lab');
    expectRestored(lab);

    await lab.run('uninstall --yes');
    const advice = adviceIn((await lab.run('status')).text);
    expect(advice).toMatch(/-f \S*xerv-private/);
  },
);

test('the private file stays up to date after the password has left the values', slow, async () => {
  const lab = await install('DB_PASSWORD');
  await lab.run(`${adviceIn((await lab.run('uninstall --yes')).text)} --yes`);
  editRecord(lab.api, 1, ({ config }) => Object.assign(config, { extraEnv: [] }));
  await lab.run('uninstall --yes');
  expectNoSecret(readFileSync(join(lab.directory, 'xerv-private', kept), 'utf8'), password);
});

test('the wizard saves a password that the team’s file lacks', slow, async () => {
  const lab = await openLab();
  writeFileSync(join(lab.directory, 'prod.yaml'), 'persistence: {enabled: true}');
  await lab.run('install -f prod.yaml --yes --values-out /dev/null');
  await lab.run(`upgrade --set extraEnv[0].name=DB_PASS,extraEnv[0].value=${password} --yes`);
  await lab.wizard(['Uninstall', 'Keep 1 volume', 'y'], '--context lab');
  expect(readFileSync(join(lab.directory, 'xerv-private', kept), 'utf8')).toContain(password);
});

test('the numbered copy of an ignored file with a variable is ignored, too', async () => {
  const lab = await openLab();
  writeFileSync(join(lab.directory, '.gitignore'), 'secrets*.yaml\n');
  writeFileSync(join(lab.directory, 'secrets.yaml'), variable('STRIPE_SK'));
  await lab.run('render --values-out secrets.yaml');
  expect(readdirSync(join(lab.directory, 'xerv-private'))).toContain('secrets.yaml.1');
  expectNoSecret(staged(lab), password);
});

test('an uninstall saves the values under the longest names, too', slow, async () => {
  const lab = await openLab();
  const context = `arn:aws:eks:eu-central-1:123456789012:cluster/${'c'.repeat(190)}`;
  const path = lab.env.KUBECONFIG ?? '';
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll(/\blab\b/g, context));
  writeFileSync(join(lab.directory, 'secrets.yaml'), variable('DB_PASS'));
  const target = `--context ${context}`;
  await lab.run(`install -f secrets.yaml --persistence ${target} --yes`);

  const { text } = await lab.run(`uninstall ${target} --yes`);
  expect(adviceIn(text), text).toMatch(/-f \S*xerv-private/);
  expect(text).not.toContain('not saved');
});

describe('an uninstall that cannot save a password', () => {
  const installed = cacheLab(() => install('DB_PASS'));
  const block = ({ directory }: Lab) => writeFileSync(join(directory, 'xerv-private'), '');

  test('advises helm’s `get values`, because ours masks it', slow, async () => {
    const lab = await installed();
    block(lab);
    const { text } = await lab.run('uninstall --dry-run');
    expect(text).toMatch(/print them first: helm .*get values xerv -n xerv --revision 1 -o yaml/);
  });

  test('removes nothing if the review has promised the file', async () => {
    const lab = await installed();
    lab.onPrint((text) => text.includes('saved to') && block(lab));
    const { code, text } = await lab.run('uninstall --yes');
    expect(code, text).not.toBe(0);
    expect(text).toContain('Nothing was removed.');
    expect(lab.api.names('Deployment')).toEqual(['xerv']);

    lab.onPrint(() => {});
    rmSync(join(lab.directory, 'xerv-private'));
    await lab.run('uninstall --yes');
    expect(readFileSync(join(lab.directory, 'xerv-private', kept), 'utf8')).toContain(password);
  });
});

test.each([
  ['DB_PASSWORD', 2],
  ['TZ', 0],
])(
  'if the values with %s cannot be saved, uninstall --yes exits with %d',
  slow,
  async (name, code) => {
    const lab = await install(name);
    // Root may write to any folder, but cannot create one where a file is.
    writeFileSync(join(lab.directory, 'xerv-private'), '');

    const first = await lab.run('uninstall --yes');
    expect(first, first.text).toMatchObject({ code });
    expect(first.text).toContain('cannot be saved');
    if (code === 0) return;
    expect(first).toMatchObject({ writes: [], text: expect.stringContaining('--confirm=xerv') });
    expect(await lab.run('uninstall --confirm=xerv')).toMatchObject({ code: 0 });
  },
);
