import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { engines, scripts } from '../../package.json';
import { ensureNode, oldestSupportedNode, oldNodeVersions } from '../../scripts/node-versions.mjs';
import { describeCluster } from '../support/cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { runInTerminal } from '../support/terminal.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const smallIcu = join(import.meta.dirname, '../support/small-icu.cjs');

describeCluster('on the oldest supported Node, with a small ICU', (cluster) => {
  it('the wizard installs, and status reads the release', async () => {
    expect(`${engines.node}.0.0`).toBe(`>=${oldestSupportedNode}`);
    const node = await ensureNode(oldestSupportedNode);
    const place = await newPlace(cluster);
    const env = { ...place.env, NODE_OPTIONS: `--require "${smallIcu}"` };

    const wizard = runWizard(place, [], { node, env });
    await wizard.on(/How do you want to run XERV/, 'tab');
    await wizard.on(/Install XERV on[\s\S]*\by install/, 'y');
    expect(await wizard.exit, wizard.screen()).toMatchObject({ code: 0, signal: 0 });
    expect(wizard.raw()).not.toMatch(/\(node:\d+\)/);

    const status = runInTerminal(['status'], { node, env, cwd: place.directory });
    expect(await status.exit, status.screen()).toMatchObject({ code: 0, signal: 0 });
    expect(status.screen()).toMatch(/✓.*1 of 1 pods are ready/);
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
        expect.stringContaining(`needs Node.js 26 or newer; this is ${version}`),
      ]);
    },
  );
});
