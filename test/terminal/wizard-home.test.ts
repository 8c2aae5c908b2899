import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the home of a running release', (cluster) => {
  it('follows the pods, and adds, edits, replaces and removes a pipeline', {
    tags: 'extended',
  }, async () => {
    const place = await newPlace(cluster);
    expect((await place.run(['install', '--preset', 'evaluation', '--yes'])).code).toBe(0);
    const write = (name: string, text: string) => writeFile(join(place.directory, name), text);
    await write('hello.yaml', pipeline);
    await write('Chart.yaml', 'name: no-pipeline\n');
    const wizard = runWizard(place);
    await wizard.on(/Pipeline +none[\s\S]*Roll back +not yet/, 'down', 'down');

    await place.kubectl('scale', 'deployment/xerv', '--replicas=0');
    expect(await wizard.on(/no pods[\s\S]*Open the API +not now/)).toContain('❯ Pipeline');
    await place.kubectl('scale', 'deployment/xerv', '--replicas=1');
    await wizard.on(/✓ xerv-[\s\S]*Open the API +on this machine/);

    await wizard.open('Pipeline');
    expect(await wizard.on(/❯ \.\/hello\.yaml +add hello/, 'enter')).not.toContain('Chart.yaml');
    await wizard.on(/\by upgrade/, 'y');
    await wizard.on(/revision 2[\s\S]*Pipeline +hello/);

    await write('hello.yaml', pipeline.replace('Hello', 'Good morning'));
    await wizard.on(/! hello\.yaml differs from/);
    await wizard.open('Pipeline');
    await wizard.on(/❯ \.\/hello\.yaml +deploy this version/, 'enter');
    await wizard.on(/\by upgrade/, 'y');
    expect(await wizard.on(/revision 3[\s\S]*esc quit/)).not.toContain('differs from');

    await write('orders.txt', pipeline.replace('hello', 'orders'));
    await wizard.open('Pipeline');
    await wizard.on(/❯ Another file/, 'enter');
    await wizard.on(
      /Which pipeline file\?[\s\S]*hello\.yaml +orders\.txt/,
      'missing.yaml',
      'enter',
    );
    await wizard.on(/✗ .*missing\.yaml/, 'ctrl-w', 'ord', 'tab', 'enter');
    await wizard.on(/hello is replaced by orders[\s\S]*\by upgrade/, 'y');
    await wizard.on(/revision 4[\s\S]*Pipeline +orders/);

    await wizard.open('Pipeline');
    await wizard.on(/What should happen to orders\?/, 'up', 'up');
    await wizard.on(/❯ Remove it/, 'enter');
    await wizard.on(/orders is removed[\s\S]*\by upgrade/, 'y');
    await wizard.on(/revision 5[\s\S]*Pipeline +none/);
    await wizard.quit();
    expect(await wizard.exit).toMatchObject({ code: 0 });
  });

  it('shows why a version crashes, and comes back until the release is gone', async () => {
    const place = await newPlace(cluster);
    expect((await place.run(['install', '--preset', 'evaluation', '--yes'])).code).toBe(0);
    const error = /ERROR xerv: cannot open the data directory/;
    const wizard = runWizard(place, ['--image', 'ghcr.io/ml-rust/xerv:0.1.0-crash-loop']);
    await wizard.open('Review my changes');
    await wizard.on(/\by upgrade/, 'y');
    const failure = await wizard.on(
      /Upgrading XERV.* failed[\s\S]*Leave it/,
      ...Array(4).fill('down'),
    );
    expect(failure).toMatch(error);
    await wizard.on(/❯ Logs/, 'enter');
    expect(await wizard.on(/ended with exit code 1/, 'escape')).toMatch(error);
    await wizard.on(/❯ Logs/, 'up', 'enter');
    // The same values get another try, and no tick.
    await wizard.on(/\by upgrade/, 'y');
    await wizard.on(/Upgrading XERV.* failed/, 'escape');

    await wizard.on(/✗ xerv runs XERV 0\.1\.0 [\s\S]*ERROR xerv[\s\S]*x discard/, 'x');
    expect(await wizard.until(/d details +r check\s+(pgdn more\s+)?esc quit/)).toContain(
      '❯ Roll back',
    );
    await wizard.open('Roll back');
    await wizard.on(/Roll back to revision 1 on [\s\S]*\by roll back/, 'y');
    await wizard.on(/✓ xerv runs XERV 0\.1\.0 /);
    expect(await liveValues(place)).not.toHaveProperty('image');

    await wizard.open('Uninstall');
    await wizard.on(/\by uninstall/, 'y');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(wizard.screen()).toContain('Revision 1 is restored.');
  });
});
