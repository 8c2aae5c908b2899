import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

describeCluster('a team’s week in the wizard', (cluster) => {
  it('changes only the environment’s file, and only when asked', async () => {
    const place = await newPlace(cluster);
    const repository = join(place.directory, 'repository');
    const write = (name: string, text: string) => writeFile(join(repository, name), text);
    const git = async (...args: string[]) => (await execa('git', args, { cwd: repository })).stdout;
    await mkdir(repository);
    await write('base.yaml', 'dispatch: {backend: redis}\npodLabels: {team: data, tier: base}\n');
    await write('prod.yaml', 'podLabels: {tier: prod, debug: deleted}\n');
    await write('secrets.yaml', 'dispatch: {redis: {url: "redis://:hunter2@cache:6379"}}\n');
    await write('.gitignore', 'secrets.yaml\n');
    await git('init');
    await git('add', '.');
    await git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '-m', 'Start');
    const start = () => runWizard(place, [], { cwd: repository, rows: 32 });

    const install = start();
    await install.on(/❯ Evaluation/, 'k', 'enter');
    await install.on(/Which values file\?/, 'up', 'enter');
    await install.on(/Which file comes first\?[\s\S]*❯ \.\/base\.yaml/, 'enter');
    await install.on(/1\. \.\/base\.yaml[\s\S]*❯ \.\/prod\.yaml/, 'enter');
    await install.on(/2\. \.\/prod\.yaml[\s\S]*❯ Continue with 2 files/, ...'secrets');
    await install.on(/❯ \.\/secrets\.yaml/, 'enter');
    await install.on(/❯ Continue with 3 files/, 'enter');
    await install.on(/\by install/, 'y');
    expect(await install.exit).toMatchObject({ code: 0 });
    expect(install.screen().replace(/\\?\s+/g, ' ')).toContain('-f ./base.yaml -f ./prod.yaml');

    const wizard = start();
    expect(await wizard.on(/revision 1[\s\S]*esc quit/)).not.toContain('Compare my files');
    await write('prod.yaml', 'podLabels: {tier: [gold\n');
    await wizard.on(/! prod\.yaml, line \d/);
    await write('prod.yaml', 'podLabels: {tier: gold}\n');
    await wizard.on(/differ in 2 values/);
    await wizard.applyFiles();
    const review = await wizard.on(/podLabels\.tier.*gold[\s\S]*\by upgrade/, 'y');
    expectNoSecret(review, 'hunter2');
    expect(await wizard.on(/revision 2[\s\S]*esc quit/)).not.toContain('Compare my files');

    await wizard.open('Upgrade');
    await wizard.on(/Which version\?/, ...'0.1.1', 'enter');
    await wizard.on(/prod\.yaml will lack this change: image\.tag[\s\S]*\by upgrade/, 'y');
    await wizard.on(/revision 3[\s\S]*esc quit/);
    const { image, podLabels } = await liveValues(place);
    expect(image).toMatchObject({ tag: '0.1.1' });
    expect(podLabels).toEqual({ team: 'data', tier: 'gold' });

    await wizard.open('Roll back');
    await wizard.on(/Roll back to which revision\?/, 'enter');
    await wizard.on(/\by roll back/, 'y');
    await wizard.on(/revision 4[\s\S]*esc quit/);
    expect(await git('diff')).not.toContain('tag');

    await wizard.open('Upgrade');
    await wizard.on(/Which version\?/, ...'0.1.2', 'enter');
    await wizard.on(/\by upgrade/, 'y');
    await wizard.on(/revision 5[\s\S]*esc quit/, 'escape');
    await wizard.on(/Before you go[\s\S]*0\.1\.2 +hotfix[\s\S]*❯ Update my files/, 'enter');
    await wizard.on(/\[x\] image\.tag/, 'enter');
    await wizard.on(/\+ +tag: 0\.1\.2[\s\S]*\by write/, 'y');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(wizard.screen().match(/Release xerv is deployed/g)).toHaveLength(1);
    expect(wizard.screen()).toContain('Changed prod.yaml. Commit it.');
    expect(await git('status', '--short')).toBe(' M prod.yaml');
  });
});
