import { describe, it } from 'vitest';
import { describeCluster } from '../../support/cluster.ts';
import { outcomeOf } from '../../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../../support/plain-helm.ts';
import { runCommand } from '../../support/run-command.ts';
import { slips } from '../../support/slips.ts';
import { prepareSlip, upgradeWith } from '../support/slip-file.ts';
import { openPlace } from '../support/xerv.ts';
import { time } from './time.ts';

/** Common slips. helm waits two minutes for most, so all of the table would take too long. */
const names = [
  ...['init-waits', 'init-as-root', 'init-fails', 'sidecar-ends', 'sidecar-dies-soon'],
  ...['other-port', 'mount-hides-program', 'host-path-missing', 'unknown-argument'],
  ...['post-start-fails', 'tiny-memory'],
  // It comes last, because its flood of pods slows the others down.
  'unsafe-sysctl',
];
const chosen = names.map((name) => {
  const slip = slips.find((one) => one.name === name);
  if (!slip) throw new Error(`The table has no slip ${name}`);
  return slip;
});
const timeout = '--timeout=120s';

describeCluster('the time until an upgrade with a slip ends', (cluster) => {
  describe('with the program', () => {
    it.concurrent.for(chosen)('$name', async (slip, { expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished }, { pauses: true });
      const upgrade = await upgradeWith(cluster, place, slip);

      const failed = await time('program', slip.name, () => place.run([...upgrade, timeout]));

      expect(failed.code, failed.stdout + failed.stderr).toBe(4);
      const [key] = slip.path.split(/[.[]/);
      expect(JSON.stringify(outcomeOf(failed).diagnoses)).toContain(`"path":"${key}`);
    });
  });

  describe('with helm', () => {
    it.concurrent.for(chosen)('$name', async (slip, { expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished });
      const release = ['xerv', bundledChart, '--namespace', place.namespace, '--wait', timeout];
      await plainHelm(cluster, place, ['install', ...release, '--create-namespace']);
      const upgrade = ['upgrade', ...release, '-f', await prepareSlip(cluster, place, slip)];

      const { stdout, stderr } = await time('helm', slip.name, () =>
        runCommand(cluster.tools.helm4, upgrade, { env: place.env }),
      );

      // helm takes a moment of readiness for success. Any other end means that it did not wait.
      expect(stdout + stderr).toMatch(/not ready|deadline exceeded|STATUS: deployed/);
    });
  });
});
