import { beforeAll, describe, expect, it } from 'vitest';
import { engines, scripts } from '../../package.json';
import {
  ensureNode,
  oldNodeVersions,
  supportedNodeVersions,
} from '../../scripts/node-versions.mjs';
import { ensureTools } from '../../scripts/tools.mjs';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runProgram } from '../support/run.ts';
import { runCommand } from '../support/run-command.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describe.each(supportedNodeVersions)('on Node %s', (version) => {
  let node: string;
  let env: Record<string, string>;
  beforeAll(async () => {
    node = await ensureNode(version);
    const { helm4, kubectl } = await ensureTools();
    env = { XERV_DEPLOY_HELM: helm4, XERV_DEPLOY_KUBECTL: kubectl };
  });

  it('the built program renders and refuses', async () => {
    const [render, refused] = await Promise.all([
      runProgram(['render', '--preset', 'production-raft'], { node, env }),
      runProgram(['render', '--backend', 'reddis'], { node, env }),
    ]);
    expect(render).toMatchObject({ code: 0, stdout: expect.stringContaining('kind: StatefulSet') });
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('redis') });
  });
});

describeCluster('on each Node', (cluster) => {
  // Ink and its libraries officially support only newer Node versions.
  it('the wizard installs on the oldest', async () => {
    const oldest = '20.19.0';
    expect(`${engines.node}.0`).toBe(`>=${oldest}`);
    const wizard = runWizard(await newPlace(cluster), [], { node: await ensureNode(oldest) });
    await wizard.on(/How do you want to run XERV/, 'tab');
    await wizard.on(/Install XERV on[\s\S]*\by install/, 'y');
    expect(await wizard.exit, wizard.screen()).toMatchObject({ code: 0 });
    expect(wizard.raw()).not.toMatch(/\(node:\d+\)/);
  });

  it('the built program reads the status of a release', async () => {
    const { run } = await openWorkplace(cluster, await makeNamespace(cluster));
    expect(await run(['install', '--yes'])).toMatchObject({ code: 0, stderr: '' });
    await Promise.all(
      supportedNodeVersions.map(async (version) => {
        const node = await ensureNode(version);
        const { code, stdout, stderr } = await run(['status', '-o', 'json'], { node });
        expect({ version, code, stderr }).toEqual({ version, code: 0, stderr: '' });
        expect(JSON.parse(stdout)).toMatchObject({ health: 'healthy', release: { revision: 1 } });
      }),
    );
  });
});

describe.each(oldNodeVersions)('on Node %s', (version) => {
  it.each(['node bin/create-xerv-deploy.js install', scripts.start, scripts.test, scripts.prepare])(
    '`%s` names the version that is needed, in one line',
    async (line) => {
      const node = await ensureNode(version);
      const { code, stdout, stderr } = await runCommand(node, line.split(' ').slice(1));
      expect({ code, stdout }).toEqual({ code: 3, stdout: '' });
      expect(stderr.trim().split('\n')).toEqual([
        expect.stringContaining(`needs Node.js 20.19 or newer; this is ${version}`),
      ]);
    },
  );
});
