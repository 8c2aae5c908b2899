// In a line with NAME and CHART, the first --set replaces the live values. Advice must not cause that.
import { expect, test } from 'vitest';
import { bundledChartVersion } from '../../../../src/base/bundled-chart.ts';
import type { DeployError } from '../../../../src/base/errors.ts';
import { catalogue } from '../../../../src/checks/catalogue.ts';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import type { StoredRelease } from '../../../../src/cluster/types.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { checkDraft } from '../../../../src/plan/check-draft.ts';
import { makeDraft } from '../../../../src/plan/draft.ts';
import { findingProblems } from '../../../../src/plan/findings/finding-problems.ts';
import { keepsLiveValues, readRequest } from '../../../../src/plan/input/request.ts';
import type { Session } from '../../../../src/plan/session.ts';
import type { LiveState } from '../../../../src/plan/target/live-state.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { emptyApi } from '../../../support/empty-api.ts';
import { printed } from '../../../support/printed.ts';

const own = { podLabels: { team: 'shop' }, auth: { enabled: false } };
const target = { context: 'lab', namespace: 'xerv', release: 'shop' };
const session = { target, helmVersion: { major: 4 } } as unknown as Session;

async function draftOf(line: string, values: Tree) {
  const invocation = parseInvocation(line.split(' '), {});
  const { signal } = new AbortController();
  const context = {
    invocation,
    flags: invocation.flags,
    packageRoot: '.',
    terminal: { interactive: false },
    signal,
  } as CommandContext;
  const manifest = new Manifest('');
  const newest = { revision: 1, chartVersion: bundledChartVersion, values, manifest };
  const history = { newest, revisions: [newest], ranRevisions: [1], failedRevisions: [] };
  const state = { namespace: 'present', history, problems: [], workloads: {} };
  const liveState = {
    api: emptyApi,
    served: {},
    state,
    listed: { objects: [] },
  } as unknown as LiveState;
  const request = await readRequest(context, []);
  const startsFromLive = keepsLiveValues(context, request);
  const draft = await makeDraft(context, session, { ...request, startsFromLive, liveState });
  return { context, draft };
}

test.each([
  ['upgrade shop xerv/xerv --replicas 2', '--set replicaCount=1 --reuse-values'],
  ['upgrade shop xerv/xerv --replicas 2 --reuse-values', '--set replicaCount=1'],
  ['upgrade shop --replicas 2', '--set replicaCount=1'],
])("a check's fix for %s keeps the live values", async (line, flags) => {
  const { context, draft } = await draftOf(line, own);
  const { findings } = await checkDraft(context, draft, 'upgrade', {
    dryRun: false,
    checks: catalogue.filter(({ id }) => id === 'XV-203'),
    revision: draft.live as StoredRelease,
  });
  const [problem] = printed(findingProblems(findings));
  const fix = problem?.next?.split('Or run one replica.')[1]?.match(/--.*/g)?.join(' ');
  expect((await draftOf(`${line} ${fix}`, own)).draft.values).toEqual({ ...own, replicaCount: 1 });
  expect(fix).toBe(flags);
});

test('a release whose record shows no workload does not count as new', async () => {
  const { draft } = await draftOf('upgrade shop --replicas 2', {});
  expect(draft.values.auth).toEqual({ enabled: false });
});

test('the advice for an unknown live value keeps the other live values', async () => {
  const line = 'upgrade shop xerv/xerv';
  const live = { ...own, service: { zzzzzz: 1 } };
  const { problems } = (await draftOf(line, live).catch((error) => error)) as DeployError;
  const fix = /--.*(?=\.$)/.exec(problems[0]?.next ?? '')?.[0];
  expect((await draftOf(`${line} ${fix}`, live)).draft.values).toEqual({ ...own, service: {} });
});
