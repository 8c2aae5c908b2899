// `status` and the reviews say in which values the files and the release differ, and only what the records prove.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { ValuesDocument } from '../../../src/values/file/document.ts';
import { parseDocument } from '../../../src/values/file/parse-document.ts';
import { mergeTrees } from '../../../src/values/merge.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { runHelmTest } from '../../support/memory/others.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { applyMyFiles, deployRepository } from '../../support/memory/repository.ts';
import { both, job, openTeam, read, remove, save } from '../../support/memory/team.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const slow = { tags: 'slow' };
const saved = 'xerv-values.yaml';

/** Returns the rows of the comparison in an output. */
const rowsIn = (text: string): string[] =>
  text
    .split('\n')
    .flatMap(
      (line) => /^ +(\S.*: .* \((?:hotfix|edited|ran|both|fail)[\w ]*\))$/.exec(line)?.[1] ?? [],
    );

const rowsOfStatus = async (lab: Lab) => rowsIn((await lab.run('status')).text);

/** No command of this lab writes a file, as in a job or on a colleague's machine. */
function elsewhere(lab: Lab): Lab {
  lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
  return lab;
}

const openOwn = cacheLab(async () => {
  const lab = await openTeam();
  delete lab.env.XERV_DEPLOY_VALUES_OUT;
  return lab;
});
const openSaved = cacheLab(async () => {
  const lab = await openLab();
  await outputOf(lab, 'install --set podLabels.team=shop,podLabels.tier=prod --yes');
  await outputOf(elsewhere(lab), `install -f ${saved} --yes`);
  delete lab.env.XERV_DEPLOY_VALUES_OUT;
  return lab;
});

const teams = [
  { kind: 'the user’s files', open: openOwn, file: 'prod.yaml', files: both },
  { kind: 'the saved file', open: openSaved, file: saved, files: `-f ${saved}` },
];

describe.each(teams)('with $kind', ({ open, file, files }) => {
  const deploy = `install ${files} --yes`;
  const tier = (value: string) => ({ podLabels: { tier: value } });
  const broken = { image: { pullPolicy: 'Never' } };

  async function edit(lab: Lab, values: Tree): Promise<void> {
    const parsed = parseDocument(await read(lab, file), file);
    const document = parsed.ok ? parsed.document : ValuesDocument.of({});
    await save(lab, file, document.with(mergeTrees(document.toTree(), values)).toString());
  }

  test('an edit below the last deploy’s flag has no row', slow, async () => {
    const lab = await open();
    await outputOf(lab, `${deploy} --set podLabels.tier=flag`);
    await edit(lab, tier('edited'));
    expect(await rowsOfStatus(lab)).toEqual([]);
  });

  /** Runs a command in a folder whose file stays as it is. */
  async function runElsewhere(lab: Lab, line: string, exitCode = 0): Promise<string> {
    const text = await read(lab, file);
    delete lab.env.XERV_DEPLOY_VALUES_OUT;
    const output = await outputOf(lab, line, exitCode);
    await save(lab, file, text);
    return output;
  }

  const hotfix = (lab: Lab, value: string) =>
    runElsewhere(lab, `upgrade --set podLabels.tier=${value} --yes`);
  async function push(lab: Lab, values: Tree, flags = '', exitCode = 0): Promise<void> {
    await edit(lab, values);
    await runElsewhere(lab, `${deploy} ${flags}`, exitCode);
  }
  const unrelated = 'upgrade --log-level warn --dry-run';

  test('a deployed edit is no difference, and a hotfix of it is called one', async () => {
    const lab = await open();
    await push(lab, tier('next'));
    expect(await outputOf(lab, 'status')).not.toMatch(/differ|lack/);

    await hotfix(lab, 'hot');
    for (const line of ['status', unrelated]) {
      const text = await outputOf(lab, line);
      expect(rowsIn(text)).toEqual([
        'podLabels.tier: next in your files, hot in the release (hotfix)',
      ]);
      expect(text).toContain('Update your files: create-xerv-deploy update-files');
      expect(text).not.toMatch(/--set podLabels|install -f/);
    }
  });

  test(
    'a value that a job has rolled back is called failed, also by every review that repeats it',
    slow,
    async () => {
      const lab = await open();
      await push(lab, broken, '--rollback-on-failure', 4);
      for (const line of ['status', unrelated]) {
        const text = await outputOf(lab, line);
        expect(rowsIn(text)).toEqual([
          expect.stringMatching(/^image.pullPolicy: Never .*\(failed in revision 2\)$/),
        ]);
        expect(text).not.toContain('This repeats');
      }

      for (const line of [
        `install ${files} --dry-run`,
        `upgrade ${files} --dry-run`,
        `plan ${files}`,
        'upgrade --set image.pullPolicy=Never --dry-run',
      ])
        expect(await outputOf(lab, line)).toContain(
          'This repeats what failed in revision 2: image.pullPolicy.',
        );
      await edit(lab, { image: { pullPolicy: 'Always' } });
      expect(await outputOf(lab, `plan ${files}`)).not.toContain('This repeats');
    },
  );

  test('an edit back to an earlier value is a difference', slow, async () => {
    const lab = await open();
    await push(lab, tier('next'));
    await edit(lab, tier('prod'));
    expect(await rowsOfStatus(lab)).toEqual([
      'podLabels.tier: prod in your files, next in the release (ran before)',
    ]);
  });

  test.each<[string, (lab: Lab) => Promise<unknown>]>([
    [
      'hot in your files, hotter in the release (hotfix)',
      async (lab) => {
        await hotfix(lab, 'hot');
        await hotfix(lab, 'hotter');
        await edit(lab, tier('hot'));
      },
    ],
    [
      'mine in your files, hot in the release (both changed)',
      async (lab) => {
        await hotfix(lab, 'hot');
        await edit(lab, tier('mine'));
      },
    ],
    [
      'prod in your files, hot in the release (ran before)',
      async (lab) => {
        await hotfix(lab, 'hot');
        await push(lab, tier('hot'));
        await edit(lab, tier('prod'));
      },
    ],
    [
      'prod in your files, hotter in the release (failing now)',
      async (lab) => {
        await hotfix(lab, 'hot');
        const line = 'upgrade --set podLabels.tier=hotter,image.pullPolicy=Never --yes';
        await runElsewhere(lab, line, 4);
      },
    ],
    [
      'prod in your files, hot in the release (failing now)',
      (lab) =>
        runElsewhere(lab, 'upgrade --set podLabels.tier=hot,image.pullPolicy=Never --yes', 4),
    ],
    [
      'next in your files, prod in the release (hotfix)',
      async (lab) => {
        await push(lab, tier('next'));
        await runElsewhere(lab, 'rollback --yes');
      },
    ],
  ])('status says: %s', slow, async (row, act) => {
    const lab = await open();
    await act(lab);
    expect(await rowsOfStatus(lab)).toContain(`podLabels.tier: ${row}`);
  });

  test(
    'a job’s flags, preset and pipeline are no difference, until a hotfix changes one',
    slow,
    async () => {
      const lab = await open();
      await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
      const flags =
        '--preset evaluation --set image.tag=0.1.1 --log-level warn --pipeline orders.yaml';
      expect(await runElsewhere(lab, `${deploy} ${flags}`)).not.toContain('lacks');
      for (const line of ['status', 'plan --reuse-values'])
        expect(await outputOf(lab, line)).not.toMatch(/differ|lack/);

      expect(await runElsewhere(lab, 'upgrade --set image.tag=0.1.2 --yes')).toContain(
        'image.tag comes from a flag or a variable of your job',
      );
      expect(await rowsOfStatus(lab)).toEqual([
        'image.tag: 0.1.2 in the release, not what the last deploy’s flag gave (hotfix)',
      ]);
    },
  );

  test('a review lists no difference that its change removes', slow, async () => {
    const lab = await open();
    await edit(lab, tier('mine'));
    for (const line of [
      `install ${files}`,
      `upgrade ${files}`,
      'upgrade --set podLabels.tier=mine',
    ])
      expect(await outputOf(lab, `${line} --dry-run`)).not.toMatch(/differ|lack/);
  });
});

describe('a value that has failed', () => {
  test('is named by a rollback to its revision', slow, async () => {
    const lab = await openLab('install', `upgrade ${unpullable}`, 'rollback');
    expect((await lab.run('rollback 2 --dry-run')).text).toMatch(/[Rr]evision 2 (has )?failed/);
  });

  test(
    'is not one that the failed revision only kept, or one that has run since',
    slow,
    async () => {
      const lab = elsewhere(await openOwn());
      await outputOf(lab, 'upgrade --set podLabels.a=b,image.pullPolicy=Never --yes', 4);
      await outputOf(lab, 'upgrade --set podLabels.tier=hot,image.pullPolicy=Always --yes');
      await outputOf(lab, 'upgrade --set podLabels.a=c --yes');
      expect(
        await outputOf(lab, 'upgrade --set podLabels.a=b,podLabels.tier=prod --dry-run'),
      ).not.toContain('This repeats');
    },
  );

  test('is repeated by a deploy while its revision still stands', async () => {
    const lab = elsewhere(await openOwn());
    await save(lab, 'prod.yaml', '{podLabels: {tier: prod}, image: {pullPolicy: Never}}');
    await outputOf(lab, job, 4);
    expect(await outputOf(lab, `install ${both} --log-level warn --dry-run`)).toContain(
      'This repeats what failed in revision 2: image.pullPolicy.',
    );
  });
});

const url = (password: string) => `redis://:${password}@redis.example.test:6379`;
const secretsWith = (password: string, variable = 'hunter2') =>
  stringify({
    dispatch: { backend: 'redis', redis: { url: url(password) } },
    extraEnv: [{ name: 'STRIPE_SK', value: variable }],
  });
const withSecrets = `install ${both} -f secrets.yaml --yes`;

const openSecretTeam = cacheLab(async () => {
  const lab = elsewhere(await openLab());
  await save(lab, 'base.yaml', 'podLabels: {team: shop, tier: test}');
  await save(lab, 'prod.yaml', 'podLabels: {tier: prod}');
  await save(lab, 'secrets.yaml', secretsWith('first-password'));
  await save(lab, '.gitignore', 'secrets.yaml\n');
  await execa('git', ['init'], { cwd: lab.directory });
  await outputOf(lab, withSecrets);
  return lab;
});

/** Opens a repository with `base.yaml`, `prod.yaml` and an ignored `secrets.yaml`. */
async function openWithIgnored(): Promise<Lab> {
  const lab = elsewhere(await openSecretTeam());
  lab.env.PATH = process.env.PATH ?? '';
  return lab;
}

describe('with an ignored file', () => {
  test(
    'an edited or rotated URL is a difference, and no output shows a password',
    slow,
    async () => {
      const lab = await openWithIgnored();
      const outputs = [await outputOf(lab, 'status')];
      await save(lab, 'secrets.yaml', secretsWith('second-password', 'hunter3'));
      outputs.push(await outputOf(lab, 'status'));
      await save(lab, 'secrets.yaml', secretsWith('first-password'));
      outputs.push(
        await outputOf(lab, `XERV_DEPLOY_REDIS_URL=${url('third-password')} upgrade --yes`),
      );
      outputs.push(await outputOf(lab, 'status'));

      const [same, edited = '', review, rotated = ''] = outputs;
      expect(same).not.toContain('differ');
      const row = 'dispatch.redis.url: differs';
      expect(rowsIn(edited)).toEqual([`${row} (edited)`, 'extraEnv (STRIPE_SK): differs (edited)']);
      expect(review).toContain('Set dispatch.redis.url in secrets.yaml');
      expect(rowsIn(rotated)).toEqual([`${row} (hotfix)`]);
      expectNoSecret(
        outputs,
        'first-password',
        'second-password',
        'third-password',
        'hunter2',
        'hunter3',
      );
    },
  );

  test('no output shows its values if Git cannot say that it is ignored', slow, async () => {
    const lab = await openWithIgnored();
    delete lab.env.PATH;
    await save(lab, 'secrets.yaml', secretsWith('first-password', 'hunter3'));
    expect(await rowsOfStatus(lab)).toEqual(['extraEnv (STRIPE_SK): differs (edited)']);
  });

  test('a file outside the repository is as private', slow, async () => {
    const lab = elsewhere(await openLab());
    lab.env.PATH = process.env.PATH ?? '';
    await save(lab, 'secrets.yaml', 'extraEnv: [{name: STRIPE_SK, value: hunter2}]');
    await save(lab, 'repository/prod.yaml', 'podLabels: {tier: prod}');
    const cwd = join(lab.directory, 'repository');
    await execa('git', ['init'], { cwd });
    lab.moveTo(cwd);
    await outputOf(lab, 'install -f ../secrets.yaml -f prod.yaml --yes');

    const review = await outputOf(lab, 'upgrade --set extraEnv[1].name=A --yes');
    expect(review).toContain('Your files lack this change in extraEnv (A).');
    expectNoSecret(await outputOf(lab, 'status'), 'hunter2');
  });

  test('so is the text of --set-file', slow, async () => {
    const lab = await openWithIgnored();
    await save(lab, 'note.txt', 'hunter4');
    await lab.run(`${withSecrets} --set-file podAnnotations.note=note.txt`, []);
    expect(await rowsOfStatus(lab)).toEqual(['podAnnotations.note: only in the release (hotfix)']);
  });

  test('a file with an error is not called absent', slow, async () => {
    const lab = await openWithIgnored();
    await save(lab, 'prod.yaml', 'podLabels: {');
    const review = await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    expect(review).toMatch(/prod\.yaml.* It needs this change/);
  });

  test('a clone without it compares the other files', slow, async () => {
    const lab = await openWithIgnored();
    await remove(lab, 'secrets.yaml');
    expect(await outputOf(lab, 'status')).not.toMatch(/differ|secrets\.yaml/);

    const review = await outputOf(
      lab,
      'upgrade --set podLabels.tier=hot,extraEnv[1].name=A,extraEnv[1].value=b --yes',
    );
    expect(review).toMatch(/prod\.yaml lacks this change.*\n +podLabels:\n +tier: hot\n/);
    expect(review).toContain('secrets.yaml is not here, and needs this change. Update extraEnv');
    const status = await outputOf(lab, 'status');
    expect(rowsIn(status).toSorted()).toEqual([
      'extraEnv: changed, and its file is not here (hotfix)',
      'podLabels.tier: prod in your files, hot in the release (hotfix)',
    ]);
    expectNoSecret([review, status], 'hunter2');
  });

  test('advice names the last file that Git sees, and never the shared one', async () => {
    const lab = await openWithIgnored();
    const advice = await outputOf(lab, 'upgrade --set podLabels.team=web,podLabels.new=one --yes');
    expect(advice).toMatch(
      /prod\.yaml lacks this change.*\n +podLabels:\n +team: web\n +new: one\n/,
    );
    expect(advice).not.toMatch(/(base|secrets)\.yaml/);

    await remove(lab, 'prod.yaml');
    const withoutIt = await outputOf(lab, 'upgrade --set podLabels.team=api --yes');
    expect(withoutIt).toContain('prod.yaml is not here, and needs this change');
    expect(withoutIt).not.toContain('base.yaml');
  });
});

test('an outdated saved file gets a mark', slow, async () => {
  const lab = await openSaved();
  const first = await read(lab, saved);
  for (const team of ['sales', 'legal']) {
    await save(lab, saved, first.replace('shop', team));
    await outputOf(lab, `install -f ${saved} --yes`);
  }
  await save(lab, saved, first.replace('shop', 'sales'));

  expect(await rowsOfStatus(lab)).toEqual([
    'podLabels.team: sales in your files, legal in the release (ran before)',
  ]);
});

test('an outdated saved file gets a mark, and only its edit is ticked', slow, async () => {
  const lab = await openSaved();
  const mine = await read(lab, saved);
  await save(lab, saved, mine.replace('shop', 'sales'));
  await outputOf(lab, `install -f ${saved} --yes`);
  await save(lab, saved, mine.replace('tier: prod', 'tier: gold'));

  const { table, ticked } = await applyMyFiles(lab);

  expect(table?.text).toMatch(/podLabels.team +shop +sales +ran before/);
  expect(ticked).toEqual(['podLabels.tier']);
});

test('an edit of a hotfix’s line that no deploy has read gets a mark', slow, async () => {
  const lab = await openLab();
  await outputOf(lab, 'install --set podLabels.team=shop,podLabels.tier=first --yes');
  await outputOf(lab, 'upgrade --set podLabels.team=sales,podLabels.tier=second --yes');
  const text = await read(lab, saved);
  await save(lab, saved, text.replace('sales', 'shop').replace('second', 'third'));

  expect(await rowsOfStatus(lab)).toEqual([
    'podLabels.team: shop in your files, sales in the release (hotfix)',
    'podLabels.tier: third in your files, second in the release (both changed)',
  ]);
});

describe('the advice for a change without the files', () => {
  test('without a clone, overrides an earlier file, and spares one for secrets', slow, async () => {
    const files = {
      'base.yaml': 'podLabels: {a: b}',
      'prod.yaml': 'minReadySeconds: 1',
      'secrets.yaml': 'podLabels: {c: d}',
    };
    const lab = await deployRepository(files);
    await rm(join(lab.directory, '.git'), { recursive: true });
    for (const name of Object.keys(files)) await remove(lab, name);

    const text = await outputOf(lab, 'upgrade --set podLabels.a=null --yes');

    expect(text).toMatch(/prod\.yaml is not here, and needs this change.*a: null/s);
  });

  const adviceFor = async (lab: Lab, values: Tree) => {
    const flags = Object.entries(values).map(
      ([key, value]) => `--set-json ${key}=${JSON.stringify(value).replaceAll(' ', '\\u0020')}`,
    );
    return lab.run(`upgrade ${flags.join(' ')} --yes`);
  };

  test('names the file after helm test has erased our notes', async () => {
    const lab = await openOwn();
    runHelmTest(lab.api);
    const text = await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    expect(text).toContain('prod.yaml lacks this change');
    expect(text).not.toContain('not here');
  });

  test(
    'and status name a removed value of a flag, or of a file that is not here',
    slow,
    async () => {
      const lab = await openTeam('--set podLabels.build=one');
      await remove(lab, 'prod.yaml');
      const advice = await outputOf(
        lab,
        'upgrade --set podLabels.build=null,podLabels.tier=null --yes',
      );
      expect(advice).toContain('podLabels.build comes from a flag or a variable of your job');
      expect(advice).toContain('prod.yaml is not here, and needs this change');
      expect(await rowsOfStatus(lab)).toHaveLength(2);

      await remove(lab, 'base.yaml');
      expect(await outputOf(lab, 'status')).toMatch(/since the last deploy: podLabels\.tier/);
    },
  );

  test(
    'names a saved file that the user has renamed, because the program no longer writes it',
    slow,
    async () => {
      const lab = await openSaved();
      const hotfix = 'upgrade --set podLabels.tier=hot';
      expect(await outputOf(lab, `${hotfix} --dry-run`)).not.toContain('lack');

      await save(lab, 'prod.yaml', await read(lab, saved));
      await remove(lab, saved);
      await outputOf(lab, 'install -f prod.yaml --yes');
      expect(await outputOf(lab, `${hotfix} --yes`)).toMatch(
        /prod\.yaml lacks this change.*\n +podLabels:\n +tier: hot\n/,
      );
    },
  );

  test('overrides a removed value of the shared file', slow, async () => {
    const text = await outputOf(await openOwn(), 'upgrade --set podLabels.team=null --yes');
    expect(text).toMatch(/prod\.yaml lacks this change.*\n +podLabels:\n +team: null\n/);
  });

  test('has YAML that can be copied from a narrow terminal', slow, async () => {
    const lab = await openOwn();
    lab.streams.columns = 60;
    const values = {
      podLabels: { [`${'long.'.repeat(8)}example.com/tier`]: 'internet-facing', on: 'yes' },
      ingress: { hosts: [...'abcdef'].map((key) => `zone-${key}`.repeat(8)) },
    };
    const { wrapped, text } = await adviceFor(lab, values);
    const [, yaml = ''] = /in\s+it:\n((?: {4,}.*\n|\n(?= {4}))+)/.exec(wrapped) ?? [];
    expect(parse(yaml, { version: '1.1' }), text).toEqual({
      ...values,
      podLabels: { ...values.podLabels, team: null, tier: null },
    });
  });

  test.each<Tree>([
    { extraEnv: [{ name: 'DB_PASS', value: 'hunter2' }] },
    { podAnnotations: { password: 'hunter2' } },
    { podAnnotations: { API_TOKEN: 'hunter2' } },
    { extraContainers: [{ name: 'proxy', image: 'proxy:1', args: ['--password=hunter2'] }] },
  ])('names only the path of %j', slow, async (values) => {
    const { text } = await adviceFor(await openOwn(), values);
    expect(text).toMatch(/Your files lack this change in \S+( \(\w+\))?\. Free text may hold/);
    expectNoSecret(text, 'hunter2');
  });

  test.for([true, false])(
    'names the file after a first install has failed, with a record: %s',
    slow,
    async (hasRecord) => {
      const lab = elsewhere(await openLab());
      await save(lab, 'prod.yaml', 'image: {repository: registry.example/unpullable, tag: "1"}');
      await outputOf(lab, 'install -f prod.yaml --yes', 4);
      if (!hasRecord) lab.api.remove('Secret', 'create-xerv-deploy.last-deploy.xerv');
      const text = await outputOf(lab, 'upgrade --image registry.example/xerv:1 --yes');
      expect(text).toMatch(/prod\.yaml lacks this change.*repository: registry\.example\/xerv/s);
    },
  );

  test('is silent on a default that the files get anyway', slow, async () => {
    const text = await outputOf(await openOwn(), 'upgrade --set service.type=ClusterIP --dry-run');
    expect(text).not.toContain('lack');
  });

  test('is for a person’s flags beside the files, and comes once', slow, async () => {
    const lab = elsewhere(await openOwn());
    const line = `${job} --set image.tag=0.1.1,podLabels.a=b`;
    const { text } = await lab.run(line, []);
    expect(text).toMatch(/\n +image:\n +tag: 0\.1\.1\n/);
    expect(text).toMatch(/prod\.yaml lacks this change.*\n +podLabels:\n +a: b\n/);
    expect((await lab.run(line, [])).text).not.toContain('lacks');
  });
});

describe('an upgrade that merges the files into the release', () => {
  const merge = `upgrade ${both} --dry-run`;

  test(
    'names the values that only the release holds, and shows how to drop one',
    slow,
    async () => {
      const lab = elsewhere(await openOwn());
      const debugging = {
        podAnnotations: { 'example.com/debug': 'true' },
        extraEnv: [{ name: 'DB_PASSWORD', value: 'hunter2' }],
      };
      await save(lab, 'prod.yaml', stringify(debugging));
      await outputOf(lab, `${job} --pipeline orders.yaml`);
      await save(lab, 'prod.yaml', '{}');

      const text = await outputOf(lab, merge);
      expect(text).toContain('its values: podAnnotations.example\\.com/debug, extraEnv.');
      expect(text).toContain("--set 'podAnnotations.example\\.com/debug=null'");
      expectNoSecret(text, 'hunter2');
      expect(await outputOf(lab, `${merge} --set extraEnv=null,podAnnotations=null`)).not.toContain(
        'The release keeps',
      );
      expect(await outputOf(lab, 'upgrade -f prod.yaml --dry-run')).not.toContain(
        'The release keeps',
      );
    },
  );

  test('shows how to return to a default, which null would remove', slow, async () => {
    const lab = elsewhere(await openOwn());
    await outputOf(lab, 'upgrade --set terminationGracePeriodSeconds=77 --yes');
    expect(await outputOf(lab, merge)).toMatch(/--set terminationGracePeriodSeconds=\d+/);
  });
});
