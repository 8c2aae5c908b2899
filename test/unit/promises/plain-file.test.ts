// The saved file is a plain file: a command writes only the lines that the user has typed.

import { readFileSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { headerLines } from '../../../src/values/file/header.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { deployedValues } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { labelsOf, read, remove, save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };
const file = 'xerv-values.yaml';
const deploy = `install -f ${file} --yes`;
const first = 'install --set podLabels.a=old,podLabels.b=old --yes';
const variable = '--set extraEnv[0].name=REGION,extraEnv[0].value=north';

const openInstalled = cacheLab(async () => {
  const lab = await openLab();
  await outputOf(lab, first);
  return lab;
});

async function edit(lab: Lab, from: string | RegExp, to: string): Promise<string> {
  const text = (await read(lab, file)).replace(from, to);
  await save(lab, file, text);
  return text;
}

const labelsIn = async (lab: Lab, name = file) => parse(await read(lab, name)).podLabels;
const copiesIn = async ({ directory }: Lab) =>
  (await readdir(directory, { recursive: true })).filter((name) => /\.\d+$/.test(name));

describe('a deploy that reads the file', () => {
  test('leaves it byte for byte, even with the checksums of an old header', async () => {
    const lab = await openInstalled();
    await edit(lab, 'a: old', 'a: new');
    const text = await edit(lab, /created: .*/, 'applied: revision 1, checksum abcdef');
    expect(await outputOf(lab, deploy)).not.toContain('Commit it');
    expect([await read(lab, file), labelsOf(lab).a]).toEqual([text, 'new']);
  });

  test('writes a flag’s line, but not in CI', async () => {
    const lab = await openInstalled();
    await outputOf(lab, `${deploy} --set podLabels.a=typed`);
    const text = await read(lab, file);
    lab.env.CI = 'true';
    await outputOf(lab, `${deploy} --set podLabels.a=job`);
    expect([await read(lab, file), (await labelsIn(lab)).a]).toEqual([text, 'typed']);
    await outputOf(lab, `${deploy} --set podLabels.a=bot --values-out ${file}`);
    expect((await labelsIn(lab)).a).toBe('bot');
  });

  test.each([deploy, 'upgrade --yes'])(
    'in a fresh checkout writes a flag that the release has already: %s',
    slow,
    async (line) => {
      const lab = await openInstalled();
      lab.env.CI = 'true';
      const committed = await read(lab, file);
      for (const run of ['first', 'second']) {
        await save(lab, file, committed);
        await outputOf(lab, `${line} --set podLabels.a=bot,podLabels.c=bot --values-out ${file}`);
        expect(await labelsIn(lab), run).toEqual({ a: 'bot', b: 'old', c: 'bot' });
      }
    },
  );

  test('in a fresh checkout writes all of a flag’s list, and a preset', slow, async () => {
    const lab = await openInstalled();
    lab.env.CI = 'true';
    const committed = await read(lab, file);
    const flags = '--ingress-host xerv.lab --preset evaluation --skip-check XV-501=lab';
    for (const run of ['first', 'second']) {
      await save(lab, file, committed);
      await outputOf(lab, `upgrade ${flags} --values-out ${file} --confirm=xerv:access`);
      expect(parse(await read(lab, file)), run).toEqual(deployedValues(lab.api));
    }
  });

  test('in a fresh checkout writes the flags and the pipeline of a saved plan', slow, async () => {
    const lab = await openInstalled();
    lab.env.CI = 'true';
    const committed = await read(lab, file);
    await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
    for (const run of ['first', 'second']) {
      await save(lab, file, committed);
      const flags = `--pipeline orders.yaml --set podLabels.a=bot,podLabels.run=${run}`;
      await outputOf(lab, `plan -f ${file} ${flags} --out plan.json`);
      await outputOf(lab, `install --plan plan.json --values-out ${file} --yes`);
      expect(parse(await read(lab, file)), run).toEqual(deployedValues(lab.api));
    }
  });

  test('keeps a correction that is saved during the review', slow, async () => {
    const lab = await openInstalled();
    const corrected = (await edit(lab, 'a: old', 'a: slip')).replace('slip', 'right');
    lab.onPrompt(() => writeFileSync(join(lab.directory, file), corrected));
    await lab.run(`install -f ${file}`, ['y']);
    expect([await read(lab, file), labelsOf(lab).a]).toEqual([corrected, 'slip']);
  });
});

describe('a hotfix', () => {
  test('changes its own line, and no line of the header', async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    expect(await read(lab, file)).toBe(before.replace('a: old', 'a: hot'));
  });

  test('takes the checksums out of an old header', slow, async () => {
    const lab = await openInstalled();
    await edit(lab, /created: .*/, 'applied: revision 1, checksum abcdef');
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    expect(headerLines(await read(lab, file))).toHaveLength(5);
  });

  test('changes the file that a job has deployed from the folder above', slow, async () => {
    const lab = await openInstalled();
    await save(lab, `deploy/${file}`, await edit(lab, 'b: old', 'b: new'));
    await outputOf(lab, `install -f deploy/${file} --yes`);
    lab.moveTo(join(lab.directory, 'deploy'));
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    expect(await labelsIn(lab, `deploy/${file}`)).toEqual({ a: 'hot', b: 'new' });
  });

  test('that changes nothing leaves an edit alone', slow, async () => {
    const lab = await openInstalled();
    const edited = await edit(lab, 'a: old', 'a: edited');
    await outputOf(lab, 'upgrade --set podLabels.a=old --yes');
    expect(await read(lab, file)).toBe(edited);
  });

  test('finds the file that a job has deployed from a folder of its own', slow, async () => {
    const lab = await openInstalled();
    await save(lab, `config/${file}`, await edit(lab, 'b: old', 'b: new'));
    await outputOf(lab, `install -f config/${file} --yes`);
    await remove(lab, `config/${file}`);
    expect(await outputOf(lab, 'upgrade --set podLabels.a=hot --yes')).not.toContain('not here');
    await outputOf(lab, 'upgrade --set podLabels.b=hot --values-out /dev/null --yes');
    await outputOf(lab, 'update-files --yes');
    expect(await labelsIn(lab)).toEqual({ a: 'hot', b: 'hot' });
  });

  test('changes the file that a job may have piped', slow, async () => {
    const lab = await openInstalled();
    const piped = await edit(lab, 'b: old', 'b: new');
    lab.pipe(piped);
    await outputOf(lab, 'install -f - --yes');
    const text = await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    expect(await labelsIn(lab)).toEqual({ a: 'hot', b: 'new' });

    // `update-files` cannot find the source of a pipe, so nothing leads to that command.
    expect(text).toMatch(/a pipe or a file from another folder, which needs .*Set these values/s);
    lab.pipe(piped);
    const later = [await outputOf(lab, 'install -f - --yes', 2), await outputOf(lab, 'status')];
    expect([text, ...later].join()).not.toMatch(/is not here|update-files/);
  });

  test('leaves a file alone that no deploy reads any more', async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'prod.yaml', 'podLabels: {a: old, b: old}');
    await outputOf(lab, 'install -f prod.yaml --yes');
    const text = await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    expect(await read(lab, file)).toBe(before);
    expect(text).toContain('prod.yaml lacks this change');
  });
});

test.each([
  { label: 'new', isOutdated: true },
  { label: 'old', isOutdated: false },
])(
  'a reinstall from another file says whether the saved one is out of date: $label',
  slow,
  async (row) => {
    const lab = await openInstalled();
    await outputOf(lab, 'uninstall --yes');
    await save(lab, 'kept.yaml', `podLabels: {a: ${row.label}, b: old}`);
    const text = await outputOf(lab, 'install -f kept.yaml --yes');
    expect(text.includes(`${file} is now out of date`), text).toBe(row.isOutdated);
  },
);

describe('after a first install', () => {
  test('a deleted line needs no flag', async () => {
    const lab = await openInstalled();
    await edit(lab, /.*b: old\n/, '');
    await outputOf(lab, deploy);
    expect(labelsOf(lab)).toEqual({ a: 'old' });
  });

  test('an earlier install’s file drops no value', async () => {
    const lab = await openInstalled();
    const committed = await read(lab, file);
    await outputOf(lab, 'uninstall --yes');
    await outputOf(lab, `${first} --set podLabels.c=added`);
    await save(lab, file, committed);
    expect(await outputOf(lab, deploy, 2)).toContain('It changes podLabels.c.');
    expect(await outputOf(lab, 'status')).not.toContain('(edited)');
  });

  test('from a plan of 0.27.0, the file has the plan’s flags', slow, async () => {
    const lab = await openLab();
    await outputOf(lab, 'plan --set podLabels.a=old --out plan.json');
    const plan = JSON.parse(await read(lab, 'plan.json'));
    const old = { ...plan, typedPaths: undefined, valuesNote: { typedSince: 1 } };
    await save(lab, 'plan.json', JSON.stringify(old));
    await outputOf(lab, 'install --plan plan.json --yes');
    expect(await labelsIn(lab)).toEqual({ a: 'old' });
  });

  test('from a saved plan, a deleted line needs no flag either', slow, async () => {
    const lab = await openLab();
    await outputOf(lab, 'plan --set podLabels.a=old,podLabels.b=old --out plan.json');
    await outputOf(lab, 'install --plan plan.json --yes');
    await edit(lab, /.*b: old\n/, '');
    await outputOf(lab, deploy);
    expect(labelsOf(lab)).toEqual({ a: 'old' });
  });
});

test.each([
  `install -f ${file}`,
  `install -f ${file} --set podLabels.a=two`,
  `install -f ${file} -f mine.yaml`,
  `install -f mine.yaml -f ${file} --preset evaluation`,
  `upgrade --install -f ${file}`,
])('a release that starts from another one’s file keeps its own: %s', slow, async (start) => {
  const lab = await openInstalled();
  await save(lab, 'mine.yaml', 'podLabels: {c: mine}');
  const [line, own] = [`${start} --release two --yes`, 'xerv-values-lab-xerv-two.yaml'];
  const others = await read(lab, file);
  await outputOf(lab, line);
  const text = await read(lab, own);
  expect(text).toContain('b: old');

  expect(await outputOf(lab, line)).toContain('Already up to date');

  expect([await read(lab, file), await read(lab, own), await copiesIn(lab)]).toEqual([
    others,
    text,
    [],
  ]);
});

describe('a rollback by hand', () => {
  test('takes settings back in the file, and both reviews name the file', async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    const note = `./${file} is rolled back, too: podLabels.a.`;

    const { last } = await lab.wizard(['Roll back', 'enter'], '--context lab');
    expect(last?.text).toContain(note);
    expect(await outputOf(lab, 'rollback --yes')).toContain(note);

    expect([await read(lab, file), await copiesIn(lab)]).toEqual([before, []]);
  });

  test('of free text leaves the whole file alone, so that undoing it loses nothing', async () => {
    const lab = await openInstalled();
    await outputOf(lab, `upgrade --set podLabels.a=hot ${variable} --yes`);
    const before = await read(lab, file);

    const text = await outputOf(lab, 'rollback --yes');

    expect(text).toMatch(/xerv-values\.yaml will lack this change: .*extraEnv/);
    expect(await read(lab, file)).toBe(before);
    await outputOf(lab, deploy, 2);
    await outputOf(lab, 'rollback 2 --yes');
    expect(await outputOf(lab, deploy)).toContain('Already up to date');
  });

  test('of a setting and a variable prints no lines that make half of it', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, `upgrade ${variable} --yes`);
    await outputOf(lab, 'upgrade --set podLabels.a=hot,extraEnv[0].value=south --yes');
    const text = await outputOf(lab, 'rollback --yes');
    expect(text).toMatch(/Compare my files.*Update them together/s);
    expect(text).not.toMatch(/Set these values|update-files/);
  });

  test('removes a line with its own comment, and keeps the others', slow, async () => {
    const lab = await openInstalled();
    const kept = await edit(lab, 'b: old', 'b: old # for support\n  # More labels may follow.');
    await edit(lab, 'a: old', 'a: old\n  c: new # for billing');
    await outputOf(lab, deploy);
    await outputOf(lab, 'rollback --yes');
    expect(await read(lab, file)).toBe(kept);
  });

  test('restores a deleted line, but no value that another file has', slow, async () => {
    const lab = await openInstalled();
    await save(lab, 'mine.yaml', 'podLabels: {c: mine}');
    await outputOf(lab, `${deploy} -f mine.yaml`);
    await outputOf(lab, 'upgrade --set podLabels.b=null,podLabels.c=null --yes');
    await edit(lab, /.* [bc]: .*\n/g, '');
    await outputOf(lab, 'rollback --yes');
    expect(await labelsIn(lab)).toEqual({ a: 'old', b: 'old' });
  });

  test.each(['', `--values-out ${file}`])(
    'changes only its own lines in a file that a job has piped: %s',
    slow,
    async (flag) => {
      const lab = await openInstalled();
      const before = await read(lab, file);
      await save(lab, 'secrets.yaml', 'extraEnv: [{name: STRIPE_SK, value: hunter2}]');
      await outputOf(lab, `${deploy} -f secrets.yaml`);
      lab.pipe(before);
      await outputOf(lab, 'install -f - -f secrets.yaml --yes');
      await outputOf(lab, `upgrade --set podLabels.a=hot ${flag} --yes`);
      await outputOf(lab, `rollback ${flag} --yes`);
      expect(await read(lab, file)).toBe(before);
    },
  );

  test('leaves a file alone that no deploy reads any more', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'prod.yaml', 'podLabels: {a: new, b: old}');
    await outputOf(lab, 'install -f prod.yaml --reset-values --yes');
    await outputOf(lab, 'upgrade --set podLabels.a=old --yes');
    await outputOf(lab, 'rollback --yes');
    expect(await read(lab, file)).toBe(before);
  });

  test.each([
    { name: 'pipeline', flag: '--pipeline orders.yaml', env: {} },
    { name: 'flag', flag: '--set podLabels.c=VERSION', env: { CI: 'true' } },
  ])(
    'of the job’s $name leaves the file alone, because half of it would pass as a fix',
    async (row) => {
      const lab = await openInstalled();
      Object.assign(lab.env, row.env);
      const jobWith = async (version: string) => {
        await save(lab, 'orders.yaml', `name: ${version}\ntriggers: []\nnodes: {}\n`);
        return `${deploy} ${row.flag.replace('VERSION', version)}`;
      };
      await outputOf(lab, await jobWith('good'));
      await edit(lab, 'a: old', 'a: new');
      const job = await jobWith('faulty');
      await outputOf(lab, job);
      const before = await read(lab, file);

      expect(await outputOf(lab, 'rollback --yes')).toContain('Update them together');

      expect(await read(lab, file)).toBe(before);
      expect(await outputOf(lab, job, 2)).not.toContain('earlier');
      expect(await outputOf(lab, 'update-files --dry-run')).toContain('Update them together');
    },
  );

  test('takes back a pipeline that the job has only from the file', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
    await outputOf(lab, 'upgrade --pipeline orders.yaml --set podLabels.a=hot --yes');
    await outputOf(lab, deploy);
    await outputOf(lab, 'rollback --yes');
    expect(parse(await read(lab, file))).toEqual(parse(before));
  });

  test('takes back the pipeline of a person’s deploy', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
    expect((await lab.run(`install -f ${file} --pipeline orders.yaml`, ['y'])).code).toBe(0);
    await outputOf(lab, 'rollback --yes');
    expect(parse(await read(lab, file))).toEqual(parse(before));
  });

  test('leaves a file alone that has the header, but another name', slow, async () => {
    const lab = await openInstalled();
    const shared = await edit(lab, 'a: old', 'a: new');
    await remove(lab, file);
    await save(lab, 'base.yaml', shared);
    await outputOf(lab, 'install -f base.yaml --reset-values --yes');
    await outputOf(lab, 'rollback --yes');
    expect(await read(lab, 'base.yaml')).toBe(shared);
  });

  test('over a colleague’s hotfix takes the deploy back in the file', slow, async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await edit(lab, 'a: old', 'a: new');
    await outputOf(lab, deploy);
    await outputOf(lab, 'upgrade --set podLabels.b=hot --values-out /dev/null --yes');
    await outputOf(lab, 'rollback 1 --yes');
    expect(await read(lab, file)).toBe(before);
  });

  test('writes all values into a new file that --values-out names', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, `upgrade ${variable} --yes`);
    await outputOf(lab, 'upgrade --set extraEnv=null --yes');
    await outputOf(lab, 'rollback --values-out all.yaml --yes');
    expect(parse(await read(lab, 'all.yaml'))).toEqual(deployedValues(lab.api));
  });
});

describe('an automatic rollback', () => {
  const failing = `upgrade ${variable} --set image.pullPolicy=Never --rollback-on-failure --yes`;

  test('takes out its command’s lines, and keeps an edit from during the rollout', async () => {
    const lab = await openInstalled();
    const before = parse(await read(lab, file));
    lab.api.onRequest = (request) => {
      const path = join(lab.directory, file);
      if (request.startsWith('helm upgrade'))
        writeFileSync(path, readFileSync(path, 'utf8').replace('b: old', 'b: late'));
    };
    await outputOf(lab, failing, 4);
    expect(parse(await read(lab, file))).toEqual({ ...before, podLabels: { a: 'old', b: 'late' } });
  });

  test('gives a new file the values that run', slow, async () => {
    const lab = await openInstalled();
    await outputOf(lab, `${failing} --values-out all.yaml`, 4);
    expect(parse(await read(lab, 'all.yaml'))).toEqual(deployedValues(lab.api));
    expect(await copiesIn(lab)).toEqual([]);
  });
});
