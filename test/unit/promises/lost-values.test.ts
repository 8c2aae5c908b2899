// A deploy loses no value that the user has not deleted. Rules 1 and 5 of docs/last-deploy.md
// have their mistakes here, beside the good deploys that look like them.

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { deployedValues } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { runHelmTest } from '../../support/memory/others.ts';
import { correctionOf, outputOf, runAsPerson } from '../../support/memory/output-of.ts';
import {
  expectHotfix,
  job,
  labelsOf,
  openTeam,
  read,
  remove,
  save,
} from '../../support/memory/team.ts';

const slow = { tags: 'slow' };

async function openFromFlags(): Promise<Lab> {
  const lab = await openLab();
  await outputOf(lab, 'install --set podLabels.team=shop --yes');
  await save(lab, 'empty.yaml', '# nothing yet\n');
  await save(lab, 'patch.yaml', 'podAnnotations: {a: b}');
  return lab;
}

describe('the last deploy is recorded', () => {
  test('and helm test erases neither its files nor a hotfix', slow, async () => {
    const lab = await openTeam();
    runHelmTest(lab.api);
    await outputOf(lab, 'install -f base.yaml --yes', 2);
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    runHelmTest(lab.api);
    await expectHotfix(lab, job);
  });

  test('even if it changes nothing', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {team: shop, tier: prod}');
    await remove(lab, 'prod.yaml');
    expect(await outputOf(lab, 'install -f base.yaml --yes')).toContain('Already up to date');
    await save(lab, 'base.yaml', 'podLabels: {team: shop}');
    await outputOf(lab, 'install -f base.yaml --yes');
  });

  test('with the saved file that it writes', async () => {
    const lab = await openFromFlags();
    await save(lab, 'staging.yaml', 'podLabels: {team: shop, tier: staging}');
    const corrected = await correctionOf(lab, 'install -f staging.yaml --yes', 'Give everything');
    expect(corrected).toMatch(/^install -f xerv-values\.yaml --yes/);
    await outputOf(lab, 'install -f xerv-values.yaml -f staging.yaml --yes');
  });

  test('but a command that repeats the flags needs no saved file', slow, async () => {
    const lab = await openFromFlags();
    await outputOf(lab, 'install -f patch.yaml --set podLabels.team=web --yes');
  });

  test('and an upgrade adds its files to it', slow, async () => {
    const lab = await openFromFlags();
    await outputOf(lab, 'upgrade -f patch.yaml --values-out /dev/null --yes');
    await outputOf(lab, 'install -f patch.yaml --yes', 2);
    expect(await outputOf(lab, 'install -f xerv-values.yaml --yes', 2)).toContain(
      'used patch.yaml',
    );
    await outputOf(lab, 'install -f xerv-values.yaml -f patch.yaml --yes');
  });
});

describe('a deploy that lacks a file or a preset', () => {
  test('changes none of its values while it is in the folder', async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {team: orders, tier: test}');
    await outputOf(lab, await correctionOf(lab, 'install -f base.yaml --yes', 'Give everything'));
    expect(labelsOf(lab)).toEqual({ team: 'orders', tier: 'prod' });
  });

  test('may change them once it is deleted, but drops none', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    const refusal = await outputOf(lab, 'install -f prod.yaml --yes', 2);
    expect(refusal).toContain('used base.yaml');
    expect(refusal).not.toContain('-f base.yaml');

    await save(lab, 'prod.yaml', 'podLabels: {team: orders, tier: prod}');
    await outputOf(lab, 'install -f prod.yaml --yes');
  });

  test('passes once the file is retired as the refusal says', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    expect(await outputOf(lab, 'install -f prod.yaml --yes', 2)).toContain('only {} in it');
    await save(lab, 'base.yaml', '{}');
    await outputOf(lab, job);
    await remove(lab, 'base.yaml');
    await outputOf(lab, 'install -f prod.yaml --yes');
  });

  test('changes none of its values if a person gave it', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'mine.yaml', 'podLabels: {tier: hot}');
    await runAsPerson(lab, 'upgrade -f mine.yaml');
    await remove(lab, 'mine.yaml');
    expect(await outputOf(lab, job, 2)).toContain('used mine.yaml');

    await save(lab, 'prod.yaml', 'podLabels: {tier: hot, team: orders}');
    await outputOf(lab, job);
  });

  test('may edit the other files once it is merged into them', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {tier: prod}');
    await outputOf(lab, 'install -f base.yaml --yes');
  });

  test('takes no other environment’s file, and no printed command does', slow, async () => {
    const lab = await openTeam();
    const line = 'install -f base.yaml -f staging.yaml --yes';
    expect(await outputOf(lab, line, 2)).not.toMatch(/create-xerv-deploy .*staging/);
    const corrected = await correctionOf(lab, line, 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');

    await save(lab, 'staging.yaml', 'podLabels: {tier: prod, debug: all}');
    await outputOf(lab, line, 2);
  });

  test('gets no correction that would drop the values of a split file', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {tier: test}');
    await save(lab, 'team.yaml', 'podLabels: {team: shop}');
    const refusal = await outputOf(lab, 'install -f base.yaml -f team.yaml --yes', 2);
    expect(refusal).toContain('used prod.yaml');
    expect(refusal).not.toContain('create-xerv-deploy');
  });

  test('is corrected from another folder, too', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'scripts/deploy.sh', '');
    lab.moveTo(join(lab.directory, 'scripts'));
    const corrected = await correctionOf(lab, 'install -f ../base.yaml --yes', 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');
  });

  test('is not saved by a file of the same name in another folder', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'secret/base.yaml', 'podLabels: {key: b}');
    await outputOf(lab, `${job} -f secret/base.yaml`);
    expect(await outputOf(lab, job, 2)).toContain('used secret/base.yaml');
  });

  test('needs a pipe again', slow, async () => {
    const lab = await openTeam();
    lab.pipe('podLabels: {key: b}');
    await outputOf(lab, `${job} -f -`);
    expect(await outputOf(lab, job, 2)).toContain('used a pipe');
  });

  test('needs the preset', slow, async () => {
    const lab = await openTeam('--preset production-raft');
    const corrected = await correctionOf(lab, job, 'Give everything');
    expect(await outputOf(lab, corrected)).toContain('Already up to date');
  });

  test('needs its pipeline', slow, async () => {
    const lab = await openTeam('--pipeline orders.yaml');
    const keeping = await correctionOf(lab, job, 'To keep it');
    expect(await outputOf(lab, keeping.replace('FILE', 'orders.yaml'))).toContain('up to date');
    await outputOf(lab, await correctionOf(lab, job, 'If you mean that'));
    expect(deployedValues(lab.api).pipeline).toBeUndefined();
  });

  test('may still edit the saved file', slow, async () => {
    const lab = await openFromFlags();
    const saved = await read(lab, 'xerv-values.yaml');
    await save(lab, 'xerv-values.yaml', saved.replace(/podLabels:\n.*\n/, 'replicaCount: 1\n'));
    await outputOf(lab, 'install -f xerv-values.yaml --yes');
    expect(labelsOf(lab)).toBeUndefined();
  });

  test('loses no flag that never reached the saved file', slow, async () => {
    const lab = await openFromFlags();
    const flags = '--set podLabels.team=shop,podLabels.tier=prod';
    await outputOf(lab, `install ${flags} --values-out /dev/null --yes`);
    expect(await outputOf(lab, 'install -f xerv-values.yaml --yes', 2)).toContain('podLabels.tier');
  });
});

describe('a file', () => {
  test('is missing if it is blank, but not if it holds {} or a comment', async () => {
    const lab = await openTeam();
    await save(lab, 'prod.yaml', '\n');
    expect(await outputOf(lab, job, 2)).toContain('prod.yaml is blank');
    await save(lab, 'prod.yaml', '# Nothing is special.\n');
    await outputOf(lab, `${job} --dry-run`);
    await save(lab, 'prod.yaml', '{}');
    await outputOf(lab, job);
    expect(labelsOf(lab)).toEqual({ team: 'shop', tier: 'test' });
  });

  test('may always be blank', slow, async () => {
    const lab = await openTeam('-f /dev/null');
    await save(lab, 'base.yaml', 'podLabels: {tier: test}');
    await outputOf(lab, `${job} -f /dev/null`);
  });

  test('that was the only one brings the defaults back in helm’s form, too', slow, async () => {
    const lab = await openLab();
    const line = 'upgrade --install xerv xerv/xerv -f values.yaml --yes';
    await save(lab, 'values.yaml', 'podLabels: {team: shop}');
    await outputOf(lab, line);
    await save(lab, 'values.yaml', '');
    await outputOf(lab, await correctionOf(lab, line, 'If you mean that'));
    expect(labelsOf(lab)).toBeUndefined();
  });

  test('may be renamed, and lose a line', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    await save(lab, 'common.yaml', 'podLabels: {tier: test}');
    await outputOf(lab, 'install -f common.yaml -f prod.yaml --yes');
    expect(labelsOf(lab)).toEqual({ tier: 'prod' });
  });

  test('is not renamed to one without values', slow, async () => {
    const lab = await openTeam();
    await remove(lab, 'base.yaml');
    await save(lab, 'common.yaml', '{}');
    await outputOf(lab, 'install -f common.yaml -f prod.yaml --yes', 2);
  });

  test('may be piped, unless the pipe gives nothing', slow, async () => {
    const lab = await openTeam();
    expect(await outputOf(lab, 'install -f /dev/null -f prod.yaml --yes', 2)).toContain('is blank');
    lab.pipe('podLabels: {tier: test}');
    await outputOf(lab, 'install -f - -f prod.yaml --yes');
  });

  test('may give way to one with another image, but with nothing else', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'v1.yaml', 'image: {tag: 0.1.1}');
    await save(lab, 'v2.yaml', 'image: {tag: 0.1.2}');
    await save(lab, 'note.yaml', 'podLabels: {tier: prod}');
    await save(lab, 'debug.yaml', 'image: {tag: 0.1.2}\npodAnnotations: {debug: all}');
    await outputOf(lab, `${job} -f v1.yaml`);
    await outputOf(lab, `${job} -f note.yaml`, 2);
    await outputOf(lab, `${job} -f debug.yaml`, 2);
    await outputOf(lab, `${job} -f v2.yaml`);
    expect(deployedValues(lab.api).image).toEqual({ tag: '0.1.2' });
  });

  test.each([
    ['release-0.1.1.yaml', 'release-0.1.2.yaml', 0],
    ['release-0.1.1.yaml', 'release-0.1.2-rc.1.yaml', 0],
    ['0.1.1-prod.yaml', '0.1.2-staging.yaml', 2],
    ['prod-0.1.1.yaml', 'staging-0.1.2.yaml', 2],
    ['us-east-1.yaml', 'us-east-2.yaml', 2],
    ['10.0.0.1.yaml', '10.0.0.2.yaml', 2],
  ])('called %s gives way to %s with exit code %i', slow, async (last, next, code) => {
    const lab = await openLab();
    await save(lab, last, 'image: {tag: 0.1.1}\npodLabels: {build: one}');
    await save(lab, next, 'image: {tag: 0.1.2}\npodLabels: {build: two}');
    await outputOf(lab, `install -f ${last} --yes`);
    await outputOf(lab, `install -f ${next} --dry-run`, code);
  });

  test('of a version is forgotten once an upgrade has replaced it', slow, async () => {
    const lab = await openLab();
    for (const [build, command] of ['install', 'upgrade', 'install'].entries()) {
      await save(lab, `0.1.${build}.yaml`, `podLabels: {build: b${build}}`);
      await outputOf(lab, `${command} -f 0.1.${build}.yaml --yes`);
    }
    expect(labelsOf(lab)).toEqual({ build: 'b2' });
  });
});

describe('a deploy without a file', () => {
  test('drops nothing, whatever the consent', async () => {
    const lab = await openFromFlags();
    const line = 'install --log-level warn --confirm=xerv:data,hotfix';
    await outputOf(lab, await correctionOf(lab, line, 'To keep them'));
    expect(deployedValues(lab.api)).toMatchObject({
      podLabels: { team: 'shop' },
      monitoring: { logging: { level: 'warn' } },
    });
  });

  test('may change and add values', async () => {
    const lab = await openFromFlags();
    await outputOf(lab, 'install --set podLabels.team=web --log-level warn --yes');
  });

  test.each([
    'install --yes',
    '--log-level warn --yes',
    'XERV_DEPLOY_LOG_LEVEL=warn --yes',
    'install --preset evaluation --yes',
    'install -f empty.yaml --yes',
    'install --log-level warn --dry-run',
    'plan --log-level warn',
    'upgrade --install xerv xerv/xerv --set podAnnotations.a=b --yes',
  ])('keeps the values with the correction of %s', slow, async (line) => {
    const lab = await openFromFlags();
    await outputOf(lab, await correctionOf(lab, line, 'To keep them'));
    expect(labelsOf(lab)).toEqual({ team: 'shop' });
  });

  test('may start over if the release has never run', slow, async () => {
    const lab = await openLab(`install ${unpullable} --set podLabels.team=shop`);
    await outputOf(lab, 'install --log-level warn --yes');
  });

  test('may leave out a flag that has no effect', slow, async () => {
    const lab = await openLab('install --set storage.size=20Gi');
    await outputOf(lab, 'install --backend raft --replicas 3 --confirm=xerv:backend', 2);
    await outputOf(lab, 'install --yes');
  });
});

describe('--reset-values', () => {
  test('turns the refusal into a warning, and its correction keeps --yes', async () => {
    const lab = await openTeam();
    const reset = await correctionOf(lab, 'install -f prod.yaml --yes', 'If you mean that');
    expect(await outputOf(lab, reset)).toContain('! The last deploy used base.yaml');
    expect(labelsOf(lab)).toEqual({ tier: 'prod' });
  });

  test('warns of nothing in a complete deploy', slow, async () => {
    const lab = await openTeam();
    await save(lab, 'base.yaml', 'podLabels: {tier: test}');
    expect(await outputOf(lab, `${job} --reset-values`)).not.toContain('last deploy');
  });

  test.each(['extra', 'team'])('does not cover a hotfix of the label %s', slow, async (label) => {
    const lab = await openTeam();
    await outputOf(lab, `upgrade --set podLabels.${label}=hot --yes`);
    const refusal = await outputOf(lab, 'install -f prod.yaml --yes', 2);
    expect(refusal).toMatch(new RegExp(`undoes a hotfix.*podLabels\\.${label}`));
    expect(refusal).not.toMatch(/create-xerv-deploy .*--reset-values/);
    await expectHotfix(lab, 'install -f prod.yaml --reset-values --yes');
  });
});

describe('an image’s tag', () => {
  test('never becomes empty, whatever the flags', slow, async () => {
    const lab = await openTeam('--xerv-version 0.1.1');
    const line = `${job} --set image.tag= --reset-values --confirm=xerv:hotfix`;
    expect(await outputOf(lab, line, 2)).toContain('from 0.1.1 to 0.1.0');
    await outputOf(lab, `${job} --set image.tag=0.1.0`);
  });

  test.each([
    ['upgrade --set image.tag= --yes', '{}'],
    [`${job} -f tag.yaml`, 'image: {tag: ""}'],
    [`${job} -f tag.yaml`, 'image:\n  tag:\n'],
  ])('stays in %s with %j', slow, async (line, text) => {
    const lab = await openTeam('--xerv-version 0.1.1');
    await save(lab, 'tag.yaml', text);
    expect(await outputOf(lab, line, 2)).toContain('image.tag is empty');
  });

  test('may give way to a digest, or to null by flag', slow, async () => {
    const lab = await openTeam('--xerv-version 0.1.1');
    await outputOf(lab, `upgrade --image xerv@sha256:${'a'.repeat(64)} --dry-run`);
    await outputOf(lab, 'upgrade --set image.tag=null --yes');
  });
});
