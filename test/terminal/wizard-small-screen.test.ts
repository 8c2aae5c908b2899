import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { startUnreliableServer } from '../support/unreliable-server.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('at 80×24', (cluster) => {
  /** The releases of other tests would add a warning. */
  async function withoutNeighbours() {
    const KUBECONFIG = await startUnreliableServer(cluster.kubeconfigs.admin, ({ path }) =>
      /^\/apis\/apps\/v1\/(deployments|statefulsets)\?.*xerv/.test(path) ? { status: 403 } : {},
    );
    return { columns: 80, rows: 24, env: { KUBECONFIG } };
  }

  it.each([
    'evaluation',
    'production-raft --replicas 3',
    'redis --redis-bundled',
    'nats --nats-bundled',
  ])('the review of %s needs no scrolling', async (flags) => {
    const options = await withoutNeighbours();
    const wizard = runWizard(await newPlace(cluster), ['--preset', ...flags.split(' ')], options);
    if (flags !== 'evaluation') await wizard.on(/tab review/, 'tab');
    await wizard.on(/\by install/, 'enter');
    const screen = await wizard.on(/Press y to install/, 'ctrl-c');
    expect(screen).toMatch(
      /✓ \d+ checks passed[\s\S]*Creates +\d+ objects[\s\S]*Saves[\s\S]*Limits/,
    );
    expect(screen).not.toContain('↓ more');
    await wizard.exit;
  });

  it('the review shows three warnings beside the choices', async () => {
    const flags = [
      ...['--preset', 'production-raft', '--replicas', '4'],
      ...[
        '--set',
        'metrics.enabled=false,metrics.serviceMonitor.enabled=true,extraEnv[0].name=PASSWORD,extraEnv[0].value=x',
      ],
    ];
    const wizard = runWizard(await newPlace(cluster), flags, await withoutNeighbours());
    await wizard.on(/tab review/, 'tab');
    const screen = await wizard.on(/\by install/, 'ctrl-c');
    expect(screen).toMatch(/warnings below[\s\S]*Backend +Raft[\s\S]*Volumes/);
    // The first sign belongs to the count.
    expect(screen.match(/^ *! /gm)?.length, screen).toBeGreaterThan(3);
    await wizard.exit;
  });
});
