import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { addedKeys, type JsonKeys, lostKeys } from '../support/json-keys.ts';
import { readJsonOutputs } from '../support/json-outputs.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { newestRelease, readReleased, releasedFiles, releases } from '../support/released.ts';

/**
 * The keys that are new since the last release, as `kind: key`. Once released, a key stays for ever. So list one
 * here only if scripts should have it; give an internal field a symbol as its key. Empty the list after a release.
 */
const newKeys: readonly string[] = ['status: claims[].usedPercent'];

describeCluster('JSON output', (cluster) => {
  test('has every key of every release, no key that nobody chose, and the same exit codes', async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const now = await readJsonOutputs(place, `${releasedFiles(newestRelease)}/facts.json`);
    for (const version of releases) {
      const known = await readReleased<Record<string, JsonKeys>>(version, 'json-keys.json');
      const lost = Object.entries(known).flatMap(([kind, keys]) =>
        lostKeys(keys, now[kind] ?? {}).map((key) => `${kind}: ${key}`),
      );
      expect.soft(lost, version).toEqual([]);
    }

    const newest = await readReleased<Record<string, JsonKeys>>(newestRelease, 'json-keys.json');
    const unplanned = Object.entries(now)
      .flatMap(([kind, keys]) =>
        addedKeys(newest[kind] ?? {}, keys).map((key) => `${kind}: ${key}`),
      )
      .filter((key) => !newKeys.includes(key));
    expect(unplanned, 'hide these keys, or add them to newKeys').toEqual([]);
  });
});
