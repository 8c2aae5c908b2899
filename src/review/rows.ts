import { isDeepStrictEqual } from 'node:util';
import { counted, cut } from '../base/text.ts';
import { describeName } from '../cluster/objects/identity.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import { notesIn, type Remark } from '../plan/summary/remark.ts';
import { pipelineSourceOf } from '../release/pipelines/own.ts';
import type { ObjectAction, PlannedData, PlanStep } from '../release/preview.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';

/** How many entries of a list the review's screen shows. The details show all of them. */
export const maxOnScreen = 4;

export const cutForScreen = (items: readonly string[], max?: number): readonly string[] =>
  cut(items, max, 'in the details');

export const blank: Line = { text: '' };

const verbs: readonly (readonly [ObjectAction, string])[] = [
  ['removed', 'Removes'],
  ['replaced', 'Replaces'],
  ['changed', 'Changes'],
  ['created', 'Creates'],
  ['unknown', 'May change'],
];

/** Lists the objects of a plan, in one row for each action. */
export function objectLines(
  { preview }: Plan,
  max?: number,
  leftOut: readonly ObjectAction[] = [],
): readonly Line[] {
  const shown = verbs.filter(([action]) => !leftOut.includes(action));
  return shown.flatMap(([action, label]) => {
    const objects = preview.objects
      .filter((planned) => planned.action === action)
      .map(describeName);
    const isInstall = action === 'created' && preview.action === 'install';
    const names = isInstall ? countKinds(objects) : cutForScreen(objects, max);
    return objects.length === 0 ? [] : [{ label, text: names.join(', ') }];
  });
}

/** Returns texts such as `Service (2)`. In a first install, the objects' names would only be noise. */
function countKinds(objects: readonly string[]): string[] {
  const kinds = objects.map((object) => object.split('/')[0] ?? '');
  return [...new Set(kinds)].map((kind) => {
    const count = kinds.filter((candidate) => candidate === kind).length;
    return count === 1 ? kind : `${kind} (${count})`;
  });
}

const fates: Readonly<Record<PlannedData['fate'], string>> = {
  created: 'new',
  used: 'already there, with data',
  kept: 'no longer used; the data is kept',
  untouched: 'your own, untouched',
  deleted: 'DELETED, the data is lost',
};

/** Returns one text for all volumes of the same size and fate. It names the deleted ones. */
export function describeVolumeFates(data: readonly PlannedData[]): string[] {
  const kinds = new Set(data.map(({ fate, size }) => `of ${size}: ${fates[fate]}`));
  return [...kinds].map((kind) => {
    const alike = data.filter(({ fate, size }) => kind === `of ${size}: ${fates[fate]}`);
    const deleted = alike.flatMap(({ claim, fate }) => (fate === 'deleted' ? claim : []));
    const names = deleted.length > 0 ? ` (${cut(deleted, maxOnScreen).join(', ')})` : '';
    return `${counted(alike.length, 'volume')} ${kind}${names}`;
  });
}

/** Returns the notes as rows, grouped by label. */
export function noteLines(remarks: readonly Remark[]): readonly Line[] {
  const notes = notesIn(remarks);
  return [...new Set(notes.map(({ label }) => label))].flatMap((label) =>
    labelled(
      label,
      notes.filter((note) => note.label === label).map(({ text }) => text),
    ),
  );
}

export function keepsPipeline({ change: { running, manifest } }: Plan): boolean {
  return isDeepStrictEqual(pipelineSourceOf(running), pipelineSourceOf(manifest.objects));
}

export function onFailureLines({ onFailure }: Plan): readonly Line[] {
  return labelled('On failure', onFailure ? [onFailure.text] : []);
}

/** Names the hooks of each run of helm, for a review that lists no steps. */
export function hookLines(
  { skipsHooks }: CommandTarget,
  steps: readonly Pick<PlanStep, 'hooks'>[],
): readonly Line[] {
  if (skipsHooks) return labelled('Hooks', ['none runs (--no-hooks)']);
  const runs = steps.flatMap(({ hooks }) => hooks?.join(', ') ?? []);
  return labelled(
    'Hooks',
    runs.map((names, index) => (index > 0 ? `then again: ${names}` : names)),
  );
}

export function stepLines(steps: readonly PlanStep[]): readonly Line[] {
  return labelled(
    'Steps',
    steps.map(({ step, meanwhile, hooks = [], stops = [] }, index) =>
      [
        `${index + 1}. ${step}`,
        ...hooks.map((hook) => `   runs hook ${hook}`),
        ...(meanwhile ? [`   ${meanwhile}`] : []),
        ...(stops.length > 0 ? [`   may stop ${cut(stops, maxOnScreen).join(', ')}`] : []),
      ].join('\n'),
    ),
  );
}
