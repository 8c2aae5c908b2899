import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('a text field of the wizard', (cluster) => {
  it.each(['gp3-fast', 'csi-rbd'])('accepts each letter of %s', async (name) => {
    const wizard = runWizard(await newPlace(cluster), ['--preset', 'production-raft']);
    await wizard.on(/How many replicas\?/, 'enter');
    await wizard.on(/Which StorageClass[\s\S]*Other…/, 'up', 'enter');
    await wizard.on(/❯ *\n │ +e\.g\. /, ...name);
    await wizard.on(new RegExp(`❯ ${name}`), 'enter');
    await wizard.on(new RegExp(`class ${name}`), 'ctrl-c');
  });

  it.each([
    ['takes its answer', ['3'], 3],
    ['skips it if it is empty', ['ctrl-u'], 5],
  ])('leads to the review with Tab, which %s', async (_, keys, replicas) => {
    const wizard = runWizard(await newPlace(cluster), ['--preset', 'production-raft']);
    await wizard.on(/How many replicas\?/, 'down', 'down');
    await wizard.on(/❯ Other…/, 'enter');
    await wizard.on(/e\.g\. 3/, ...keys, 'tab');
    await wizard.on(new RegExp(`Install XERV on[\\s\\S]*Replicas +${replicas}\\b`), 'ctrl-c');
  });

  it('shows a password as dots, typed or pasted, and an example below the field', async () => {
    const wizard = runWizard(await newPlace(cluster), ['--preset', 'redis']);
    await wizard.on(/Where is Redis\?/, 'up', 'up', 'enter');
    await wizard.on(/What is the Redis URL\?/, ...'redis://:hunt@er2@cache:6379');
    await wizard.on(/❯ redis:\/\/•{9}@cache:6379 *$/m, 'ctrl-u');
    await wizard.on(/❯ *\n │ +e\.g\. redis:/, '\u001b[200~redis://:hunt@er2@cache:6379\u001b[201~');
    await wizard.on(/❯ redis:\/\/•{9}@cache:6379 *$/m, 'enter');
    await wizard.on(/How many replicas\?/, 'ctrl-c');
    await wizard.exit;
    expectNoSecret(wizard.raw(), 'hunt', 'er2');
  });

  it('explains the terms on a screen, and ignores that screen’s keys meanwhile', async () => {
    const wizard = runWizard(await newPlace(cluster), ['--preset', 'evaluation']);
    await wizard.on(/\by install/, '?');
    await wizard.on(/Help\n[\s\S]*replica +one copy of XERV/, 'y');
    await wizard.on(/Install XERV on .*\?[\s\S]*\by install/, 'ctrl-c');
    expect(await wizard.exit).toMatchObject({ code: 130 });
  });

  it('accepts the name of a production cluster as consent', async () => {
    const place = await newPlace(cluster);
    const kubeconfig = join(place.directory, 'kubeconfig');
    const text = await readFile(place.env.KUBECONFIG ?? '', 'utf8');
    await writeFile(kubeconfig, text.replaceAll('test-cluster', 'prod-eu'));
    const env = { KUBECONFIG: kubeconfig };
    const wizard = runWizard(place, ['--preset', 'evaluation'], { env });
    await wizard.on(/Type prod-eu to install:/, ...'prod-eu');
    await wizard.on(/❯ prod-eu/, 'enter');
    expect(await wizard.exit).toMatchObject({ code: 0 });
  });
});

describeCluster('a short list of names in the wizard', (cluster) => {
  it('filters classes by what is typed, and still has its help', async () => {
    const wizard = runWizard(await newPlace(cluster), ['--preset', 'production-raft']);
    await wizard.on(/How many replicas\?/, 'enter');
    await wizard.on(/Which StorageClass[\s\S]*Type to filter/, ...'fas');
    expect(await wizard.on(/❯ fast[\s\S]*Filter: fas/, '?')).not.toContain('standard');
    await wizard.on(/Help\n/, 'x');
    await wizard.on(/Filter: fas *\n/, 'enter');
    await wizard.on(/class fast/, 'ctrl-c');
  });

  it('treats a digit as part of a file name, not as an option number', async () => {
    const place = await newPlace(cluster);
    for (const name of ['eu-2.yaml', 'us-1.yaml'])
      await writeFile(join(place.directory, name), 'replicaCount: 1\n');
    const wizard = runWizard(place);
    await wizard.on(/❯ Evaluation/, 'k', 'enter');
    await wizard.on(/Which values file\?/, ...'us-1');
    const filtered = await wizard.on(/❯ \.\/us-1\.yaml[\s\S]*Other…/, 'ctrl-c');
    expect(filtered).not.toContain('eu-2');
  });
});
