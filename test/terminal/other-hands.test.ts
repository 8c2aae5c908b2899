// Someone else changes the cluster beside a healthy release. Then `restart`, `rollback` and `upgrade` run,
// and the real controllers judge: no ready pod and no volume is lost, unless the user skips the failed checks.
//
// To run one row: npm test -- test/terminal/other-hands.test.ts -t 'doomed: all nodes get a taint'

import { beforeAll, type TestContext, test } from 'vitest';
import { describeCluster, type SharedCluster } from '../support/cluster.ts';
import { doomedRows } from '../support/other-hands/doomed-rows.ts';
import { harmlessRows } from '../support/other-hands/harmless-rows.ts';
import { addIstioKinds } from '../support/other-hands/istio.ts';
import { judgeRow } from '../support/other-hands/judge.ts';
import { describeRow, type Row } from '../support/other-hands/row.ts';
import { setStage } from '../support/other-hands/set-stage.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import { serveNats } from '../support/verdicts/release.ts';

const table = { doomed: doomedRows, harmless: harmlessRows };

/** A row has up to five rollouts, and shares the cores with other rows. */
const timeout = 600_000;

describeCluster('a change by another hand', (shared) => {
  // The rows add nodes and webhooks, which the tests on the shared cluster do not expect.
  let cluster: SharedCluster;
  useOwnCluster(shared, (own) => (cluster = own), { nodes: { count: 1, zones: 1 } });
  beforeAll(() => Promise.all([serveNats(cluster), addIstioKinds(cluster)]));

  const play =
    (row: Row) =>
    async ({ expect, onTestFinished }: TestContext) =>
      judgeRow({ row, expect, stage: await setStage(cluster, row, onTestFinished) });

  for (const [group, rows] of Object.entries(table))
    for (const row of rows) {
      const name = describeRow(row);
      test.concurrent(`${group}: ${name}`, { tags: 'extended', timeout }, play(row));
      if (row.isInGate) test.concurrent(`gate: ${name}`, { timeout }, play(row));
    }
});
