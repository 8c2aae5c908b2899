import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { makePlan, openDependencies, outcomeOf, run, targetOf } from '../support/release.ts';

describeCluster('a refusal that no dry run shows', (cluster) => {
  test('names the value of a node port outside the range', async () => {
    const deps = await openDependencies(cluster);
    const target = targetOf(cluster, await makeNamespace(cluster));
    const values = {
      service: { type: 'NodePort' },
      extraPorts: [{ name: 'hooks', port: 8081, nodePort: 8443 }],
    };
    const change = await makePlan(deps, target, { values });

    const { events } = await run(applyRelease(deps, change, new AbortController().signal));

    expect(outcomeOf(events).problems).toMatchObject([
      {
        why: expect.stringContaining('30000-32767'),
        next: 'Check the value extraPorts[0].nodePort.',
      },
    ]);
  });
});
