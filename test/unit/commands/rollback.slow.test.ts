// @module-tag slow
import { appendFile, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { deployedValues, editRecord, recordsOf } from '../../support/memory/helm.ts';
import { openLab, unpullable } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';

test('the command that a failed upgrade prints restores the last revision that ran, and the values file', async () => {
  const lab = await openLab();
  const read = () => readFile(join(lab.directory, 'xerv-values.yaml'), 'utf8');
  await outputOf(lab, 'install --yes');
  expect(await outputOf(lab, 'upgrade --log-level debug --yes')).toMatch(
    /To undo +create-xerv-deploy rollback 1 /,
  );
  const failed = await outputOf(lab, `upgrade ${unpullable} --yes`, 4);
  const [, advised] = /which ran: create-xerv-deploy (.*)$/m.exec(failed) ?? [];
  expect(advised).toMatch(/^rollback 2 /);

  const before = await read();
  expect(await outputOf(lab, 'rollback --dry-run')).toMatch(
    /XERV rollback: release xerv in namespace .*Changes +Deployment\/xerv.*helm rollback xerv/s,
  );
  expect(await read()).toBe(before);

  expect(await outputOf(lab, `${advised} --yes -o json`)).toMatch(
    /"message":"Revision 2 is restored\. Back on 0\.1\.0\. XERV is running: 1 of 1 ready/,
  );
  expect(parse(await read())).toEqual(deployedValues(lab.api));
  expect(parse(await read())).toMatchObject({ monitoring: { logging: { level: 'debug' } } });
  expect(await read()).not.toContain('unpullable');
});

test('a rollback needs the release’s name if the backend changes, and keeps the volumes', async () => {
  const lab = await openLab('install', 'upgrade --backend raft --replicas 3');
  expect(await outputOf(lab, 'rollback --yes', 2)).toContain('--confirm=xerv');

  await outputOf(lab, 'rollback --confirm=xerv');
  expect(lab.api.names('StatefulSet')).toEqual([]);
  expect(lab.api.names('PersistentVolumeClaim')).toHaveLength(3);
});

test('the mark of a failed trial gives no success over a failing release, and ends with the next change', async () => {
  const lab = await openLab('install --persistence', 'upgrade --log-level debug');
  const marks = () =>
    recordsOf(lab.api).map(
      ({ metadata }) => 'create-xerv-deploy/untouched-revision' in metadata.labels,
    );
  // The pod is still ready, but nobody reaches it.
  lab.api.remove('Service', 'xerv');

  const { stdout } = await lab.run(`upgrade ${unpullable} --rollback-on-failure --yes -o json`);
  expect(JSON.parse(stdout.trim().split('\n').at(-1) ?? '')).toMatchObject({
    rollback: { result: 'skipped', revision: 1 },
    next: expect.arrayContaining([expect.stringContaining('rollback 1 ')]),
  });
  expect(await outputOf(lab, 'rollback --yes', 3)).toMatch(
    /Service xerv.*create-xerv-deploy rollback 1 /s,
  );

  await outputOf(lab, 'restart', 2);
  expect(marks()).toEqual([false, true]);
  await lab.run('restart --yes');
  expect(marks()).toEqual([false, false]);
});

describe('--rollback-on-failure', () => {
  test('shows the cause, rolls back, says what runs, and keeps the user’s edits', async () => {
    const lab = await openLab();
    await outputOf(lab, 'install --log-level warn --yes');
    const file = join(lab.directory, 'xerv-values.yaml');
    await appendFile(file, '# Mine.\npodLabels:\n  team: shop\n');
    const edited = await readFile(file, 'utf8');

    const { code, stdout } = await lab.run(
      `install -f xerv-values.yaml ${unpullable} --atomic --yes`,
    );
    expect(code).toBe(4);
    expect(stdout).toMatch(
      /On failure +roll back to revision 1.*The rollout failed: .*XERV rollback: .*is rolled back.*Revision 1 is restored.*XERV is running: 1 of 1 ready/s,
    );
    expect(stdout).toMatch(
      /1 of 1 ready.*Cause: The rollout failed: [^\n]*unpullable[^\n]*\n.*image \(--image\)\.\n$/s,
    );
    expect(stdout).toMatch(/Pods +1 extra pod from the unfinished rollout stops/);
    expect(stdout).not.toContain('Nothing was rolled back');
    expect(await readFile(file, 'utf8')).toBe(edited);
    expect(await outputOf(lab, 'status')).toContain('xerv-values.yaml and the release differ');
  });

  test('announces the removal of a first install, and saves no values for the kept data', async () => {
    const lab = await openLab();
    for (const line of ['install --persistence', 'uninstall']) await outputOf(lab, `${line} --yes`);

    const line = `install --persistence ${unpullable} --rollback-on-failure --yes -o json`;
    expect(await outputOf(lab, line, 4)).toContain(
      'On failure: remove the release, and keep its data',
    );
    expect((await readdir(lab.directory)).filter((name) => name.includes('kept'))).toEqual([]);
  });
});

test('an unwatched revision that ran is the rollback target after a failure', async () => {
  const lab = await openLab('install', 'upgrade --xerv-version 0.1.1');
  const labels = () => recordsOf(lab.api)[1]?.metadata.labels;
  const mark = 'create-xerv-deploy/ran-revision';
  delete labels()[mark];
  expect(await lab.run('upgrade')).toMatchObject({
    writes: [],
    stdout: expect.stringContaining('Already up to date'),
  });

  const failed = await outputOf(lab, 'upgrade --xerv-version 0.1.2-unpullable --yes', 4);
  expect(failed).toMatch(/To undo +create-xerv-deploy rollback 2 /);
  expect(failed).toMatch(/Version +0\.1\.1 \S+ 0\.1\.2-unpullable/);
  expect(labels()[mark]).toBe('2');

  const status = await outputOf(lab, 'status', 1);
  expect(status).toContain('Revision 3 failed; revision 2 still serves.');
  expect(status).toContain('create-xerv-deploy rollback 2 ');
  expect(status).not.toContain('surplus');
  expect(await outputOf(lab, 'rollback --yes')).toContain('Revision 2 is restored');
  expect(await outputOf(lab, 'rollback 9', 3)).toContain('3 (failed), 2 (ran), 1 (ran)');
});

test('an upgrade says that it starts from the values that failed, and names the rollback', async () => {
  const lab = await openLab('install', `upgrade ${unpullable}`);
  editRecord(lab.api, 1, ({ info }) => Object.assign(info, { status: 'deployed' }));
  editRecord(lab.api, 2, ({ info }) => Object.assign(info, { status: 'failed' }));
  expect(await outputOf(lab, 'upgrade --log-level debug --dry-run')).toMatch(
    /Revision 2 failed\. This starts from its values, not those of revision 1, .* create-xerv-deploy rollback 1 /,
  );

  expect(await lab.run('upgrade --image ghcr.io/ml-rust/xerv:0.1.0 --yes')).toMatchObject({
    code: 0,
    stderr: '',
  });
  const same = await outputOf(lab, 'upgrade --dry-run');
  expect(same).toContain('Already up to date.');
  expect(same).not.toContain('failed');
});
