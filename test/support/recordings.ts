import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Finding } from '../../src/checks/types.ts';
import { parseManifest } from '../../src/cluster/objects/manifest.ts';
import { readScopeOf } from '../../src/facts/read-scope.ts';
import { known, openClusterReader } from '../../src/facts/reads.ts';
import { toJson } from '../../src/plain/json.ts';
import { dryRunObjects } from '../../src/plan/dry-run/dry-run.ts';
import { isInstalled } from '../../src/release/record/release-state.ts';
import { readTargetState } from '../../src/release/record/target-state.ts';
import type { Tree } from '../../src/values/tree.ts';
import { checkInput } from './check-input.ts';
import type { ClusterUser, SharedCluster } from './cluster.ts';
import { gatheredParts } from './facts.ts';
import { runLiveChecks } from './live-checks.ts';
import { type ClusterFacts, type FactName, readFacts } from './reads.ts';
import { openDependencies, targetOf } from './release.ts';
import { type Rendering, render } from './render.ts';

/** The facts of a real cluster, and the values they were read for. */
export interface Recording {
  readonly namespace: string;
  /** The requested values, which these checks and the dry run refer to. */
  readonly values: Tree;
  /** The live release's own values; absent for an install. */
  readonly live?: Tree;
  readonly facts: ClusterFacts;
  /** The results of the checks that need the API server, unless they passed. */
  readonly problems: readonly Finding[];
}

export interface RecordOptions {
  readonly namespace: string;
  readonly values?: Tree;
  readonly user?: ClusterUser;
}

/** Facts that no check reads in the recordings. */
const leftOut: ReadonlySet<FactName> = new Set(['knownServices', 'secretNames']);

/** The chart as the program renders it for a cluster with these facts. */
export function renderFor(
  { namespace, facts }: Pick<Recording, 'namespace' | 'facts'>,
  values: Tree,
  isUpgrade = false,
): Promise<Rendering> {
  const { server, apis } = facts;
  return render(values, {
    namespace,
    args: [
      ...(server?.state === 'known' ? ['--kube-version', server.value.gitVersion] : []),
      ...(apis?.state === 'known' ? apis.value : []).flatMap((one) => ['--api-versions', one]),
      ...(isUpgrade ? ['--is-upgrade'] : []),
    ],
  });
}

/** Reads everything that the checks may need, as one user. */
export async function record(
  cluster: SharedCluster,
  { namespace, values = {}, user = 'admin' }: RecordOptions,
): Promise<Recording> {
  const deps = await openDependencies(cluster, { user });
  const target = targetOf(cluster, namespace);
  const { signal } = new AbortController();
  const state = await readTargetState(deps, target);
  const newest = isInstalled(state.history) ? state.history.newest : undefined;
  const live = newest?.values as Tree | undefined;
  const look = (names: readonly FactName[], objects: ReturnType<typeof parseManifest>) => {
    const { effective } = checkInput({ values, objects });
    const subject = readScopeOf({ target, objects, effective });
    return readFacts(openClusterReader({ api: deps.api, subject, signal }), names);
  };
  const first = await look(['server', 'apis'], []);
  const rendering = await renderFor({ namespace, facts: first }, values, live !== undefined);
  const objects = parseManifest(rendering.text);
  const parts = gatheredParts.filter((name) => !leftOut.has(name));
  const [facts, tried] = await Promise.all([
    look(parts, objects),
    dryRunObjects(deps.api, {
      ...target,
      objects,
      recorded: newest?.manifest.objects ?? [],
      state: state.namespace,
      serverSide: true,
    }),
  ]);
  const entries = tried.map(({ entry }) => entry);
  const input = { ...checkInput({ values, objects, ...(live && { live }) }), target };
  const found = await runLiveChecks(deps, state, input, live ? 'upgrade' : 'install', entries);
  return {
    namespace,
    values,
    ...(live ? { live } : {}),
    facts: {
      ...facts,
      dryRun: known(entries),
    },
    problems: found.filter(({ status }) => status !== 'pass'),
  };
}

/** The stored form, which is the same on every machine and in every run. */
export function formatRecording(recording: Recording, cluster: Pick<SharedCluster, 'context'>) {
  // A recording has the keys of a finding that `-o json` prints.
  const { findings: problems } = JSON.parse(toJson({ findings: recording.problems }));
  const text = JSON.stringify({ ...recording, facts: inOrder(recording.facts), problems }, null, 2)
    .replaceAll(cluster.context, 'CONTEXT')
    .replace(/https?:\/\/(localhost|127\.0\.0\.1):\d+/g, 'https://SERVER')
    .replace(/dial tcp [\d.:]+/g, 'dial tcp ADDRESS')
    .replace(/proxy error from [\d.:]+/g, 'proxy error from GATEWAY')
    // Generated pod names, and names of objects that were tried elsewhere.
    .replace(/(pods \\"[a-z0-9-]*-)[a-z0-9]{5}\\"/g, '$1RANDOM\\"')
    .replace(/(-[0-9a-f]{8,10})-[a-z0-9]{5}"/g, '$1-RANDOM"')
    .replace(/-[0-9a-f]{8}\\"/g, '-RANDOM\\"');
  return `${text}\n`;
}

/** By name. An API server lists the kinds of add-ons in any order. */
function inOrder(facts: ClusterFacts): ClusterFacts {
  const { apis } = facts;
  const sorted = Object.fromEntries(
    Object.entries(facts).sort(([one], [other]) => (one < other ? -1 : 1)),
  );
  return apis?.state === 'known' ? { ...sorted, apis: known(apis.value.toSorted()) } : sorted;
}

export const recordingFile = (name: string) =>
  join(import.meta.dirname, `../fixtures/facts/${name}.json`);

export async function readRecording(name: string): Promise<Recording> {
  return JSON.parse(await readFile(recordingFile(name), 'utf8'));
}
