// Advice on files and PVCs can do harm once it is outdated, so the last screen works it out again.

import { describeUnusedClaims } from '../apply/steps/scale-members.ts';
import { describeLeftBehind } from '../plan/compare-files/left-behind.ts';
import { claimsInUse } from '../release/volumes/claim-sizes.ts';
import { hasTouchedRelease, replaceAdvice } from './kept-notices.ts';
import type { Followed } from './ui.ts';

/** A rollout continues after Ctrl+C, so its change counts, too. */
const isApplied = ({ event }: Followed): boolean =>
  event.outcome === 'done' || event.brief?.isDeployed === true;

/** Gives each release's advice once, below its last applied change. It reads only local files. */
export function withCurrentAdvice(all: readonly Followed[]): Promise<Followed[]> {
  const updates = all.map(async (followed): Promise<Followed> => {
    const { change, event, place } = followed;
    if (!change) return followed;
    const old = [
      ...(change.notes.leftBehind ?? []),
      ...describeUnusedClaims(event.brief?.unusedClaims ?? [], change.target),
    ];

    const changes = all.filter((one) => one.place === place && hasTouchedRelease(one));
    const isAdvised =
      followed === changes.findLast(isApplied) && followed.since?.last.health !== 'absent';
    const current = isAdvised
      ? [
          ...(await adviseOnFiles(changes)),
          ...describeUnusedClaims(findStillUnused(changes), change.target),
        ]
      : [];
    return { ...followed, event: replaceAdvice(event, old, current) };
  });
  return Promise.all(updates);
}

/** Compares the files with the last values that ran, wherever the user has changed one. */
async function adviseOnFiles(changes: readonly Followed[]): Promise<string[]> {
  const noted = changes.flatMap(({ change }) => change?.notes.withoutFiles ?? []);
  const applied = changes.findLast((one) => isApplied(one) && one.change?.notes.withoutFiles);
  const last = applied?.change?.notes.withoutFiles;
  if (!applied?.context || !last) return [];

  const combined = {
    ...last,
    paths: noted.flatMap(({ advised }) => advised),
    before: (noted[0] ?? last).before,
    values: applied.since?.values ?? last.values,
  };
  return describeLeftBehind(
    applied.context,
    combined,
    changes.length > 1 ? 'your changes' : 'this change',
  );
}

/** Leaves out each PVC that a later change may use, or that the home screen has seen gone or in use. */
function findStillUnused(changes: readonly Followed[]): string[] {
  const unused = new Set<string>();
  for (const { change, event } of changes) {
    for (const name of claimsInUse(change?.manifest.objects ?? []).keys()) unused.delete(name);
    for (const name of event.brief?.unusedClaims ?? []) unused.add(name);
  }

  const status = changes.at(-1)?.since?.last;
  if (!status) return [...unused];
  return status.ledger
    .map(({ name }) => name)
    .filter((name) => unused.has(name) && !status.claims.some((claim) => claim.name === name));
}
