import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { packageRoot } from '../support/terminal.ts';

const offline = { npm_config_offline: 'true', npm_config_update_notifier: 'false' };

describeCluster('installed by npm', (cluster) => {
  test('a dry run whose flag npm kept changes nothing, and the printed line works', async () => {
    const { directory, run, env, kubectl } = await openWorkplace(
      cluster,
      await makeNamespace(cluster),
    );
    expect(await run(['install', '--yes'])).toMatchObject({ code: 0 });
    const shell = (line: string) =>
      runCommand('/bin/sh', ['-c', line], {
        cwd: directory,
        env: { ...env, ...offline, HOME: directory, XERV_DEPLOY_YES: '1' },
      });
    await writeFile(join(directory, 'package.json'), '{"name":"flows","version":"1.0.0"}');
    const pack = `npm pack --ignore-scripts --silent '${packageRoot}'`;
    expect(await shell(`npm install --no-audit --no-fund "$(${pack})"`)).toMatchObject({ code: 0 });
    const modules = join(directory, 'node_modules');
    // Nothing comes with it.
    const packages = (await readdir(modules)).filter((name) => !name.startsWith('.'));
    expect(packages).toEqual(['create-xerv-deploy']);
    expect(await readdir(join(modules, 'create-xerv-deploy/charts'))).toEqual(['xerv', 'xerv.tgz']);
    const revisions = async () =>
      (await kubectl('get', 'secrets', '-l', 'owner=helm', '-o', 'name')).stdout.split('\n').length;
    const before = await revisions();

    const refused = await shell('npm create xerv-deploy upgrade --log-level=debug --dry-run');
    const works = 'npm create xerv-deploy -- upgrade --dry-run --log-level=debug';
    // npm 12 refuses an unknown flag itself.
    if (refused.stderr.includes('EUNKNOWNCONFIG')) expect(refused).toMatchObject({ code: 1 });
    else {
      expect(refused).toMatchObject({ code: 2 });
      expect(refused.stderr).toContain('npm kept --dry-run, --log-level for itself.');
      expect(refused.stderr).toContain(`${works}\n`);
    }

    const tried = await shell(works);
    expect(tried.stdout).toMatch(/Changes +\S/);
    expect(tried).toMatchObject({ code: 0 });
    expect(await revisions()).toBe(before);

    const asked = await shell(
      'XERV_DEPLOY_YES= XERV_DEPLOY_LOG_LEVEL=debug npm create xerv-deploy upgrade --yes',
    );
    expect(asked).toMatchObject({ code: 2 });
    expect(asked.stderr).toContain('then add --yes after "--"');

    const upgraded = await shell('npm create xerv-deploy -- upgrade --log-level=debug');
    const next = /npx create-xerv-deploy rollback .*$/m.exec(upgraded.stdout)?.[0] ?? '';
    expect((await shell(next)).stdout).toContain('Revision 1 is restored');
  });
});
