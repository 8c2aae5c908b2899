// A deploy brings back nothing that somebody has rolled back, but nothing delays a fix.

import { describe, expect, test, vi } from 'vitest';
import * as storage from '../../../src/cluster/helm/storage/releases.ts';
import type { Lab } from '../../support/memory/lab.ts';
import { rollBackWithHelm } from '../../support/memory/others.ts';
import { correctionOf, outputOf } from '../../support/memory/output-of.ts';
import { expectHotfix, job, openTeam, read, save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };

describe('after a rollback', () => {
  const push = (lab: Lab, image: string) =>
    save(lab, 'prod.yaml', `podLabels: {tier: next}\nimage: ${image}`);
  const failing = '{tag: 0.1.2, pullPolicy: Never}';

  async function openDeployed(): Promise<Lab> {
    const lab = await openTeam();
    await push(lab, '{tag: 0.1.1}');
    await outputOf(lab, job);
    return lab;
  }

  test('the same deploy stops, as the outcome says, and a fix passes', slow, async () => {
    const lab = await openDeployed();
    expect(await outputOf(lab, 'rollback --yes')).toContain('will now stop');
    expect(await expectHotfix(lab, job)).toContain('that a rollback has undone');
    await push(lab, '{tag: 0.1.2}');
    await outputOf(lab, job);
  });

  test('an unrelated edit is no fix, even after an idle deploy', async () => {
    const lab = await openDeployed();
    const [before, undone] = ['podLabels: {tier: prod}', await read(lab, 'prod.yaml')];
    await outputOf(lab, 'rollback --yes');
    await save(lab, 'prod.yaml', `${undone}\nminReadySeconds: 1`);
    await expectHotfix(lab, job);

    await save(lab, 'prod.yaml', before);
    await outputOf(lab, job);
    await save(lab, 'prod.yaml', undone);
    await expectHotfix(lab, job);
    await outputOf(lab, `${job} --confirm=xerv:hotfix`);
  });

  test.each([
    { flag: 'podAnnotations.commit', next: 'c', code: 2 },
    { flag: 'podLabels.build', next: 'c', code: 2 },
    { flag: 'podAnnotations.mode', next: 'a', code: 0 },
    { flag: 'image.repository', next: 'c', code: 0 },
  ])('a job that sets $flag to a, b and then $next exits with $code', slow, async (row) => {
    const lab = await openTeam(`--set ${row.flag}=a`);
    await push(lab, '{tag: 0.1.1}');
    await outputOf(lab, `${job} --set ${row.flag}=b`);
    await outputOf(lab, 'rollback --yes');
    await outputOf(lab, `${job} --set ${row.flag}=${row.next}`, row.code);
  });

  test('a later hotfix of one value is no fix, even once the file has it', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'rollback --yes');
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    await save(lab, 'prod.yaml', (await read(lab, 'prod.yaml')).replace('next', 'hot'));
    await expectHotfix(lab, job);
  });

  test('a fix excuses no later hotfix of the same value', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'rollback --yes');
    await push(lab, '{tag: 0.1.2}');
    await outputOf(lab, job);
    await outputOf(lab, 'upgrade --set podLabels.tier=prod --yes');
    await expectHotfix(lab, job);
  });

  test('over a deploy and a hotfix, the deploy’s fix passes', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'upgrade --log-level debug --yes');
    await outputOf(lab, 'rollback 1 --yes');
    await expectHotfix(lab, job);
    await push(lab, '{tag: 0.1.2}');
    await outputOf(lab, job);
  });

  test('that was automatic, the job may try again', slow, async () => {
    const lab = await openTeam();
    await push(lab, failing);
    await outputOf(lab, `${job} --rollback-on-failure`, 4);
    await outputOf(lab, job, 4);
    expect(await outputOf(lab, 'rollback --yes')).toContain('will now stop');
    await expectHotfix(lab, job);
  });

  test('by helm, the same holds', slow, async () => {
    const lab = await openDeployed();
    rollBackWithHelm(lab.api, 1);
    await expectHotfix(lab, job);
    await push(lab, '{tag: 0.1.2}');
    await outputOf(lab, job);
  });

  test('and its undoing, a later deploy may return to the earlier value', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'rollback --yes');
    await outputOf(lab, 'rollback 2 --yes');
    await push(lab, '{tag: 0.1.2}');
    await outputOf(lab, job);
    await save(lab, 'prod.yaml', 'podLabels: {tier: prod}\nimage: {tag: 0.1.2}');
    await outputOf(lab, job);
  });

  test.each([
    { flag: '', label: '', stamp: '' },
    { flag: '', label: '', stamp: '--set podAnnotations.commit=new' },
    { flag: '--rollback-on-failure', label: ', note: new', stamp: '' },
  ])('over a failed deploy, reverting only that one is no fix: $flag $stamp', slow, async (row) => {
    const lab = await openDeployed();
    await push(lab, '{tag: 0.1.1, pullPolicy: Never}');
    await outputOf(lab, `${job} ${row.flag}`, 4);
    await outputOf(lab, 'rollback 1 --yes');
    await save(lab, 'prod.yaml', `podLabels: {tier: next${row.label}}\nimage: {tag: 0.1.1}`);
    await expectHotfix(lab, `${job} ${row.stamp}`);
    await push(lab, '{tag: 0.1.2}');
    await outputOf(lab, job);
  });

  test('an earlier hotfix of one value is no fix', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'upgrade --set podLabels.tier=prod --yes');
    await outputOf(lab, 'rollback 1 --yes');
    await save(lab, 'prod.yaml', 'podLabels: {tier: prod, note: new}\nimage: {tag: 0.1.1}');
    await expectHotfix(lab, job);
  });

  test('of a stop, a job may still stop XERV for a migration', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, 'upgrade --replicas 0 --yes');
    await outputOf(lab, 'rollback 1 --yes');
    await push(lab, '{tag: 0.1.1}');
    await outputOf(lab, job);
    await outputOf(lab, `${job} --replicas 0`);
  });

  test(
    'the advice names a flag’s value, even if the file has the one that runs',
    slow,
    async () => {
      const lab = await openTeam();
      await save(lab, 'prod.yaml', 'podLabels: {tier: next}');
      await outputOf(lab, `${job} --set podLabels.team=faulty`);
      for (const line of ['rollback --yes', 'update-files --dry-run'])
        expect(await outputOf(lab, line)).toMatch(/podLabels\.team was undone\. Update them/);
    },
  );

  test('of a hotfix, nothing stops', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, 'upgrade --log-level debug --yes');
    expect(await outputOf(lab, 'rollback --yes')).not.toContain('will now stop');
    await outputOf(lab, job);
  });

  test('of a hotfix that the files have, the next tag is no fix', slow, async () => {
    const lab = await openTeam('--xerv-version 0.1.1');
    await outputOf(lab, 'upgrade --xerv-version 0.1.2 --set podLabels.tier=next --yes');
    await save(lab, 'prod.yaml', 'podLabels: {tier: next}');
    await outputOf(lab, 'rollback --yes');
    await expectHotfix(lab, `${job} --xerv-version 0.1.3`);
  });

  test('to a hotfix, a new tag does not undo that hotfix', slow, async () => {
    const lab = await openTeam('--xerv-version 0.1.1');
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    await outputOf(lab, 'upgrade --xerv-version 0.1.2 --set podLabels.tier=prod --yes');
    await outputOf(lab, 'rollback --yes');
    await expectHotfix(lab, `${job} --xerv-version 0.1.3`);
  });

  test.each(['', '--rollback-on-failure'])(
    'a second fix passes if the first has failed: %s',
    slow,
    async (flag) => {
      const lab = await openDeployed();
      await outputOf(lab, 'rollback --yes');
      await push(lab, failing);
      await outputOf(lab, `${job} ${flag}`, 4);
      await push(lab, '{tag: 0.1.1}');
      await expectHotfix(lab, job);
      await push(lab, '{tag: 0.1.2}');
      await outputOf(lab, job);
    },
  );

  test('a fix keeps a later hotfix, and then passes', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'rollback --yes');
    await outputOf(lab, 'upgrade --log-level debug --yes');
    await push(lab, '{tag: 0.1.2}');
    expect(await expectHotfix(lab, job)).not.toMatch(/undoes a hotfix.*podLabels/);
    await outputOf(lab, `${job} --log-level debug`);
  });

  test('a fix needs no file that only the undone deploy had', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, 'install -f base.yaml -f staging.yaml --reset-values --yes');
    await outputOf(lab, 'rollback --yes');
    await push(lab, '{tag: 0.1.1}');
    await outputOf(lab, job);
  });

  test('a fix still needs its files', slow, async () => {
    const lab = await openDeployed();
    await outputOf(lab, 'rollback --yes');
    await push(lab, '{tag: 0.1.2}');
    expect(await outputOf(lab, 'install -f prod.yaml --yes', 2)).toContain('used base.yaml');
  });
});

describe('after a failed change', () => {
  const failing = '--set image.pullPolicy=Never';

  test('the job repairs a hotfix that has failed, but keeps an earlier one', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, 'upgrade --log-level debug --yes');
    await outputOf(lab, `upgrade ${failing} --yes`, 4);
    await expectHotfix(lab, job);
    await outputOf(lab, `${job} --log-level debug`);
  });

  test('a revert of a deploy passes at once, and warns of the hotfix that goes', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, 'upgrade --set podLabels.tier=hot --yes');
    await outputOf(lab, `${job} --set podLabels.tier=hot ${failing}`, 4);
    expect(await outputOf(lab, job)).toContain('! This undoes a hotfix');
  });

  test.each(['', '--rollback-on-failure'])(
    'the fix needs no second --reset-values: %s',
    slow,
    async (flag) => {
      const lab = await openTeam();
      await outputOf(lab, `install -f prod.yaml ${failing} --reset-values --yes ${flag}`, 4);
      await outputOf(lab, 'install -f prod.yaml --yes');
    },
  );

  test('without marks, as in SQL storage, a repeat stops and a fix passes', slow, async () => {
    const lab = await openTeam();
    const { openReleaseStorage } = storage;
    vi.spyOn(storage, 'openReleaseStorage').mockImplementation((...input) => {
      const { kind: _, ...inCluster } = openReleaseStorage(...input);
      const history: typeof inCluster.history = async (...request) => {
        const found = await inCluster.history(...request);
        if (!found.ok || !found.value) return found;
        return { ok: true, value: { ...found.value, deployRevisions: [], ranRevisions: [] } };
      };
      return { ...inCluster, isOutside: true, history, mark: async () => {} };
    });
    await save(lab, 'prod.yaml', 'podLabels: {tier: next}');
    await outputOf(lab, `${job} --xerv-version 0.1.1`);
    await outputOf(lab, 'upgrade --log-level debug --yes');
    await outputOf(lab, 'rollback 1 --yes');
    await expectHotfix(
      lab,
      `${job} --xerv-version 0.1.1 --set podLabels.build=next,minReadySeconds=1`,
    );
    await outputOf(lab, `${job} --xerv-version 0.1.2`);
  });

  test('a deploy still needs every file', slow, async () => {
    const lab = await openTeam();
    await outputOf(lab, `${job} --set podLabels.tier=next ${failing}`, 4);
    await outputOf(lab, await correctionOf(lab, 'install -f base.yaml --yes', 'Give everything'));
  });
});
