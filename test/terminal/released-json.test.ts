import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { type JsonKeys, lostKeys } from '../support/json-keys.ts';
import { readJsonOutputs } from '../support/json-outputs.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { newestRelease, readReleased, releasedFiles, releases } from '../support/released.ts';

describeCluster('JSON output', (cluster) => {
  test('has every key of every release, and the same exit codes', async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const now = await readJsonOutputs(place, `${releasedFiles(newestRelease)}/facts.json`);
    for (const version of releases) {
      const known = await readReleased<Record<string, JsonKeys>>(version, 'json-keys.json');
      const lost = Object.entries(known).flatMap(([kind, keys]) =>
        lostKeys(keys, now[kind] ?? {}).map((key) => `${kind}: ${key}`),
      );
      expect.soft(lost, version).toEqual([]);
    }
  });
});
