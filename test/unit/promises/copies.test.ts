import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { chmod, rename, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { diffTrees, removesValue } from '../../../src/values/diff.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { expectMode } from '../../support/file-mode.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import type { Seen } from '../../support/memory/user.ts';

const slow = { tags: 'slow' };

const file = 'xerv-values.yaml';
const here = '--context lab';
const label = 'podLabels: {team: orders}\n';
const badImage = 'image: {repository: registry.example/unpullable}\n';
const variable = (name: string) => `extraEnv: [{name: ${name}, value: a}]\n`;
const inReview = (number = 1) => `A backup goes to ./${file}.${number}`;
const inOutcome = (number = 1) => `The old content of ./${file} is kept in ./${file}.${number}.`;
const outcomeOf = (stdout: string) => JSON.parse(stdout.trim().split('\n').at(-1) ?? '');

function withFiles(lab: Lab) {
  const path = join(lab.directory, file);
  const read = (suffix = '') => readFileSync(path + suffix, 'utf8');
  const copies = () =>
    readdirSync(lab.directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /\.\d+$/.test(name),
    );
  return { ...lab, path, read, copies };
}

const openInstalled = cacheLab(async (install: string) => {
  const lab = await openLab();
  await lab.run(`${install} --yes`);
  return lab;
});

/** Installs XERV, and adds lines to the values file. */
async function withEdit(lines: string, install = 'install --log-level warn') {
  const lab = withFiles(await openInstalled(install));
  appendFileSync(lab.path, lines);
  return lab;
}

const openApplied = cacheLab(async (lines: string, install?: string) => {
  const lab = await withEdit(lines, install);
  const { code, text } = await lab.run(`install -f ${file} --yes`);
  expect(code, text).toBe(0);
  return lab;
});

const withAppliedEdit = async (lines: string, install?: string) =>
  withFiles(await openApplied(lines, install));

test('a description that goes with its key needs no copy', async () => {
  const { run, read, copies } = await withEdit('');
  expect(read()).toContain('# How much XERV logs');
  await run('upgrade --set monitoring=null --yes');
  expect(read()).not.toContain('# How much XERV logs');
  expect(copies()).toEqual([]);
});

describe('a write of the whole file that loses a value', () => {
  const reset = 'upgrade --reset-values --log-level debug';

  test('keeps the old text in a copy, after the older copies', slow, async () => {
    const { run, read, path } = await withAppliedEdit(label);
    writeFileSync(`${path}.4`, 'older');
    await chmod(path, 0o644);
    const before = read();
    const { code, stdout } = await run(`${reset} --yes`);
    expect([code, read('.4'), read('.5')]).toEqual([0, 'older', before]);
    expect(read()).not.toContain('orders');
    for (const text of [inReview(5), inOutcome(5)]) expect(stdout).toContain(text);
    expectMode(path, 0o644);
    expectMode(`${path}.5`, 0o600);
  });

  test('names the copy in a dry run, and does not make it', async () => {
    const { run, copies } = await withAppliedEdit(label);
    expect((await run(`${reset} --dry-run`)).stdout).toContain(inReview());
    expect(copies()).toEqual([]);
  });

  test.each(['done', 'failed', 'cancelled'])(
    'names the copy in JSON if %s',
    slow,
    async (outcome) => {
      const { run, api, pressCtrlC } = await withAppliedEdit(label);
      api.onRequest = (request) => {
        if (!request.startsWith('helm upgrade') || outcome === 'done') return undefined;
        if (outcome === 'cancelled') pressCtrlC();
        return outcome === 'failed' ? 500 : undefined;
      };
      const { stdout } = await run(`${reset} --yes -o json`);
      expect(stdout).toContain(`Its old text stays in ./${file}.1.`);
      const copies = [{ file: `./${file}`, path: `./${file}.1` }];
      expect(outcomeOf(stdout)).toMatchObject({ outcome, copies });
    },
  );

  test('puts a copy with a password into the private folder', async () => {
    const { run } = await withAppliedEdit(
      'extraEnv: [{name: DB_PASSWORD, value: hunter2secret}]\n',
    );
    const { text } = await run(`${reset} --yes`);
    for (const verb of ['backup goes to', 'is kept in'])
      expect(text).toContain(`${verb} ./xerv-private/${file}.1`);
    expect(text).not.toContain('hunter2secret');
  });

  test.skipIf(process.platform === 'win32')('names the copy beside a link’s target', async () => {
    const { run, path, directory } = await withAppliedEdit(label);
    await rename(path, join(directory, 'real.yaml'));
    await symlink('real.yaml', path);
    const { stdout } = await run(`${reset} --yes`);
    for (const verb of ['backup goes to', 'is kept in'])
      expect(stdout).toMatch(new RegExp(`${verb} \\S*real\\.yaml\\.1`));
  });
});

describe('--rollback-on-failure', slow, () => {
  test('needs no copy of a file that the failed change created', async () => {
    const { run, copies } = withFiles(await openLab('install'));
    const line = 'upgrade --image registry.example/unpullable:1 --rollback-on-failure --yes';
    expect((await run(line)).text).toContain('is rolled back');
    expect(copies()).toEqual([]);
  });

  test('leaves the lines in the file, and names no copy', async () => {
    const { run, read, copies } = await withEdit(`# mine\n${badImage}`);
    const before = read();
    const { text } = await run(`install -f ${file} --rollback-on-failure --yes`);
    expect([read(), copies()]).toEqual([before, []]);
    expect(text).not.toContain('A backup goes to');
  });
});

describe('the wizard', slow, () => {
  const notesOf = (home: Seen | undefined) => home?.panel?.notes.map(({ text }) => text).join('\n');

  const reset = `${here} --reset-values --log-level debug`;

  test('names the copy in the review, on the home screen and at the end', async () => {
    const { wizard, read } = await withAppliedEdit(label);
    const { screens, last, stdout } = await wizard(['Review my changes', 'y', 'esc'], reset);
    expect(screens[1]?.text).toContain(inReview());
    for (const text of [notesOf(last), stdout]) expect(text).toContain(inOutcome());
    expect(read()).not.toContain('orders');
    expect(read('.1')).toContain(label);
  });

  test('keeps an edit and a copy that appear during the review', async () => {
    const { wizard, read, path } = await withAppliedEdit(label);
    const keys = ['Review my changes', 'y', 'esc'];
    const { last } = await wizard(({ verb }) => {
      if (verb) {
        writeFileSync(`${path}.1`, 'other');
        appendFileSync(path, 'podAnnotations: {late: edit}\n');
      }
      return keys.shift();
    }, reset);
    expect(notesOf(last)).toContain(inOutcome(2));
    expect(read('.1')).toBe('other');
    expect(read('.2')).toContain('late: edit');
  });

  test('names the copy when it only saves the values', async () => {
    const { wizard } = await withAppliedEdit(label);
    const { last, stdout } = await wizard(['Review my changes', 'w', 'y'], reset);
    expect(last?.text).toContain(inReview());
    expect(stdout).toContain(inOutcome());
  });

  test('names no copy if it has nothing to change', async () => {
    const { wizard } = await withEdit(label);
    const line = `${here} --log-level warn --values-out ${file}`;
    const { last } = await wizard(['Review my changes'], line);
    expect(notesOf(last)).toContain('The release has these settings');
    expect(notesOf(last)).not.toContain(inReview());
  });
});

test('a flag that replaces an edit says so, and makes no copy', async () => {
  const { run, copies } = await withEdit(label);
  const { stdout } = await run('upgrade --set podLabels.team=other --yes');
  expect(stdout).toContain(`This replaces values in ./${file} that do not run: podLabels.team.`);
  expect(copies()).toEqual([]);
});

describe('an install from other files into a file that --values-out names', () => {
  const named = `--values-out ${file}`;
  const level = 'monitoring: {logging: {level: warn}}\n';

  /** Installs from files with these texts, and lets every other value go. */
  async function deploy({ run, directory }: Lab, files: Record<string, string>) {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
    const given = Object.keys(files).map((name) => `-f ${name}`);
    const { code, text } = await run(`install ${given.join(' ')} --reset-values ${named} --yes`);
    expect(code, text).toBe(0);
    return text;
  }

  test('keeps a copy of the lines that the user has applied', slow, async () => {
    const lab = await withAppliedEdit(label);
    expect(await deploy(lab, { 'team.yaml': level })).toContain(inReview());
    expect(lab.read('.1')).toContain(label);
  });

  test('keeps a copy of the lines that were applied since the same files ran', slow, async () => {
    const lab = await withEdit('', 'install');
    await deploy(lab, { 'team.yaml': level });
    appendFileSync(lab.path, label);
    await lab.run(`install -f ${file} --reset-values --yes`);
    expect(await deploy(lab, { 'team.yaml': level })).toContain(inReview());
    expect(lab.read('.1')).toContain(label);
  });

  const install = `install -f team.yaml --reset-values ${named} --yes`;
  const merge = 'upgrade -f team.yaml --yes';

  test.each([
    { way: 'an install after a merge', team: label, lines: [merge, install] },
    { way: 'an item of another name', team: level + variable('TEAM'), lines: [install] },
    { way: 'a null', team: `${level}extraEnv: null`, lines: [install] },
  ])('keeps a copy of a list item that $way removes', slow, async ({ team, lines }) => {
    const { run, read, directory } = await withAppliedEdit(variable('MINE'), 'install');
    writeFileSync(join(directory, 'team.yaml'), team);
    for (const line of lines) expect(await run(line)).toMatchObject({ code: 0 });
    expect(read()).not.toContain('MINE');
    expect(read('.1')).toContain('MINE');
  });

  test.each([
    { after: [{ key: 'TEAM' }], removes: true },
    { after: [{ key: 'TEAM' }, { key: 'MINE' }], removes: false },
  ])('knows an item without a name by its content: $after', ({ after, removes }) => {
    const changes = diffTrees({ tolerations: [{ key: 'MINE' }] }, { tolerations: after });
    expect(changes.map(removesValue)).toEqual([removes]);
  });

  test('makes no copy if the file only gets new values', slow, async () => {
    const lab = await withEdit('', 'install');
    for (const name of ['orders', 'sales'])
      await deploy(lab, { 'team.yaml': `podLabels: {team: ${name}}\n` });
    expect(lab.read()).toContain('sales');
    expect(lab.copies()).toEqual([]);
  });
});

test(
  'an install from the values file makes no copy for a list that a flag shortens',
  slow,
  async () => {
    const { run, copies } = await withAppliedEdit(variable('MINE'), 'install');
    const { code } = await run(`install -f ${file} --set-json extraEnv=[] --yes`);
    expect([code, copies()]).toEqual([0, []]);
  },
);

test.each(['text', 'json'])('an uninstall names its copy, as %s', async (format) => {
  const { run, directory } = await withEdit(label, raft);
  mkdirSync(join(directory, 'xerv-private'));
  writeFileSync(join(directory, 'xerv-private/xerv-values-lab-xerv-xerv-kept.yaml'), label);
  const { stdout } = await run(`uninstall --yes -o ${format}`);
  expect(stdout).toMatch(
    /(?:backup goes to|stays in) \S+-kept\.yaml\.1\b.*is kept in \S+-kept\.yaml\.1\./s,
  );
});

test('plan --out names the copy of the file that it replaces', async () => {
  const { run, directory } = await openLab();
  writeFileSync(join(directory, 'plan.json'), 'older');
  expect((await run('plan --out plan.json')).stderr).toMatch(/is kept in \S*plan\.json\.1\./);
});
