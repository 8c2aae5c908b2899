// A post-renderer edits the manifest before helm records it. The values show nothing of that, so an
// upgrade without the post-renderer drops its patches.

import { isDeepStrictEqual } from 'node:util';
import { DeployError } from '../../base/errors.ts';
import { unique } from '../../base/text.ts';
import { oldestKubernetes } from '../../base/versions.ts';
import { mentionsLookup, mentionsRevision } from '../../cluster/helm/cluster-use.ts';
import { writeChart } from '../../cluster/helm/write-chart.ts';
import { describeName, findById } from '../../cluster/objects/identity.ts';
import { type ManifestObject, parseManifest } from '../../cluster/objects/manifest.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import type { PlannedObject } from '../../release/preview.ts';
import { restoredRevision } from '../../release/record/description.ts';
import type { Chart } from '../../release/types.ts';
import { segmentsOf } from '../../values/field-segments.ts';
import type { Tree } from '../../values/tree.ts';
import { renderOptions } from '../cluster-render/cluster-render.ts';
import type { Draft } from '../draft.ts';
import { type RenderOptions, renderValues } from '../render.ts';
import { readField } from './field-path.ts';
import { compareObjects } from './fields.ts';

/** The path of a patch that has added or removed an object. */
export const wholeObject = '';

/** A field of the live revision that its values do not explain, and that the upgrade changes. */
export interface Patch {
  readonly object: string;
  readonly path: string;
}

export interface LostPatches {
  readonly patches: readonly Patch[];
  /** Set if some or all of the live revision could not be rendered again, so that it may have more. */
  readonly isIncomplete?: boolean;
}

/** Flux marks every object of a HelmRelease, and does so again when it resumes. */
const fluxLabel = /^metadata\.labels\W+helm\.toolkit\.fluxcd\.io\//;

type Objects = readonly ManifestObject[];

/** Renders the live values again if another tool made the revision, and compares the result with helm's record. */
export async function findLostPatches(
  context: CommandContext,
  draft: Draft,
  wanted: Objects,
  planned: readonly PlannedObject[],
): Promise<LostPatches> {
  const { live, session } = draft;
  const changing = planned.filter(({ action }) => action !== 'unchanged' && action !== 'kept');
  if (!live || changing.length === 0 || isOurs(draft, live)) return { patches: [] };

  // No other object depends on `extraObjects`, so the rest can be compared without them.
  const { extraObjects: _, ...withoutExtras } = live.values;
  const chart = variesByRender(withoutExtras) ? undefined : await chartOf(context, draft, live);
  if (!chart) return { patches: [], isIncomplete: true };
  const isIncomplete = variesByRender(live.values);
  const values = isIncomplete ? withoutExtras : live.values;

  const recorded = live.manifest.objects;
  const baselines: Objects[] = [];
  let patches: Patch[] = [];
  const today = { ...renderOptions(draft, context.signal), chart };
  for (const options of [today, earliestOptions(today, recorded)]) {
    const baseline = await renderValues(session.helm, values, options).catch(ignoreRefusal);
    if (baseline === undefined) return { patches: [], isIncomplete: true };
    baselines.push(parseManifest(baseline));

    patches = changing.flatMap(({ id, ...name }) => {
      const [before, after, ...plain] = [recorded, wanted, ...baselines].map(
        (objects) => findById(objects, id, session.target.namespace) as Tree | undefined,
      );
      if (isIncomplete && !plain[0]) return [];
      return lostPaths(before, after, plain)
        .filter((path) => !fluxLabel.test(path))
        .map((path) => ({ object: describeName(name), path }));
    });
    if (patches.length === 0) break;
  }
  return { patches, isIncomplete };
}

/**
 * Returns the chart that should explain the revision, or undefined if it cannot give the same result again.
 * The bundled chart stands for its own version, so that the edits of a fork count as patches.
 */
async function chartOf(
  { signal, cleanup }: CommandContext,
  { chart, chartName, chartVersion, session }: Draft,
  live: StoredRelease,
): Promise<Chart | undefined> {
  if (chart.bundled && live.chartName === chartName && live.chartVersion === chartVersion)
    return chart;

  const read = live.hasSubcharts ? undefined : await session.releases.chart(live, signal);
  if (!read?.ok) return undefined;
  const templates = Object.entries(read.value).filter(([name]) => name.startsWith('templates/'));
  if (templates.length === 0 || variesByRender(templates)) return undefined;
  return { reference: await writeChart(read.value, cleanup), bundled: false };
}

/** This program marks the revisions that it rolls out. A rollback copies a manifest, which any tool may have made. */
function isOurs({ state: { history } }: Draft, live: StoredRelease): boolean {
  if (!history || restoredRevision(live) !== undefined) return false;
  if (history.inheritedRevisions?.includes(live.revision)) return false;
  return [
    history.ranRevisions,
    history.failedRevisions,
    history.unwritableRevisions,
    history.halfwayRevisions,
    history.mixedRevisions,
  ].some((marked) => marked?.includes(live.revision));
}

const templateComment = /\{\{-? ?\/\*.*?\*\//g;
const randomOrTime = /\{\{[^}]*\b(?:rand[A-Z]\w*|gen[A-Z]\w*|uuidv4|htpasswd|bcrypt|now)\b/;

/** Whether one of these values or templates may give another result each time. */
function variesByRender(sources: object): boolean {
  const source = JSON.stringify(sources).replace(templateComment, '');
  return mentionsLookup(source) || mentionsRevision(source) || randomOrTime.test(source);
}

/**
 * helm does not record the cluster's version and APIs, which may have grown since. These options
 * render a first install on the least that the cluster may have had.
 */
function earliestOptions(options: RenderOptions, recorded: Objects): RenderOptions {
  return {
    ...options,
    kubeVersion: `v${oldestKubernetes}.0`,
    apiVersions: unique(recorded.map(({ apiVersion }) => apiVersion)),
    isUpgrade: false,
  };
}

function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof DeployError)) throw error;
}

/**
 * Finds the fields of a recorded object that differ both in every plain render and after the change.
 * An object is undefined where its manifest lacks it.
 */
function lostPaths(
  recorded: Tree | undefined,
  wanted: Tree | undefined,
  plain: readonly (Tree | undefined)[],
): string[] {
  const others = [wanted, ...plain];
  const isAddedByPatch = recorded && others.every((other) => other === undefined);
  const isRemovedByPatch = !recorded && others.every((other) => other !== undefined);
  if (isAddedByPatch || isRemovedByPatch) return [wholeObject];

  const [current] = plain;
  if (!recorded || !wanted || !current) return [];

  // A patch may have added a whole map, of which the change touches only some keys.
  const changedWithin = groupByAncestors(compareObjects(recorded, wanted).map(({ path }) => path));
  const candidates = compareObjects(current, recorded).flatMap(
    ({ path }) => changedWithin.get(JSON.stringify(segmentsOf(path))) ?? [path],
  );
  // To Kubernetes, a field that is null is absent.
  const read = (object: Tree | undefined, path: string) => readField(object ?? {}, path) ?? null;
  return candidates.filter((path) =>
    others.every((other) => !isDeepStrictEqual(read(other, path), read(recorded, path))),
  );
}

/** Lists each path under itself and under every field above it. The map's keys are segments as JSON. */
function groupByAncestors(paths: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>();
  for (const path of paths) {
    const segments = segmentsOf(path);
    for (const index of segments.keys())
      groups.getOrInsert(JSON.stringify(segments.slice(0, index + 1)), []).push(path);
  }
  return groups;
}
