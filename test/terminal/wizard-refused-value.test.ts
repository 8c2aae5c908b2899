import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

describeCluster('the wizard with a value that the API server refuses', (cluster) => {
  test('names the value, and moves it to the other security context', async () => {
    const place = await newPlace(cluster);
    await writeFile(join(place.directory, 'my.yaml'), 'securityContext:\n  fsGroup: 1001\n');
    const wizard = runWizard(place, ['-f', 'my.yaml']);
    const review = await wizard.on(/f move it to podSecurityContext\.fsGroup/, 'f');
    expect(review).toContain('securityContext.fsGroup (my.yaml, line 2)');
    expect(await wizard.on(/\by install/)).toContain('podSecurityContext.fsGroup: 1001');
  });
});
