// Someone else changes the cluster beside a healthy release. `status` must name the change once, and be calm
// after its advice. `restart`, `rollback` and `upgrade` must lose no ready pod and no volume, unless the user
// skips the failed checks. The real controllers judge.
//
// To run one row:    npm test -- test/terminal/other-hands.test.ts -t 'doomed: all nodes get a taint'
// To run one column: npm test -- test/terminal/other-hands.test.ts -t 'status, '

import { beforeAll, type TestContext, test } from 'vitest';
import { describeCluster, type SharedCluster } from '../support/cluster.ts';
import { brokenRows } from '../support/other-hands/broken-rows.ts';
import { doomedRows } from '../support/other-hands/doomed-rows.ts';
import { driftRows } from '../support/other-hands/drift-rows.ts';
import { harmlessRows } from '../support/other-hands/harmless-rows.ts';
import { addIstioKinds } from '../support/other-hands/istio.ts';
import { judgeRow, type Play } from '../support/other-hands/judge.ts';
import { judgeStatus } from '../support/other-hands/judge-status.ts';
import { addKedaKind } from '../support/other-hands/keda.ts';
import { describeRow, type Row } from '../support/other-hands/row.ts';
import { setStage } from '../support/other-hands/set-stage.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import { serveNats } from '../support/verdicts/release.ts';

const table = { doomed: doomedRows, broken: brokenRows, drift: driftRows, harmless: harmlessRows };

/** A row has up to five rollouts, and shares the cores with other rows. */
const timeout = 600_000;

describeCluster('a change by another hand', (shared) => {
  // The rows add nodes and webhooks, which the tests on the shared cluster do not expect.
  let cluster: SharedCluster;
  useOwnCluster(shared, (own) => (cluster = own), { nodes: { count: 1, zones: 1 } });
  beforeAll(() => Promise.all([serveNats(cluster), addIstioKinds(cluster), addKedaKind(cluster)]));

  for (const [group, rows] of Object.entries(table))
    for (const row of rows) {
      // Each gets its own release, because the advice of `status` removes what the commands must meet.
      const status = play(row, judgeStatus, row.secondValues ? 2 : 1);
      const commands = row.cells && play(row, judgeRow, 2);
      const name = describeRow(row);
      const options = { tags: 'extended', timeout };
      test.concurrent(`status, ${group}: ${name}`, options, status);
      if (commands) test.concurrent(`commands, ${group}: ${name}`, options, commands);
      if (row.isInGate) test.concurrent(`gate: ${name}`, { timeout }, commands ?? status);
    }

  function play(row: Row, judge: (play: Play) => Promise<void>, revisions: 1 | 2) {
    return async ({ expect, onTestFinished }: TestContext) =>
      judge({ row, expect, stage: await setStage(cluster, row, revisions, onTestFinished) });
  }
});
