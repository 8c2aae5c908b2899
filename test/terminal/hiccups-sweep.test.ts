// @module-tag extended
import { appendFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import pMap from 'p-map';
import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { type Disturbance, gatewayWays, isRead, type Way } from '../support/hiccups/proxy.ts';
import { openScenario, type Scenario, scenarios } from '../support/hiccups/scenarios.ts';
import type { HelmName } from '../support/on-cluster.ts';
import { helms } from '../support/release.ts';
import { wholeNumber } from '../support/whole-number.ts';

const count = wholeNumber('HICCUPS', 2);
const seed = wholeNumber('HICCUPS_SEED', 1);
/** A file for the results. */
const log = process.env.HICCUPS_LOG;

/** Many of our own reads come before consent, where nothing waits out an outage. */
function waysOf(request: string, index: number): Way[] {
  // The requests take turns with the gateway's four statuses.
  const gateway = gatewayWays.slice((index + seed) % gatewayWays.length).slice(0, 1);
  if (!isRead(request)) return ['outage', 'lost', 'refused', ...gateway];
  return request.startsWith('helm') ? ['cut', 'outage', ...gateway] : ['cut'];
}

async function drawDisturbances(requests: readonly string[]): Promise<Disturbance[]> {
  const all = requests
    .toSorted()
    .flatMap((at, index) => waysOf(at, index).map((way) => ({ way, at })));
  const length = Math.min(count, all.length);
  const subsets = fc.shuffledSubarray(all, { minLength: length, maxLength: length });
  return (await fc.sample(subsets, { seed, numRuns: 1 })).flat();
}

describeCluster('a disturbed command ends like an undisturbed one', (cluster) => {
  /** Cleans up at once, because the pods of a whole sweep do not fit on the nodes. */
  async function runOnce(scenario: Scenario, helm: HelmName, disturbance?: Disturbance) {
    const cleanUps: (() => unknown)[] = [];
    const onFinished = (cleanUp: unknown) => void cleanUps.push(cleanUp as () => unknown);
    try {
      const place = await openScenario(cluster, scenario, helm, onFinished);
      return { ...(await place.disturb(disturbance)), state: await place.readState() };
    } finally {
      for (const cleanUp of cleanUps) await cleanUp();
    }
  }

  for (const [name, scenario] of Object.entries(scenarios))
    test.for(helms)(`${name} with %s`, { timeout: 3_600_000 }, async (helm) => {
      const calm = await runOnce(scenario, helm);
      expect(calm.code, calm.text).toBe(0);

      await pMap(
        await drawDisturbances(calm.requests),
        async ({ way, at }) => {
          const { code, text, state, requests } = await runOnce(scenario, helm, { way, at });

          const isSame = code === 0 && isDeepStrictEqual(state, calm.state);
          // A write that followed a conflict in the undisturbed run may not come again.
          const wasDisturbed = requests.includes(at);
          const entry = { name, helm, way, at, wasDisturbed, isSame, code, text };
          if (log) await appendFile(log, `${JSON.stringify(entry)}\n`);
          expect
            .soft({ code, ...state }, `${way} at ${at}\n${text}`)
            .toEqual({ code: 0, ...calm.state });
        },
        { concurrency: 5 },
      );
    });
});
