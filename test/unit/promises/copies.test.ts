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
/** A rollback's copies have this name before their number. */
const hidden = `xerv-private/${file}`;
const inReview = (number = 1, name = file) => `A backup goes to ./${name}.${number}`;
const inOutcome = (number = 1, name = file) =>
  `The old content of ./${file} is kept in ./${name}.${number}.`;
const outcomeOf = (stdout: string) => JSON.parse(stdout.trim().split('\n').at(-1) ?? '');

function withFiles(lab: Lab) {
  const path = join(lab.directory, file);
  const read = (suffix = '') => readFileSync(path + suffix, 'utf8');
  const copies = () =>
    readdirSync(lab.directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /\.\d+$/.test(name),
    );
  const readHidden = (number: number) =>
    readFileSync(join(lab.directory, `${hidden}.${number}`), 'utf8');
  const writeHidden = (number: number, text: string) => {
    mkdirSync(join(lab.directory, 'xerv-private'));
    writeFileSync(join(lab.directory, `${hidden}.${number}`), text);
  };
  return { ...lab, path, read, copies, readHidden, writeHidden };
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
  expect(code, text).toBe(lines.includes(badImage) ? 4 : 0);
  return lab;
});

const withAppliedEdit = async (lines = label + badImage, install?: string) =>
  withFiles(await openApplied(lines, install));

test('a description that goes with its key needs no copy', async () => {
  const { run, read, copies } = await withEdit('');
  expect(read()).toContain('# How much XERV logs');
  await run('upgrade --set monitoring=null --yes');
  expect(read()).not.toContain('# How much XERV logs');
  expect(copies()).toEqual([]);
});

describe('a rollback', () => {
  test(
    'keeps the lines that it takes out in a private copy, after the older copies',
    slow,
    async () => {
      const { run, read, path, directory, readHidden, writeHidden } = await withAppliedEdit();
      writeHidden(4, 'older');
      await chmod(path, 0o644);
      const before = read();
      const { code, stdout } = await run('rollback --yes');
      expect([code, readHidden(4), readHidden(5)]).toEqual([0, 'older', before]);
      expect(read()).not.toContain('orders');
      expect(stdout.match(/^ *Values file .*/m)?.[0]).toContain(inReview(5, hidden));
      expect(stdout.split('is restored').at(-1)).toContain(inOutcome(5, hidden));
      expectMode(path, 0o644);
      expectMode(join(directory, `${hidden}.5`), 0o600);
    },
  );

  test.each([
    { does: 'changes a value', flags: '--log-level debug', count: 1 },
    { does: 'only adds a value', flags: '--set podLabels=null', count: 0 },
  ])('that $does makes $count copies', slow, async ({ flags, count }) => {
    const { run, copies } = await withAppliedEdit(label);
    await run(`upgrade ${flags} --yes`);
    const { code, stdout } = await run('rollback --yes');
    expect([code, copies().length, stdout.includes(inReview(1, hidden))]).toEqual([
      0,
      count,
      count > 0,
    ]);
  });

  test('names the copy in a dry run, and does not make it', async () => {
    const { run, copies } = await withAppliedEdit();
    expect((await run('rollback --dry-run')).stdout).toContain(inReview(1, hidden));
    expect(copies()).toEqual([]);
  });

  test.each(['done', 'failed', 'cancelled'])(
    'names the copy in JSON if %s',
    slow,
    async (outcome) => {
      const { run, api, pressCtrlC } = await withAppliedEdit();
      api.onRequest = (request) => {
        if (!request.startsWith('helm rollback') || outcome === 'done') return undefined;
        if (outcome === 'cancelled') pressCtrlC();
        return outcome === 'failed' ? 500 : undefined;
      };
      const { stdout } = await run('rollback --yes -o json');
      expect(stdout).toContain(`Its old text stays in ./${hidden}.1.`);
      const copies = [{ file: `./${file}`, path: `./${hidden}.1` }];
      expect(outcomeOf(stdout)).toMatchObject({ outcome, copies });
    },
  );

  test('puts a copy with a password into the private folder', async () => {
    const { run } = await withAppliedEdit(
      'extraEnv: [{name: DB_PASSWORD, value: hunter2secret}]\n',
    );
    const { text } = await run('rollback --yes');
    for (const verb of ['backup goes to', 'is kept in'])
      expect(text).toContain(`${verb} ./xerv-private/${file}.1`);
    expect(text).not.toContain('hunter2secret');
  });

  test.skipIf(process.platform === 'win32')('names the copy beside a link’s target', async () => {
    const { run, path, directory } = await withAppliedEdit();
    await rename(path, join(directory, 'real.yaml'));
    await symlink('real.yaml', path);
    const { stdout } = await run('rollback --yes');
    const copy = './xerv-private/real.yaml.1';
    for (const verb of ['backup goes to', 'is kept in'])
      expect(stdout).toContain(`${verb} ${copy}`);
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
  const keys = [
    'Compare my files',
    'Apply my files',
    'enter',
    'y',
    'Roll back to revision 1',
    'y',
    'esc',
  ];
  const notesOf = (home: Seen | undefined) => home?.panel?.notes.map(({ text }) => text).join('\n');

  test('names the copy in the review, on the home screen and at the end', async () => {
    const { wizard, readHidden } = await withEdit(label + badImage);
    const { screens, last, stdout } = await wizard(keys, here);
    expect(screens[5]?.text).toContain(inReview(1, hidden));
    for (const text of [notesOf(last), stdout]) expect(text).toContain(inOutcome(1, hidden));
    expect(readHidden(1)).toContain(label + badImage);
  });

  test('keeps an edit and a copy that appear during the review', async () => {
    const { wizard, read, path, readHidden, writeHidden } = await withEdit(label + badImage);
    const left = [...keys];
    const { last } = await wizard(({ verb }) => {
      if (verb === 'roll back') {
        writeHidden(1, 'other');
        appendFileSync(path, 'podAnnotations: {late: edit}\n');
      }
      return left.shift();
    }, here);
    expect(notesOf(last)).toContain(inOutcome(2, hidden));
    expect(readHidden(1)).toBe('other');
    expect(readHidden(2)).toContain(label);
    expect(read()).toContain('late: edit');
  });

  test('names the copy of a failed rollback, also after a second try', async () => {
    const { wizard, api } = await withEdit(label + badImage);
    let tries = 0;
    api.onRequest = (request) =>
      request.startsWith('helm rollback') && ++tries === 1 ? 500 : undefined;
    const { screens, stdout } = await wizard([...keys.slice(0, 6), 'Try again', 'y', 'esc'], here);
    expect(tries).toBe(2);
    for (const text of [screens[6]?.text, stdout]) expect(text).toContain(inOutcome(1, hidden));
  });

  test('names the copy when it only saves the values', async () => {
    const { wizard } = await withEdit(label);
    const line = `${here} --set podLabels.team=other`;
    const { last, stdout } = await wizard(['Review my changes', 'w', 'y'], line);
    expect(last?.text).toContain(inReview());
    expect(stdout).toContain(inOutcome());
  });

  test('names the copy when it resets the values', async () => {
    const { wizard, read } = await withAppliedEdit(label);
    const line = `${here} --reset-values --log-level debug`;
    const { screens } = await wizard(['Review my changes', 'y', 'esc'], line);
    expect(read()).not.toContain('orders');
    expect(screens[1]?.text).toContain(inReview());
    expect(read('.1')).toContain(label);
  });

  test('names no copy if it has nothing to change', async () => {
    const { wizard } = await withEdit(label);
    const line = `${here} --log-level warn --values-out ${file}`;
    const { last } = await wizard(['Review my changes'], line);
    expect(notesOf(last)).toContain('The release has these settings');
    expect(notesOf(last)).not.toContain(inReview());
  });
});

test.each([
  { does: 'replaces an edit', open: withEdit, flags: '--set podLabels.team=other' },
  { does: 'resets the values', open: withAppliedEdit, flags: '--reset-values' },
])('an upgrade that $does names its copy', async ({ open, flags }) => {
  const { run, read } = await open(label);
  const { stdout } = await run(`upgrade ${flags} --yes`);
  for (const text of [inReview(), inOutcome()]) expect(stdout).toContain(text);
  expect(read('.1')).toContain(label);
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

  const toleration = (key: string) => `tolerations: [{key: ${key}, operator: Exists}]\n`;
  const install = `install -f team.yaml --reset-values ${named} --yes`;
  const merge = 'upgrade -f team.yaml --yes';
  const reset = [
    'plan --reset-values --log-level info --out plan.json',
    'install --plan plan.json --yes',
  ];

  test.each([
    { way: 'an install after a merge', team: label, lines: [merge, install] },
    { way: 'a saved reset after a merge', team: label, lines: [merge, ...reset] },
    {
      way: 'a saved reset after an install',
      team: level + label + variable('MINE'),
      lines: [install, ...reset],
    },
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

  test(
    'makes no copy if the team swaps its own list items, also through a saved plan',
    slow,
    async () => {
      const lab = await withEdit('', 'install');
      for (const name of ['A', 'B'])
        await deploy(lab, { 'team.yaml': variable(name) + toleration(name) });
      writeFileSync(join(lab.directory, 'team.yaml'), toleration('LAST'));
      await lab.run('plan -f team.yaml --out plan.json');
      await lab.run(`install --plan plan.json ${named} --yes`);
      expect(lab.read()).toContain('LAST');
      expect(lab.copies()).toEqual([]);
    },
  );

  test('makes no copy if a flag gives an extra object its next image', slow, async () => {
    const { run, copies, directory } = await withEdit('', 'install');
    const spec = { restartPolicy: 'Never', containers: [{ name: 'migrate', image: 'migrate:0' }] };
    const metadata = { name: 'migrate', annotations: { 'helm.sh/hook': 'pre-upgrade' } };
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template: { spec } } };
    writeFileSync(join(directory, 'team.yaml'), JSON.stringify({ extraObjects: [job] }));
    const image = 'extraObjects[0].spec.template.spec.containers[0].image';

    for (const tag of [1, 2])
      expect(await run(`${install} --set ${image}=migrate:${tag}`)).toMatchObject({ code: 0 });

    expect(copies()).toEqual([]);
  });

  const openWithTwoFiles = cacheLab(async () => {
    const lab = await withEdit('', 'install');
    await deploy(lab, { 'a.yaml': level, 'b.yaml': level + label });
    return lab;
  });

  test.each([
    { cause: 'a deleted line', next: { 'a.yaml': level, 'b.yaml': level }, count: 0 },
    { cause: 'a forgotten file', next: { 'a.yaml': level }, count: 1 },
    { cause: 'emptied files', next: { 'a.yaml': '', 'b.yaml': '' }, count: 1 },
  ])('makes $count copies after $cause', slow, async ({ next, count }) => {
    const lab = withFiles(await openWithTwoFiles());
    await deploy(lab, next);
    expect(lab.read()).not.toContain('orders');
    expect(lab.copies()).toHaveLength(count);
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
