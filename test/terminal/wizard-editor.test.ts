import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

const crashLoop = 'podAnnotations: {test.xerv.io/behaviour: crash-loop}';

describeCluster('an edit that fails in the wizard', (cluster) => {
  test('is corrected in the user’s editor', { tags: 'strict' }, async () => {
    const place = await newPlace(cluster);
    const file = join(place.directory, 'xerv-values.yaml');
    const editor = join(place.directory, 'vi');
    // This editor replaces the line at which it opens with the line that the user types.
    const script = `printf 'New line: '; read -r line; sed -i.old "$(($1))s/.*/$line/" "$2"`;
    await writeFile(editor, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    await place.run(['install', '--preset', 'evaluation', '--yes']);
    await appendFile(file, `# Mine\n${crashLoop}\n`);

    const wizard = runWizard(place, [], { env: { VISUAL: editor }, columns: 80, rows: 24 });
    await wizard.applyFiles();
    await wizard.on(/\by upgrade/, 'y');
    await wizard.on(/XERV failed[\s\S]*❯ Roll back[\s\S]*Leave it as it is/, 'down', 'down');
    await wizard.on(/❯ Open xerv-values\.yaml in your editor/, 'enter');
    await wizard.on(/New line:\s*$/, '\u0003');
    await wizard.on(/interrupted[\s\S]*❯ Open /, 'enter');
    await wizard.on(/New line:\s*$/, 'podAnnotations: {team: [data', 'enter');
    await wizard.on(/XERV failed[\s\S]*, column 1: [\s\S]*❯ Open /, 'enter');
    await wizard.on(/New line:\s*$/, 'podAnnotations: {team: data}', 'enter');
    expect(await wizard.on(/\by upgrade/, 'y')).not.toContain('the release differ');
    await wizard.on(/revision 3[\s\S]*esc quit/, 'escape');

    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect((await liveValues(place)).podAnnotations).toEqual({ team: 'data' });
    expect(await readFile(file, 'utf8')).toContain('# Mine\npodAnnotations: {team: data}\n');
  });

  test.each([
    { screen: 'the failure’s menu', isAtHome: false },
    { screen: 'the home screen', isAtHome: true },
  ])('of a first install is read again from $screen', async ({ isAtHome }) => {
    const place = await newPlace(cluster);
    const file = join(place.directory, 'xerv-values.yaml');
    const flags = ['--preset', 'evaluation', '--set', 'image.tag=0.1.0-crash-loop'];
    let wizard = runWizard(place, flags);
    await wizard.on(/\by install/, 'y');
    expect(await wizard.on(/XERV failed[\s\S]*Try again/)).not.toContain('in your editor');
    await writeFile(file, (await readFile(file, 'utf8')).replace('-crash-loop', '-good'));

    if (isAtHome) {
      await wizard.on(/Try again/, 'escape');
      await wizard.exit;
      wizard = runWizard(place, [], { env: { XDG_STATE_HOME: join(place.directory, 'new') } });
      await wizard.open('Try again');
    } else {
      await wizard.on(/Try again/, 'up', 'up', 'up', 'up');
      await wizard.on(/❯ Try again/, 'enter');
      await wizard.on(/Your file replaces your answer for image\.tag/);
    }
    expect(await wizard.on(/\by (install|upgrade)/)).toContain('0.1.0-good');
  });
});
