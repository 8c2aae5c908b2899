// Free text may hold a password that no mask knows. A log only names it, and Git gets it only after a tick.

import { describe, expect, test } from 'vitest';
import { maskFreeText } from '../../../src/values/mask-set.ts';
import { parsePath } from '../../../src/values/path.ts';
import { hasText } from '../../../src/values/schema/look-up.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import {
  deployRepository,
  openRepository,
  stageAll,
  updateMyFiles,
} from '../../support/memory/repository.ts';
import { read, save } from '../../support/memory/team.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const slow = { tags: 'slow' };
const list = (value: string) => `extraEnv: [{name: STRIPE_SK, value: ${value}}]\n`;
const labels = 'podLabels: {tier: gold}\n';
const toKey = '--set extraEnv[0].value=hunter2';
const row = 'extraEnv (STRIPE_SK)';
const withVariable = 'install --set extraEnv[0].name=STRIPE_SK,extraEnv[0].value=hunter1';

function setVariableByHand({ api }: Lab): void {
  const { spec, metadata } = api.find('Deployment', 'xerv') ?? {};
  spec.template.spec.containers[0].env.at(-1).value = 'hunter2';
  const fieldsV1 = { 'f:spec': { 'f:template': {} } };
  metadata.managedFields = [{ manager: 'kubectl-set', operation: 'Update', fieldsV1 }];
}

test.each([
  ['resources.limits.memory', false],
  ['resources.limits.ephemeral-storage', false],
  ['auth.resources.limits.memory', false],
  ['image.tag', false],
  ['xerv.image.tag', false],
  ['ingress.hosts', false],
  ['podLabels.team', false],
  ['global.imageRegistry', false],
  ['pipeline.existingSecret', false],
  ['global.licence', true],
  ['extraEnv', true],
  ['args', true],
  ['podAnnotations.labels', true],
  ['dispatch.redis.url', true],
  ['podSecurityContext.unknown', true],
  ['image.unknown', true],
  ['fork.value', true],
])('%s is free text: %s', (name, isText) => {
  expect(hasText(parsePath(name) ?? [], 'a')).toBe(isText);
});

test.each([
  ['--set', 'replicaCount=2,podAnnotations.a=b', 'replicaCount=2,podAnnotations.a=[secret]'],
  ['--set', 'podAnnotations.a=null,podLabels.a=b', 'podAnnotations.a=null,podLabels.a=b'],
  ['--set-literal', 'args[0]=a,b', 'args[0]=[secret]'],
  ['--set-json', '{"args":["a"]}', '[secret]'],
  ['--set-json', '{"podAnnotations":{"a":"b"}}', '[secret]'],
  ['--set-json', '{"args":[],"podLabels":{"a":"b"}}', '{"args":[],"podLabels":{"a":"b"}}'],
  ['--set', 'args[0]=a,b', 'args[0]=[secret]'],
])('a log gets %s %s as %s', (flag, expression, masked) => {
  expect(maskFreeText(flag, expression)).toBe(masked);
});

describe('a log', () => {
  test('only names it, but a person’s review shows it', async () => {
    const lab = await deployRepository({ 'prod.yaml': list('hunter1') });
    const logs = [
      await lab.hotfix(toKey),
      await outputOf(lab, lab.job, 2),
      await outputOf(lab, 'status'),
      await outputOf(lab, 'history'),
      await outputOf(lab, 'rollback --dry-run'),
    ];
    for (const log of logs) expect(log).toContain(row);
    expectNoSecret(logs, 'hunter1', 'hunter2');
    expect((await lab.run('rollback --dry-run', [])).text).toContain('hunter2 → hunter1');
  });

  test('in JSON only names it, even if a person has started the command', slow, async () => {
    const lab = await deployRepository({ 'prod.yaml': list('hunter1') });
    setVariableByHand(lab);
    const { stdout } = await lab.run('check -f prod.yaml -o json', []);
    expect(stdout).toContain('STRIPE_SK');
    expectNoSecret(stdout, 'hunter1', 'hunter2');
  });

  test('has only the host of an address', slow, async () => {
    const lab = await openLab();
    const tracing = '--tracing-endpoint https://tempo.lab:4317/hunter2';
    const logs = [
      await outputOf(lab, `install ${tracing} --dry-run`),
      (await lab.run(`check ${tracing} -o json`)).stdout,
    ];
    for (const log of logs) expect(log).toContain('https://tempo.lab:4317/…');
    expectNoSecret(logs, 'hunter2');
  });

  test('in CI lacks the free text of a printed command', slow, async () => {
    const lab = await deployRepository({ 'base.yaml': labels, 'prod.yaml': list('a') });
    const forgetful = `install -f prod.yaml ${toKey} --yes`;
    expect(await outputOf(lab, forgetful, 2)).toContain('hunter2');
    lab.env.CI = 'true';
    expectNoSecret(await outputOf(lab, forgetful, 2), 'hunter2');
  });

  test('lacks a variable that kubectl has changed', slow, async () => {
    const lab = await openLab(withVariable);
    setVariableByHand(lab);
    const logs = [
      await outputOf(lab, 'status'),
      await outputOf(lab, 'upgrade --log-level warn --yes', 3),
    ];
    for (const log of logs) expect(log).toContain('env[STRIPE_SK].value differs from the release');
    expectNoSecret(logs, 'hunter1', 'hunter2');
    expect((await lab.run('upgrade --log-level warn --dry-run', [])).text).toContain('hunter2');
  });
});

test.each(['upgrade', 'install -f xerv-values.yaml'])(
  'the saved file does not get a variable that is kept from kubectl: %s',
  slow,
  async (line) => {
    const lab = await openLab();
    await outputOf(lab, `${withVariable} --yes`);
    setVariableByHand(lab);
    const text = await outputOf(lab, `${line} --manual-changes keep --yes`);
    expect(text).toContain('will lack this change: extraEnv');
    expectNoSecret(await read(lab, 'xerv-values.yaml'), 'hunter2');
    await outputOf(lab, 'install -f xerv-values.yaml --yes', 2);
  },
);

describe('Update my files', () => {
  test('does not preselect a key for a file in Git, and names it as left out', async () => {
    const lab = await deployRepository({ 'prod.yaml': labels + list('placeholder') });
    await lab.hotfix(`${toKey},podLabels.tier=silver`);

    const { table, ticked, review, stdout } = await updateMyFiles(lab, 'enter', 'y', 'esc');

    expect(table?.text).toContain('hunter2');
    expect(ticked).toEqual(['podLabels.tier']);
    for (const text of [review?.text, stdout]) expect(text).toContain(`Left out: ${row}.`);
    expectNoSecret(stageAll(lab), 'hunter2');
  });

  test('no longer calls a row left out once a second update has written it', slow, async () => {
    const lab = await deployRepository({ 'prod.yaml': labels + list('placeholder') });
    await lab.hotfix(`${toKey},podLabels.tier=silver`);
    const again = ['Compare my files', 'Update my files', `space ${row}`, 'enter', 'y'];

    const { stdout } = await updateMyFiles(lab, 'enter', 'y', ...again, 'esc');

    expect(await read(lab, 'prod.yaml')).toContain('hunter2');
    expect(stdout).not.toContain('Left out');
  });

  test(
    'says why Enter does nothing, and then writes a ticked row without a question',
    slow,
    async () => {
      const lab = await deployRepository({ 'base.yaml': labels, 'prod.yaml': list('old') });
      await lab.hotfix(toKey);

      const { screens, stdout } = await updateMyFiles(
        lab,
        'enter',
        `space ${row}`,
        'enter',
        'y',
        'esc',
      );

      expect(screens[3]?.text).toContain('No value is ticked');
      expect(await read(lab, 'prod.yaml')).toBe(list('hunter2'));
      expect(await read(lab, 'xerv-private/prod.yaml.1')).toBe(list('old'));
      expect(stdout).toContain('Commit it, unless it holds a password.');
    },
  );

  test(
    'asks for the file if the environment’s own lacks the value, and starts on none',
    slow,
    async () => {
      const lab = await deployRepository({ 'base.yaml': list('old'), 'prod.yaml': labels });
      await lab.hotfix(toKey);
      const { last } = await updateMyFiles(lab, `space ${row}`, 'enter');
      expect([last?.title, last?.cursor]).toEqual([`Which file should get ${row}?`, 'None']);
    },
  );

  test.each([
    { why: 'Git ignores its file', name: 'secrets.yaml', hotfix: toKey, after: list('hunter2') },
    { why: 'it only goes', name: 'last.yaml', hotfix: '--set extraEnv=null', after: '{}\n' },
  ])(
    'preselects it if $why, and keeps a copy out of Git',
    slow,
    async ({ name, hotfix, after }) => {
      const lab = await deployRepository({ 'prod.yaml': labels, [name]: list('hunter1') });
      await lab.hotfix(hotfix);

      const { ticked } = await updateMyFiles(lab, 'enter', 'y');

      expect([ticked, await read(lab, name)]).toEqual([[row], after]);
      expect(await read(lab, `xerv-private/${name}.1`)).toBe(list('hunter1'));
      expectNoSecret(stageAll(lab), 'hunter');
    },
  );
});

test.each([
  { name: 'secrets.yaml', advice: /Set dispatch.redis.url in secrets.yaml/ },
  {
    name: 'prod.yaml',
    advice: /Set dispatch.redis.existingSecret in prod.yaml to xerv-redis-\w+, and remove/,
  },
])(
  'after a rotation, the advice puts the URL only into an ignored file: $name',
  slow,
  async ({ name, advice }) => {
    const url = (password: string) => `redis://:${password}@cache:6379`;
    const lab = await openRepository({});
    await save(lab, name, `dispatch: {backend: redis, redis: {url: "${url('first')}"}}`);
    await outputOf(lab, `install -f ${name} --yes`);
    expect(await outputOf(lab, `upgrade XERV_DEPLOY_REDIS_URL=${url('second')} --yes`)).toMatch(
      advice,
    );
  },
);
