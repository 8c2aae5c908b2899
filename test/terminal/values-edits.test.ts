import { appendFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

describeCluster('a values file with an edit that is also older than the release', (cluster) => {
  it('keeps the edit, and the wizard applies it without undoing the newer change', async () => {
    const place = await newPlace(cluster);
    const file = join(place.directory, 'xerv-values.yaml');
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await place.run(args);
      expect(code, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    await run('install', '--preset', 'evaluation', '--yes');
    await appendFile(file, '# who pays\npodLabels: {team: platform}\n');
    const edited = await readFile(file, 'utf8');
    for (const command of ['plan', 'upgrade', 'status'])
      expect(await run(command)).toMatch(
        /1 edit that does not run yet: podLabels\.team\. .* install -f \.\/xerv-values\.yaml/,
      );
    expect(await readFile(file, 'utf8')).toBe(edited);

    await run('upgrade', '--set=podLabels.newer=work', '--values-out=/dev/null', '--yes');
    expect(await run('plan', '-f', 'xerv-values.yaml')).toContain(
      'is from revision 1 of 2. It undoes 1 newer change: podLabels.newer',
    );

    const wizard = runWizard(place);
    await wizard.on(/1 edit that does not run yet[\s\S]*❯ Apply my edits/, 'enter');
    await wizard.on(/podLabels\.team[\s\S]*\by upgrade/, 'y');
    expect(await wizard.on(/revision 3[\s\S]*esc quit/, 'escape')).not.toContain('Apply my edits');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(await liveValues(place)).toMatchObject({
      podLabels: { team: 'platform', newer: 'work' },
    });
    expect(await readFile(file, 'utf8')).toContain('# who pays\npodLabels: {team: platform}\n');
    expect(await readdir(place.directory)).not.toContain('xerv-values.yaml.1');
  });
});

describeCluster('the user’s own values files', (cluster) => {
  it('are merged by an upgrade, whose advice drops a deleted line and an old node label', async () => {
    const place = await newPlace(cluster);
    const save = (text: string) => writeFile(join(place.directory, 'values.yaml'), text);
    const run = async (args: string, exitCode = 0) => {
      const { code, stdout, stderr } = await place.run(args.split(' '));
      expect(code, stdout + stderr).toBe(exitCode);
      return stdout + stderr;
    };
    const podField = async (path: string) =>
      (await place.kubectl('get', 'deployment/xerv', '-o', `jsonpath={.spec.template.${path}}`))
        .stdout;
    const nullIn = (output: string) => /--set '?([^'\s]+=null)/.exec(output)?.[1];
    const upgrade = 'upgrade -f values.yaml --yes';
    const oldPool = 'nodeSelector: {kubernetes.io/hostname: node-1}\n';
    await save(
      `${oldPool}podAnnotations: {example.com/debug: "true"}\nextraEnv: [{name: RUST_BACKTRACE, value: full}]\n`,
    );
    await run('install -f values.yaml --yes');

    await save(oldPool);
    const idle = await run(upgrade);
    expect(idle).toMatch(/keeps 2 values that your files lack.*Already up to date/s);
    const next = await run(`${upgrade} --set ${nullIn(idle)}`);
    expect(next).not.toContain('lacks this change');
    await run(`${upgrade} --set ${nullIn(next.replace('extraEnv=null', ''))}`);
    expect(await podField('metadata')).not.toContain('example.com/debug');
    expect(await podField('spec.containers')).not.toContain('RUST_BACKTRACE');

    const zone = await place.kubectl('get', 'node/node-2', '-o', 'jsonpath={.metadata.labels}');
    const newPool = {
      'topology.kubernetes.io/zone': JSON.parse(zone.stdout)['topology.kubernetes.io/zone'],
    };
    await save(`nodeSelector: ${JSON.stringify(newPool)}\n`);
    const refusal = await run(upgrade, 3);
    expect(refusal).toMatch(/nodeSelector\.kubernetes\\\.io\/hostname comes from the release/);
    expect(refusal).toContain('Require only the node labels of your files.');
    const move = `${upgrade} --set ${nullIn(refusal)}`;
    await run(move);
    expect(JSON.parse(await podField('spec.nodeSelector'))).toEqual(newPool);
    expect(await run(move)).toMatch(/Already up to date.*Merges values\.yaml into/s);
  }, 200_000);
});
