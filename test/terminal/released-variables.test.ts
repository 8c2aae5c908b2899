import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

describeCluster('released variables still select', (cluster) => {
  test('the cluster, the user and the files that are written', async () => {
    const { run, directory } = await openWorkplace(cluster, await makeNamespace(cluster));
    const elsewhere = await run(['status'], { env: { XERV_DEPLOY_CONTEXT: 'elsewhere' } });
    expect(elsewhere).toMatchObject({ code: 2, stderr: expect.stringContaining('elsewhere') });

    const jane = { XERV_DEPLOY_AS: 'jane' };
    const forbidden = await run(['status', '-o', 'json'], { env: jane });
    expect(JSON.parse(forbidden.stdout)).toMatchObject({ health: 'unknown' });
    expect(forbidden.stdout).toContain('jane');
    const env = { ...jane, XERV_DEPLOY_AS_GROUP: 'system:masters' };
    const allowed = await run(['status', '-o', 'json'], { env });
    expect(JSON.parse(allowed.stdout)).toMatchObject({ health: 'absent' });

    expect(await run(['check'], { env: { XERV_DEPLOY_FACTS_OUT: 'facts.json' } })).toMatchObject({
      code: 0,
    });
    expect(await run(['plan'], { env: { XERV_DEPLOY_OUT: 'plan.json' } })).toMatchObject({
      code: 0,
    });
    for (const file of ['facts.json', 'plan.json']) await access(join(directory, file));
  });
});
