// The record of the last deploy guards the next one, and trouble with it stops none.

import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { secretEntries } from '../../../src/questions/options.ts';
import { withoutHeaders } from '../../../src/values/file/header.ts';
import { lastDeployOf } from '../../support/last-deploy.ts';
import { recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { runHelmTest, syncWithFlux, upgradeAsColleague } from '../../support/memory/others.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { both, job, openTeam, read, save } from '../../support/memory/team.ts';
import { releasedFile } from '../../support/released.ts';

const slow = { tags: 'slow' };
const name = lastDeployOf();
const textOf = ({ api }: Lab): string => atob(api.find('Secret', name)?.data.record ?? '');
const push = (lab: Lab, tier: string) => save(lab, 'prod.yaml', `podLabels: {tier: ${tier}}`);

test('it holds no value', async () => {
  const record = textOf(await openTeam());
  expect(JSON.parse(record).files).toEqual(['base.yaml', 'prod.yaml']);
  expect(record).not.toContain('shop');
});

test('no output shows its checksums', slow, async () => {
  const lab = await openTeam();
  for (const line of [
    `plan ${both} -o json`,
    `${job} --log-level warn -o json`,
    'rollback --yes -o json',
  ])
    expect(await outputOf(lab, line)).not.toMatch(/ofFiles|checksum/);
});

test('only a command with consent writes it, and only once', async () => {
  const lab = await openTeam();
  lab.api.remove('Secret', name);
  for (const line of [`plan ${both}`, `${job} --dry-run`, `install ${both}`])
    expect(await lab.run(line)).toMatchObject({ code: 0, writes: [] });
  expect(await lab.run(job)).toMatchObject({ code: 0, writes: [`POST secrets/${name}`] });
  expect(await lab.run(job)).toMatchObject({ code: 0, writes: [] });
});

test('a saved plan carries it', slow, async () => {
  const lab = await openTeam();
  await outputOf(lab, `plan ${both} -f staging.yaml --out plan.json`);
  await outputOf(lab, 'install --plan plan.json --yes');
  expect(await outputOf(lab, job, 2)).toContain('used staging.yaml');
});

test('that of an earlier install says nothing about a failed first one', slow, async () => {
  const lab = await openTeam();
  const left = structuredClone(lab.api.find('Secret', name));
  await outputOf(lab, 'uninstall --yes');
  if (left) lab.api.put(left);
  await outputOf(lab, `install ${unpullable} --yes`, 4);
  expect(await outputOf(lab, 'status', 1)).not.toMatch(/hotfix|podLabels/);
});

test('an uninstall deletes it', async () => {
  const lab = await openTeam();
  await outputOf(lab, 'uninstall --yes');
  expect(lab.api.names('Secret')).toEqual([]);
});

test.each([
  ['Secret', 'secret', '{}'],
  ['ConfigMap', 'configmap', 'damaged'],
])('an uninstall deletes the %s that helm uninstall has left', async (kind, driver, record) => {
  const lab = await openLab();
  lab.env.HELM_DRIVER = driver;
  lab.api.put({ kind, metadata: { name, namespace: 'xerv' }, data: { record: btoa(record) } });
  expect(await outputOf(lab, 'uninstall --dry-run')).toContain(`${kind} ${name}`);
  expect(await outputOf(lab, 'uninstall --yes')).toContain('its leftovers are removed');
  expect(lab.api.names(kind)).toEqual([]);
  await outputOf(lab, 'uninstall --yes', 3);
});

test('an uninstall fails if it cannot delete the record that helm has left', async () => {
  const lab = await openLab();
  lab.api.put({ kind: 'Secret', metadata: { name, namespace: 'xerv' }, data: {} });
  lab.api.refuse(/^DELETE .*last-deploy/);
  const { code, text } = await lab.run('uninstall --yes');
  expect(code).not.toBe(0);
  expect(text).not.toContain('leftovers are removed');
});

describe('its label managed-by', () => {
  const labelsOf = ({ api }: Lab) => api.find('Secret', name)?.metadata.labels ?? {};
  const managedBy = 'app.kubernetes.io/managed-by';

  test.each([job, 'upgrade --log-level warn --yes'])('is added by %s', async (line) => {
    const lab = await openTeam();
    expect(labelsOf(lab)[managedBy]).toBe('create-xerv-deploy');
    const record = textOf(lab);
    delete labelsOf(lab)[managedBy];
    await outputOf(lab, line);
    expect(labelsOf(lab)[managedBy]).toBe('create-xerv-deploy');
    expect(JSON.parse(textOf(lab))).toEqual(JSON.parse(record));
  });

  test('is not needed to keep our records out of the lists of Secrets', async () => {
    const lab = await openTeam();
    delete labelsOf(lab)[managedBy];
    for (const [name, labels] of [
      ['backup', { 'create-xerv-deploy/record-of': 'xerv' }],
      ['mine', {}],
    ] as const)
      lab.api.put({
        kind: 'Secret',
        type: 'Opaque',
        metadata: { name, namespace: 'xerv', labels },
      });
    Object.assign(lab.api.find('Secret', name) ?? {}, { type: 'Opaque' });
    await outputOf(lab, 'check --facts-out facts.json');
    const { facts } = JSON.parse(await read(lab, 'facts.json'));
    expect(secretEntries(facts, 'url').map((entry) => entry.name)).toEqual(['mine']);
  });
});

test('a hand-over deletes it', slow, async () => {
  const lab = await openTeam();
  syncWithFlux(lab.api);
  expect(lab.api.names('Secret')).toContain(name);
  await outputOf(lab, 'hand-over --yes');
  expect(lab.api.names('Secret')).not.toContain(name);
});

describe('a deploy passes', () => {
  test('with a warning if it cannot be written, and so does its revert', async () => {
    const lab = await openTeam();
    lab.api.refuse(/^(PATCH|POST|DELETE) .*last-deploy/);
    await push(lab, 'next');
    expect(await outputOf(lab, job)).toContain('This deploy is not recorded');
    runHelmTest(lab.api);
    await push(lab, 'prod');
    await outputOf(lab, job);
  });

  test('and is recorded without the permission to patch', slow, async () => {
    const lab = await openTeam();
    lab.api.refuse(/^PATCH secrets/);
    expect(await outputOf(lab, `${job} -f staging.yaml`)).not.toContain('not recorded');
    expect(textOf(lab)).toContain('staging.yaml');
  });

  test('with a warning if it cannot be read', slow, async () => {
    const lab = await openTeam();
    lab.api.refuse(/^GET .*last-deploy/);
    await push(lab, 'next');
    expect(await outputOf(lab, job)).toContain('Could not read the record of the last deploy');
  });

  test('with a warning if it makes no sense, and replaces it', async () => {
    const lab = await openTeam();
    lab.api.patch('Secret', name, { stringData: { record: '{"files": 1}' } });
    await push(lab, 'next');
    expect(await outputOf(lab, job)).toContain('is damaged, or comes from a newer version');
    expect(textOf(lab)).toContain('prod.yaml');
  });

  test('if it is of an earlier install', slow, async () => {
    const lab = await openTeam();
    const earlier = textOf(lab);
    await outputOf(lab, 'uninstall --yes');
    await outputOf(lab, 'install -f staging.yaml --yes');
    lab.api.patch('Secret', name, { stringData: { record: earlier } });
    await push(lab, 'prod');
    await save(lab, 'staging.yaml', 'podLabels: {tier: prod}');
    await outputOf(lab, 'install -f staging.yaml --yes');
  });

  test.each([
    { key: 'secrets', free: 1, isKept: true },
    { key: 'secrets', free: 0, isKept: false },
    { key: 'count/secrets', free: 0, isKept: false },
  ])(
    'with $free free $key in a quota, and keeps it: $isKept',
    slow,
    async ({ key, free, isKept }) => {
      const lab = await openTeam();
      const hard = { [key]: '10' };
      const quota = { kind: 'ResourceQuota', metadata: { name: 'few' }, spec: { hard } };
      lab.api.before(/^helm upgrade/, () =>
        lab.api.put({ ...quota, status: { hard, used: { [key]: String(10 - free) } } }),
      );
      await push(lab, 'next');
      expect((await outputOf(lab, job)).includes('ResourceQuota few')).toBe(!isKept);
      expect(textOf(lab) !== '').toBe(isKept);
    },
  );

  test('and does not create it in a quota’s last place', async () => {
    const lab = await openTeam();
    lab.api.remove('Secret', name);
    const [hard, used] = [{ secrets: '10' }, { secrets: '9' }];
    lab.api.put({
      kind: 'ResourceQuota',
      metadata: { name: 'few' },
      spec: { hard },
      status: { hard, used },
    });
    expect(await outputOf(lab, job)).toContain('ResourceQuota few');
    expect(textOf(lab)).toBe('');
  });
});

const noteKey = 'create-xerv-deploy.files';

/** Names the files on helm's newest record, as 0.26.0 and older did. */
function noteFiles({ api }: Lab, files: string[], changed: string[] = []): void {
  const { data } = recordsOf(api).at(-1) ?? {};
  data[noteKey] = btoa(JSON.stringify({ files, changed }));
}

test('no deploy, hotfix or rollback writes the former note on the files', slow, async () => {
  const lab = await openTeam();
  for (const line of [`${job} --log-level warn`, 'upgrade --set podLabels.tier=hot', 'rollback'])
    await outputOf(lab, line.includes('--yes') ? line : `${line} --yes`);
  expect(recordsOf(lab.api).map(({ data }) => noteKey in data)).toEqual(Array(4).fill(false));
});

describe('a forgotten file stops a deploy', () => {
  const withExtra = `${job} -f extra.yaml`;

  async function failAndFix(lab: Lab): Promise<void> {
    await outputOf(lab, `${withExtra} --set image.pullPolicy=Never`, 4);
    await outputOf(lab, 'upgrade --set image.pullPolicy=Always --yes');
  }

  /** Cancels the deploy once helm has made its revision. The pods come up all the same. */
  async function cancel(lab: Lab): Promise<void> {
    const { onRequest } = lab.api;
    lab.api.onRequest = (request) => {
      if (request.startsWith('PATCH secrets/sh.helm')) lab.pressCtrlC();
      return onRequest(request);
    };
    await outputOf(lab, withExtra, 130);
    lab.api.onRequest = onRequest;
  }

  const histories = {
    'a failed first install': failAndFix,
    'a cancelled first install': cancel,
    'a cancelled deploy that has added the file': async (lab: Lab) => {
      await outputOf(lab, job);
      await cancel(lab);
    },
    'a hotfix': async (lab: Lab) => {
      await outputOf(lab, withExtra);
      await outputOf(lab, 'upgrade --log-level warn --yes');
    },
  };

  async function expectStop(history: keyof typeof histories, isWritable: boolean) {
    const lab = await openLab();
    lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
    for (const file of ['base', 'prod', 'extra'])
      await save(lab, `${file}.yaml`, `podLabels: {${file}: one}`);
    if (!isWritable) lab.api.refuse(/^(PATCH|POST|DELETE) .*last-deploy/);
    await histories[history](lab);

    expect(await outputOf(lab, job, 2)).toContain('used extra.yaml');
    await outputOf(lab, `${withExtra} --dry-run`);
  }

  test.each(['a failed first install', 'a cancelled deploy that has added the file'] as const)(
    'after %s',
    slow,
    (history) => expectStop(history, true),
  );

  test.each(Object.keys(histories) as (keyof typeof histories)[])(
    'after %s, if the record cannot be written',
    slow,
    (history) => expectStop(history, false),
  );

  test(
    'if the record could not be read during the deploy that has added the file',
    slow,
    async () => {
      const lab = await openTeam();
      lab.api.refuse(/^GET .*last-deploy/);
      await save(lab, 'extra.yaml', 'podLabels: {extra: one}');
      await outputOf(lab, withExtra);
      expect(await outputOf(lab, job, 2)).toContain('used extra.yaml');
    },
  );
});

test.each(['deleted', 'damaged'])('a forgotten file stops even if it is %s', slow, async (fate) => {
  const lab = await openTeam();
  await outputOf(lab, 'upgrade --log-level warn --yes');
  await outputOf(lab, 'upgrade --set image.pullPolicy=Never --rollback-on-failure --yes', 4);
  if (fate === 'deleted') lab.api.remove('Secret', name);
  else lab.api.patch('Secret', name, { stringData: { record: '{' } });
  const forgetful = 'install -f prod.yaml --log-level warn --yes';
  expect(await outputOf(lab, forgetful, 2)).toContain('used base.yaml');
  await push(lab, 'next');
  await outputOf(lab, `${job} --log-level warn`);
});

describe('without it', () => {
  /** Leaves the release as an earlier version did, with this note on its values. */
  async function openEarlier(valuesNote: object | undefined): Promise<Lab> {
    const lab = await openTeam();
    const { checksum } = JSON.parse(textOf(lab)).ofFiles['podLabels.tier'];
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    lab.api.remove('Secret', name);
    const { data } = recordsOf(lab.api).at(-1) ?? {};
    const text = JSON.stringify(valuesNote ?? '').replace('FIRST', checksum);
    data['create-xerv-deploy.values'] = btoa(text);
    noteFiles(lab, ['base.yaml', 'prod.yaml'], ['podLabels.tier']);
    return lab;
  }
  const of025 = { replaced: { 'podLabels.tier': ['FIRST', 'any'] } };

  test('a hotfix of 0.25.0 stops the first deploy, but a new value passes', slow, async () => {
    const lab = await openEarlier(of025);
    expect(await outputOf(lab, job, 2)).toContain('xerv:hotfix');
    await push(lab, 'newer');
    await outputOf(lab, job);
  });

  test('a hotfix of 0.24.0 stops the first deploy, until the file has it', slow, async () => {
    const lab = await openEarlier(undefined);
    expect(await outputOf(lab, job, 2)).toContain('xerv:hotfix');
    await push(lab, 'hot');
    await outputOf(lab, job);
  });

  test.each([
    ['upgrade --log-level warn --yes', 0],
    ['upgrade --set image.pullPolicy=Never --rollback-on-failure --yes', 4],
  ])('an earlier hotfix outlasts %s', slow, async (line, code) => {
    const lab = await openEarlier(of025);
    await outputOf(lab, line, code);
    expect(await outputOf(lab, `${job} --log-level warn`, 2)).toMatch(
      /undoes a hotfix.*podLabels\.tier/,
    );
  });

  test('--reset-values does not cover a hotfix of 0.25.0', slow, async () => {
    const lab = await openEarlier(of025);
    const withoutFile = 'install -f base.yaml --reset-values --yes';
    expect(await outputOf(lab, withoutFile, 2)).toContain('xerv:hotfix');
  });

  test('a file that 0.25.0 has kept out of the saved file is still needed', slow, async () => {
    const lab = await openLab();
    await outputOf(lab, 'install --log-level warn --yes');
    await save(lab, 'extra.yaml', 'extraEnv: [{name: TZ, value: UTC}]');
    await outputOf(lab, 'upgrade -f extra.yaml --yes');
    lab.api.remove('Secret', name);
    const { data } = recordsOf(lab.api).at(-1) ?? {};
    const note = { replaced: {}, needsSavedFile: true, withheld: ['extraEnv'] };
    data['create-xerv-deploy.values'] = btoa(JSON.stringify(note));
    noteFiles(lab, ['extra.yaml']);

    const deploy = 'install -f xerv-values.yaml --yes';
    const refusal = await outputOf(lab, deploy, 2);
    expect(refusal).toContain('used extra.yaml');
    expect(refusal).toContain('install -f xerv-values.yaml -f extra.yaml');
    await outputOf(lab, `${deploy} -f extra.yaml`);
  });

  test('the files of 0.25.0’s last deploy are still needed', slow, async () => {
    const lab = await openEarlier(of025);
    expect(await outputOf(lab, 'install -f prod.yaml --yes', 2)).toContain('used base.yaml');
  });

  test(
    'a merged file of 0.25.0 stays untouched, and is refused once it is outdated',
    slow,
    async () => {
      const lab = await openLab();
      const uid = lab.api.find('Namespace', 'kube-system')?.metadata.uid;
      const merged = (await readFile(releasedFile('written-values.yaml'), 'utf8'))
        .replace('context: production', 'context: lab')
        .replace(/cluster: .*/, `cluster: ${uid}`)
        .replace('namespace: flows', 'namespace: xerv');
      lab.api.put({ kind: 'StorageClass', metadata: { name: 'fast-ssd' }, provisioner: 'memory' });
      await save(lab, 'base.yaml', withoutHeaders(merged));
      await save(lab, 'prod.yaml', '{}');
      await outputOf(lab, job);
      lab.api.remove('Secret', name);
      await save(lab, 'xerv-values.yaml', merged);

      await push(lab, 'next');
      await outputOf(lab, job);
      expect(await read(lab, 'xerv-values.yaml')).toBe(merged);

      expect(await lab.run('install -f xerv-values.yaml --yes')).toMatchObject({
        code: 2,
        writes: [],
        text: expect.stringContaining('The last deploy used base.yaml and prod.yaml'),
      });
    },
  );

  test('a release from plain helm takes any file, but keeps our hotfix', slow, async () => {
    const lab = await openTeam();
    lab.api.remove('Secret', name);
    upgradeAsColleague(lab.api);
    await outputOf(lab, 'install -f staging.yaml --dry-run');
    await outputOf(lab, 'install -f /dev/null -f prod.yaml --dry-run', 2);
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    expect(await outputOf(lab, job, 2)).toContain('xerv:hotfix');
  });
});
