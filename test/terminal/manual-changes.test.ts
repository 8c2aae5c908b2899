import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const repaired = 'ghcr.io/ml-rust/xerv:0.1.0-fix1';
const size = { columns: 140, rows: 45 };

describeCluster('an image that somebody set with kubectl', (cluster) => {
  async function placeWithFix() {
    const place = await newPlace(cluster);
    expect((await place.run(['install', '--yes'])).code).toBe(0);
    await place.kubectl('set', 'image', 'deployment/xerv', `xerv=${repaired}`);
    const image = async () =>
      (await place.kubectl('get', 'deploy', 'xerv', '-o', 'jsonpath={..containers[0].image}'))
        .stdout;
    return { place, image };
  }

  it('is kept with a key of the wizard, which a small terminal shows at once', {
    tags: 'extended',
  }, async () => {
    const { place, image } = await placeWithFix();
    const wizard = runWizard(place);
    await wizard.open('Upgrade');
    await wizard.on(/Which version\?/, 'enter');
    const review = await wizard.on(/changed by hand[\s\S]*k to keep the manual change/, 'y');
    expect(review).toContain(`image is ${repaired}`);
    await wizard.on(/Not yet: this would overwrite manual changes\. Press k to keep/, 'k');
    const kept = /Version +0\.1\.0 → 0\.1\.0-fix1[\s\S]*\by upgrade/;
    // The choice belongs to this review: a later one asks again.
    await wizard.on(kept, 'escape');
    await wizard.on(/Which version\?/, 'enter');
    await wizard.on(/changed by hand[\s\S]*k to keep the manual change/, 'k');
    await wizard.on(kept, 'y');
    await wizard.quit();
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(await image()).toBe(repaired);
  });

  it('stays in sight above the menu if it fails, and Enter undoes it', {
    tags: 'extended',
  }, async () => {
    const place = await newPlace(cluster);
    expect((await place.run(['install', '--persistence', '--yes'])).code).toBe(0);
    await place.kubectl('set', 'image', 'deployment/xerv', 'xerv=ghcr.io/unpullable/xerv:1.0');
    await expect
      .poll(async () => (await place.run(['status'])).stdout, { timeout: 60_000 })
      .toContain('cannot start');

    const wizard = runWizard(place);
    const cause = /✗ xerv-\S+ {2}.*cannot start.*Changed by hand.*the\s+release\s+has/s;
    expect(await wizard.on(/❯ Undo manual changes.*more lines/s, 'up')).toMatch(cause);
    expect(await wizard.on(/❯ Uninstall/, 'down')).toMatch(cause);
    await wizard.on(/❯ Undo manual changes/, 'enter');
    expect(await wizard.on(/Change XERV on.*\by upgrade/s, 'y')).not.toContain('may not read');
    expect(await wizard.quit()).toContain('Switched to 0.1.0.');
    expect(await wizard.exit).toMatchObject({ code: 0 });
  });

  it('is asked about before an upgrade or a rollback', async () => {
    const { place, image } = await placeWithFix();
    const upgrade = runWizard(place, ['upgrade', '--log-level', 'warn'], size);
    await upgrade.on(/changed by hand[\s\S]*❯ Keep/, 'enter');
    await upgrade.on(/Upgrade release xerv [\s\S]*\(y\/N\)/, 'y', 'enter');
    expect(await upgrade.exit, upgrade.screen()).toMatchObject({ code: 0 });
    expect(await image()).toBe(repaired);

    await place.kubectl('scale', 'deployment/xerv', '--replicas=2');
    const rollback = runWizard(place, ['rollback'], size);
    await rollback.on(/changed by hand[\s\S]*❯ Keep/, 'down', 'enter');
    await rollback.on(/Roll back release xerv [\s\S]*\(y\/N\)/, 'y', 'enter');
    expect(await rollback.exit, rollback.screen()).toMatchObject({ code: 0 });
    expect(await image()).toBe('ghcr.io/ml-rust/xerv:0.1.0');
  });

  it('is kept by a repeated rollback that has pruned its destination', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl } = await newPlace(cluster);
    const rollback = ['rollback', '1', '--history-max', '2', '--yes'];
    await run(['install', '--yes']);
    await run(['upgrade', '--log-level', 'warn', '--yes']);
    await run(rollback);
    await kubectl('set', 'image', 'deployment/xerv', `xerv=${repaired}`);

    expect(await run([...rollback, '--manual-changes', 'keep'])).toMatchObject({ code: 0 });

    expect((await run(['get', 'values'])).stdout).toContain('0.1.0-fix1');
  });
});
