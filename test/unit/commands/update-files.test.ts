import { describe, expect, test } from 'vitest';
import { outputOf } from '../../support/memory/output-of.ts';
import { deployRepository } from '../../support/memory/repository.ts';
import { read, remove, save } from '../../support/memory/team.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const slow = { tags: 'slow' };
const prod = '{podLabels: {tier: gold}, podAnnotations: {licence: hunter1}} # by hand\n';
const secrets = 'extraEnv: [{name: STRIPE_SK, value: hunter2}]\n';
const files = {
  'base.yaml': 'podLabels: {team: shop}\n',
  'prod.yaml': prod,
  'secrets.yaml': secrets,
};
const toSilver = '--set podLabels.tier=silver';
const withKey = `${toSilver},extraEnv[0].value=hunter3`;

test('a hotfix’s result, status and the stopped job print the command, which lets the job pass', async () => {
  const lab = await deployRepository(files);
  const result = await lab.hotfix(toSilver);
  for (const text of [result, await outputOf(lab, 'status'), await outputOf(lab, lab.job, 2)])
    expect(text).toContain('create-xerv-deploy update-files --context lab -n xerv');
  expect(
    result.split('Changed podLabels.tier').map((part) => part.includes('tier: silver')),
  ).toEqual([false, true]);

  const { code, text, writes } = await lab.run('update-files --yes');

  expect({ code, writes }).toEqual({ code: 0, writes: [] });
  expect(text).toMatch(/prod\.yaml\n +podLabels:\n *- +tier: gold\n *\+ +tier: silver\n/);
  expect(text).toContain('Changed prod.yaml. Commit it.');
  expectNoSecret(text, 'hunter1');
  expect(await read(lab, 'prod.yaml')).toBe(prod.replace('gold', 'silver'));
  await lab.expectIdleJob();
  expect(await outputOf(lab, 'update-files')).toContain('Nothing to update');
});

test(
  'a hotfix of the API key, which the command does not compare, gets only the lines',
  slow,
  async () => {
    const lab = await deployRepository(files);
    await lab.hotfix('--no-require-api-key --confirm=xerv:access');
    const result = await lab.hotfix('--require-api-key');
    expect(result).toMatch(/Set these values in it:\s+auth:/);
    expect(result).not.toContain('update-files');
  },
);

test.each(['rollback', 'last good job'])(
  'it writes no half of a failed deploy after the %s',
  slow,
  async (way) => {
    const lab = await deployRepository(files);
    const faulty = '{podLabels: {tier: silver}, image: {pullPolicy: Never}}\n';
    await save(lab, 'prod.yaml', faulty);
    await outputOf(lab, lab.job, 4);
    await save(lab, 'prod.yaml', prod);
    await outputOf(lab, way === 'rollback' ? 'rollback --yes' : lab.job);
    await save(lab, 'prod.yaml', faulty);

    expect(await outputOf(lab, 'update-files --yes')).toContain('Update them together');
    expect(await read(lab, 'prod.yaml')).toBe(faulty);
  },
);

test('it writes no half of a hotfix that overlaps a failed deploy', slow, async () => {
  const lab = await deployRepository(files);
  const faulty = '{resources: {limits: {memory: 512Mi}}, image: {pullPolicy: Never}}\n';
  await save(lab, 'prod.yaml', faulty);
  await outputOf(lab, `${lab.job} --rollback-on-failure`, 4);
  await lab.hotfix('--memory 3Gi');

  expect(await outputOf(lab, 'update-files --yes')).toMatch(/Left out: .*requests\.memory/);
  expect(await read(lab, 'prod.yaml')).toBe(faulty);
});

test('without a terminal, free text is named, and neither shown nor written', async () => {
  const lab = await deployRepository(files);
  await lab.hotfix(withKey);

  const { code, stdout, text } = await lab.run('update-files --yes -o json');

  expect([code, JSON.parse(stdout)]).toMatchObject([
    0,
    { files: ['prod.yaml'], left: [{ value: 'extraEnv', isFreeText: true }] },
  ]);
  expect(text).toContain('Left out: extraEnv (STRIPE_SK).');
  expectNoSecret(text, 'hunter');
  expect(await read(lab, 'secrets.yaml')).toBe(secrets);
});

describe('update-files', slow, () => {
  test('gives an ignored file its free text after a person agrees', async () => {
    const lab = await deployRepository(files);
    await lab.hotfix(withKey);
    expect((await lab.run('update-files', ['y'])).code).toBe(0);
    await lab.expectIdleJob();
  });

  test.each([
    { line: 'update-files --dry-run --yes', answers: undefined, code: 0 },
    { line: 'update-files', answers: undefined, code: 2 },
    { line: 'update-files', answers: ['n'], code: 130 },
  ])('only shows the diff with $line and $answers', async ({ line, answers, code }) => {
    const lab = await deployRepository(files);
    await lab.hotfix(toSilver);
    const result = await lab.run(line, answers);
    expect(result).toMatchObject({ code, text: expect.stringContaining('tier: silver') });
    expect(await read(lab, 'prod.yaml')).toBe(prod);
  });

  test('keeps an edit that no deploy has read', async () => {
    const lab = await deployRepository(files);
    await save(lab, 'prod.yaml', prod.replace('gold', 'iron'));
    expect(await outputOf(lab, 'update-files --yes')).toMatch(
      /Left out: podLabels.tier.*Nothing to update/s,
    );
    expect(await read(lab, 'prod.yaml')).toContain('iron');
  });

  test('works in a clone without the ignored file, but not without any file', async () => {
    const lab = await deployRepository(files);
    await lab.hotfix(toSilver);
    await remove(lab, 'secrets.yaml');
    expect(await outputOf(lab, 'update-files --yes')).toMatch(
      /without secrets.yaml.*Changed prod.yaml/s,
    );
    for (const name of ['base.yaml', 'prod.yaml']) await remove(lab, name);
    expect(await outputOf(lab, 'update-files --yes', 2)).toContain(
      'no usable file of the last deploy',
    );
  });

  test('writes no value of a revision that does not work', async () => {
    const lab = await deployRepository(files);
    await lab.hotfix('--log-level debug');
    await outputOf(lab, `upgrade ${toSilver},image.pullPolicy=Never --yes`, 4);
    expect(await outputOf(lab, 'update-files --yes', 3)).toContain('revision 3 does not work');
    expect((await lab.run('status')).text).not.toContain('update-files');
    expect(await read(lab, 'prod.yaml')).toBe(prod);
  });
});

test('half a rollback is not written, because the job would then bring the other half back', async () => {
  const faulty = 'podLabels: {tier: silver}\npodAnnotations: {mode: faulty}\n';
  const lab = await deployRepository({ 'prod.yaml': 'podLabels: {tier: gold}\n' });
  await save(lab, 'prod.yaml', faulty);
  await outputOf(lab, lab.job);
  await outputOf(lab, 'rollback --yes');

  expect(await outputOf(lab, 'update-files --yes')).toContain('Update them together');

  expect(await read(lab, 'prod.yaml')).toBe(faulty);
  await outputOf(lab, lab.job, 2);
  await lab.run('update-files', ['y']);
  await lab.expectIdleJob();
});

test('after a deploy through a pipe, the user has to change the file', slow, async () => {
  const lab = await deployRepository(files);
  lab.pipe(prod);
  await outputOf(lab, 'install -f - --reset-values --yes');
  expect(await outputOf(lab, 'update-files', 2)).toContain('Change that file yourself');
});
