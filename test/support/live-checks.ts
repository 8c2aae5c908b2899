import { catalogue } from '../../src/checks/catalogue.ts';
import { runChecks } from '../../src/checks/run.ts';
import type { CheckId, Finding } from '../../src/checks/types.ts';
import type { CheckInput } from '../../src/facts/check-input.ts';
import { readScopeOf } from '../../src/facts/read-scope.ts';
import { openClusterReader } from '../../src/facts/reads.ts';
import { releaseReaders } from '../../src/plan/check-draft.ts';
import type { TargetState } from '../../src/release/record/target-state.ts';
import type { Target } from '../../src/release/target.ts';
import type { ReleaseReader } from '../../src/release/types.ts';
import { printed } from './printed.ts';
import type { FactValue } from './reads.ts';

/** Checks that ask the API server about one change, so that saved facts cannot answer them. */
export const liveChecks: readonly CheckId[] = [
  'XV-101',
  'XV-102',
  'XV-105',
  'XV-201',
  'XV-202',
  'XV-301',
  'XV-717',
  'XV-901',
  'XV-902',
  'XV-903',
  'XV-905',
  'XV-906',
];

/**
 * Runs these checks on the cluster.
 * @param tried without a dry run, XV-102 is left out
 */
export async function runLiveChecks(
  deps: Pick<ReleaseReader, 'api' | 'releases' | 'now' | 'contextNamespace'>,
  state: TargetState,
  deployment: CheckInput & { readonly target: Target },
  wanted: 'install' | 'upgrade' = 'install',
  tried?: FactValue<'dryRun'>,
): Promise<readonly Finding[]> {
  const { api, contextNamespace } = deps;
  const { signal } = new AbortController();
  const { target, objects } = deployment;
  const draft = { session: { ...deps, target }, api, state, chartName: 'xerv' };
  const cluster = openClusterReader(
    { api, subject: readScopeOf(deployment), signal },
    { dryRun: async () => tried, ...releaseReaders(draft, wanted, objects, signal) },
  );
  const found = await runChecks(
    catalogue.filter(({ id }) => liveChecks.includes(id) && (tried || id !== 'XV-102')),
    {
      ...deployment,
      contextNamespace,
      namespaceState: state.namespace,
      record: state.history?.newest,
    },
    cluster,
  );
  return printed([...found]).sort((one, other) => one.check.localeCompare(other.check));
}
