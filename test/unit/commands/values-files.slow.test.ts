// @module-tag slow
import { appendFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { deployedValues, recordsOf } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';

async function install(flags = '') {
  const lab = await openLab();
  await outputOf(lab, `install ${flags} --yes`);
  const file = join(lab.directory, 'xerv-values.yaml');
  return { lab, file, read: () => readFile(file, 'utf8') };
}

test('an edit in an outdated file stays, and the wizard applies it without undoing the newer change', async () => {
  const { lab, file, read } = await install();
  const edit = '# who pays\npodLabels: {team: platform}\n';
  await appendFile(file, edit);
  const edited = await read();
  for (const command of ['plan', 'upgrade', 'status']) {
    const text = await outputOf(lab, command);
    expect(text).toContain('podLabels.team: platform in your files, none in the release');
  }
  expect(await read()).toBe(edited);

  await outputOf(lab, 'upgrade --set=podLabels.newer=work --values-out=/dev/null --yes');
  expect(await outputOf(lab, 'plan -f xerv-values.yaml')).toContain(
    'undoes a hotfix: podLabels.newer',
  );

  const { code, screens } = await lab.wizard(
    ['enter', 'Apply my files', 'enter', 'y', 'esc', 'Quit'],
    '--context lab',
  );
  expect([code, screens[0]?.cursor]).toEqual([0, 'Compare my files']);
  expect(deployedValues(lab.api).podLabels).toEqual({ team: 'platform', newer: 'work' });
  expect(await read()).toContain(edit);
  expect(await readdir(lab.directory)).not.toContain('xerv-values.yaml.1');
});

test('an upgrade merges the user’s files, and its advice drops a deleted line and an old node label', async () => {
  const lab = await openLab();
  const save = (text: string) => writeFile(join(lab.directory, 'values.yaml'), text);
  const template = () => lab.api.find('Deployment', 'xerv')?.spec.template;
  const upgrade = 'upgrade -f values.yaml --yes';
  const follow = (advice: string) =>
    outputOf(lab, `${upgrade} --set ${/--set '?([^'\s]+=null)/.exec(advice)?.[1]}`);
  const oldPool = 'nodeSelector: {kubernetes.io/hostname: node-1}\n';
  await save(
    `${oldPool}extraEnv: [{name: RUST_BACKTRACE, value: full}]\npodAnnotations: {example.com/debug: "true"}\n`,
  );
  await outputOf(lab, 'install -f values.yaml --yes');

  await save(oldPool);
  const idle = await outputOf(lab, upgrade);
  expect(idle).toMatch(/keeps 2 values that your files lack.*Already up to date/s);
  const next = await follow(idle);
  expect(next).not.toContain('lacks this change');
  await follow(next.replace('extraEnv=null', ''));
  expect(JSON.stringify(template())).not.toMatch(/example\.com\/debug|RUST_BACKTRACE/);

  const newPool = { 'topology.kubernetes.io/zone': 'node-2' };
  await save(`nodeSelector: ${JSON.stringify(newPool)}\n`);
  const refusal = await outputOf(lab, upgrade, 3);
  expect(refusal).toMatch(/nodeSelector\.kubernetes\\\.io\/hostname comes from the release/);
  expect(refusal).toContain('Require only the node labels of your files.');
  await follow(refusal);
  expect(template().spec.nodeSelector).toEqual(newPool);
  expect(await follow(refusal)).toMatch(/Already up to date.*Merges values\.yaml into/s);
});

test('an uninstall that keeps data saves the values, and the wizard reinstalls with them', async () => {
  const lab = await openLab();
  const kept = 'xerv-private/xerv-values-lab-xerv-xerv-kept.yaml';
  const file = join(lab.directory, kept);
  await writeFile(join(lab.directory, 'base.yaml'), 'dispatch: {backend: raft}\n');
  await writeFile(join(lab.directory, 'staging.yaml'), 'replicaCount: 3\n');
  expect(await outputOf(lab, 'install -f base.yaml -f staging.yaml --yes')).toMatch(
    /After an edit.* install -f base\.yaml -f staging\.yaml /,
  );

  expect(await outputOf(lab, 'uninstall --keep-data --yes')).toContain(
    `kept data: create-xerv-deploy install -f ./${kept}`,
  );
  const saved = await readFile(file, 'utf8');
  expect(JSON.parse(await outputOf(lab, 'list -o json'))).toMatchObject({
    releases: [],
    keptData: [{ namespace: 'xerv', name: 'xerv', volumes: { length: 3 } }],
  });

  const { code, screens, text } = await lab.wizard(['enter', 'y'], '--context lab');
  expect(screens[0]?.cursor).toMatch(/^Reinstall/);
  expect(screens[0]?.text).toContain('left 3 volumes');
  expect([code, text]).toEqual([0, expect.stringContaining('3 of 3 ready')]);
  expect(await readFile(file, 'utf8')).toBe(saved);
  expect(await readdir(lab.directory)).not.toContain('xerv-values.yaml');
});

describe('a values file of another release', () => {
  const target = '--context lab -n xerv';

  test('changes no running release', async () => {
    const { lab, file, read } = await install();
    const own = await read();
    await writeFile(
      join(lab.directory, 'flows.yaml'),
      own.replace('release: xerv', 'release: flows'),
    );
    const given = '-f flows.yaml --log-level trace';
    const stderr = expect.stringContaining(
      'flows.yaml holds the values of another release: flows in namespace xerv',
    );
    for (const line of ['upgrade --confirm=xerv', 'plan', 'plan --out plan.json'])
      expect(await lab.run(`${line} ${given}`)).toMatchObject({ code: 2, writes: [] });
    for (const line of ['check', 'render'])
      expect(await lab.run(`${line} ${given}`)).toMatchObject({ code: 0, stderr });
    expect((await lab.wizard(['enter'], `${given} ${target}`)).last?.title).toContain(
      'Install flows on',
    );

    const refusal = await outputOf(lab, `install ${given} --yes`, 2);
    for (const line of refusal.match(/(?<=create-xerv-deploy ).*/g) ?? [])
      await outputOf(lab, `${line} --yes`);
    expect([recordsOf(lab.api, 'flows').length, recordsOf(lab.api).length]).toEqual([1, 2]);

    // The file with the default name now names a release that is not installed, and two files name flows.
    await writeFile(file, own.replace('release: xerv', 'release: gone'));
    const { last } = await lab.wizard([], target);
    expect(last?.cursor).toMatch(/^flows in/);
    expect(JSON.stringify(last?.options)).toMatch(
      /flows in .*running.*xerv in .*installed, no file here.*gone in .*not installed/s,
    );
  });

  test('comes after the running release in the wizard, and keeps its name when the namespace is chosen', async () => {
    const { lab, file, read } = await install();
    await writeFile(file, (await read()).replace('release: xerv', 'release: flows'));
    expect((await lab.run('status')).stderr).toContain('another release: flows in namespace');

    const { screens, last } = await lab.wizard(
      ['flows in namespace xerv on lab', 'n', 'enter', 'enter'],
      target,
    );
    expect(screens[0]?.cursor).toMatch(/^xerv in/);
    expect(last?.title).toContain('Install flows on');
  });
});
