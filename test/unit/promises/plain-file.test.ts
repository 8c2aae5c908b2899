// The saved file is a plain file: a command writes only the lines that the user has typed.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { headerLines } from '../../../src/values/file/header.ts';
import { deployedValues } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import {
  copiesIn,
  deploy,
  edit,
  file,
  first,
  labelsIn,
  openInstalled,
} from '../../support/memory/saved-file-team.ts';
import { labelsOf, read, remove, save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };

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

test.each([
  { who: 'a person', flag: '', answers: ['y'], getsHeader: true },
  { who: 'a person with tee', flag: '--yes', redirected: 'output' as const, getsHeader: true },
  { who: 'a job', flag: '--yes', answers: undefined, getsHeader: false },
])(
  'a first install by $who ties a file without a header to the release: $getsHeader',
  slow,
  async (row) => {
    const lab = await openLab('install --release other');
    const text = 'podLabels: {a: staging}\n';
    await save(lab, file, text);
    if (row.redirected) lab.streams.redirected = row.redirected;
    const installed = await lab.run(`install -f ${file} --release one ${row.flag}`, row.answers);
    expect(installed.code, installed.text).toBe(0);
    expect(installed.text).toContain(`Add “auth: { enabled: true }” to ${file}`);

    const after = await read(lab, file);
    expect([after.includes(text), after !== text]).toEqual([true, row.getsHeader]);
    await outputOf(lab, `${deploy} --release other --reset-values`, row.getsHeader ? 2 : 0);
  },
);

test('a person’s first install adds no header to a base that releases share', slow, async () => {
  const lab = await openLab();
  const text = 'podLabels: {team: shop}\n';
  await save(lab, file, text);
  await save(lab, 'staging.yaml', 'podLabels: {tier: staging}');
  const { code } = await lab.run(`install -f ${file} -f staging.yaml`, ['y']);
  expect([code, await read(lab, file)]).toEqual([0, text]);
});

test.each(['-f secrets.yaml', '--set-file podAnnotations.licence=secrets.yaml'])(
  '--values-out copies nothing of %s into a saved file without a header',
  async (other) => {
    const lab = await openLab();
    lab.env.CI = 'true';
    await save(lab, file, 'podLabels: {a: old}\n');
    await save(lab, 'secrets.yaml', 'extraEnv: [{name: LICENCE, value: private}]');
    await outputOf(lab, `${deploy} ${other}`);
    await outputOf(lab, `${deploy} ${other} --set podLabels.a=new --values-out ${file}`);
    expect(parse(await read(lab, file))).toEqual({ podLabels: { a: 'new' } });
  },
);

test('--values-out saves all values in the only file, if that has no header', async () => {
  const lab = await openLab();
  await save(lab, file, 'podLabels: {a: old}\n');
  await outputOf(lab, `${deploy} --set podLabels.b=live --values-out /dev/null`);
  await outputOf(lab, `upgrade -f ${file} --values-out ${file} --yes`);
  expect(parse(await read(lab, file)).podLabels).toEqual({ a: 'old', b: 'live' });
});

describe('a hotfix', () => {
  test('changes its own line, and no line of the header', async () => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await outputOf(lab, 'upgrade --set podLabels.a=hot --yes');
    expect(await read(lab, file)).toBe(before.replace('a: old', 'a: hot'));
  });

  test.each(['upgrade --yes', deploy])('removes the line of free text: %s', slow, async (line) => {
    const lab = await openInstalled();
    const before = await read(lab, file);
    await outputOf(lab, 'upgrade --set podAnnotations.debug=on --yes');
    await outputOf(lab, deploy);
    await outputOf(lab, `${line} --set podAnnotations.debug=null`);
    expect(await read(lab, file)).toBe(before);
  });

  const url = '--redis-url redis://cache.example:6379';
  const consent = '--confirm=xerv:backend,data';

  describe.each(['upgrade', `install -f ${file}`])('with %s', slow, (command) => {
    test.each([
      [url, '--redis-bundled'],
      ['--redis-bundled', url],
      ['--redis-bundled', 'XERV_DEPLOY_REDIS_URL=redis://:sesame-42@cache.example:6379'],
    ])('clears the server of %s for %s', async (former, next) => {
      const lab = await openLab();
      await outputOf(lab, `install --backend redis ${former} --yes`);
      await outputOf(lab, `${command} ${next} ${consent}`);
      expect(await outputOf(lab, deploy)).toContain('Already up to date');
    });
  });

  test.each([
    [url, 'bundled: {enabled: true}'],
    ['--redis-bundled', 'url: "redis://:sesame-42@cache.example:6379"'],
  ])('keeps the server of %s if another file has %s', slow, async (former, next) => {
    const lab = await openLab();
    await outputOf(lab, `install --backend redis ${former} --yes`);
    const before = await read(lab, file);
    await save(lab, 'server.yaml', `dispatch: {redis: {${next}}}`);
    await outputOf(lab, `${deploy} -f server.yaml ${consent}`);
    expect(await read(lab, file)).toBe(before);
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
