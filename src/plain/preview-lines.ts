import { counted, cut as cutList, firstShown } from '../base/text.ts';
import {
  describeName,
  describeStaying,
  type FieldChange,
  type PlannedObject,
  type Preview,
  tally,
} from '../release/preview.ts';
import { indented } from './indented.ts';
import type { Palette } from './palette.ts';

const signs: Readonly<Record<PlannedObject['action'], string>> = {
  created: '+',
  removed: '-',
  changed: '~',
  replaced: '!',
  kept: '=',
  unchanged: ' ',
  unknown: '?',
};

/**
 * A plan as lines: counts, objects, data, what restarts, steps.
 *
 * ```
 * Plan: 1 changed
 *   ~ StatefulSet/xerv
 *       spec.replicas: 3 -> 5
 * ```
 */
export function formatPreview(
  preview: Preview,
  noEffect: readonly string[],
  palette: Palette,
): string[] {
  const { objects, data, disruption, pipeline, steps } = preview;
  const { upgradeNotes = [], wayBack } = preview;
  const { strong, bad, faint } = palette;
  const shown = objects.filter(({ action }) => action !== 'unchanged');

  return [
    strong(`Plan: ${tally(objects)}${steps.some(({ hooks }) => hooks) ? '; hooks run' : ''}`),
    ...shown.flatMap(({ action, changes, because, ...name }) => [
      `  ${signs[action]} ${describeName(name)}${action === 'changed' ? '' : ` (${action})`}`,
      ...(because ? [faint(`      ${because}`)] : []),
      ...changes
        .flatMap((change) => describeLines(change) ?? describeChange(change))
        .map((line) => `      ${line}`),
    ]),
    ...section('Stays behind', describeStaying(preview), (object) => `  ${object}`),
    ...section('Data', data, ({ claim, size, fate, message }) => {
      const line = `  ${claim}  ${size}  ${message}`;
      return fate === 'deleted' ? bad(line) : line;
    }),
    ...section('Disruption', disruption, ({ workload, message }) => `  ${workload}: ${message}`),
    ...section('Pipelines', pipeline ? [pipeline] : [], (text) => indented(text, 2).join('\n')),
    ...section('No effect', noEffect, (path) => `  ${path} changes no object`),
    ...section('Steps', steps, ({ step, why, meanwhile, hooks = [] }, index) =>
      [
        `  ${index + 1}. ${step}`,
        ...hooks.map((hook) => `     runs hook ${hook}`),
        ...[why, ...(meanwhile ? [`meanwhile: ${meanwhile}`] : [])].map((line) =>
          faint(`     ${line}`),
        ),
      ].join('\n'),
    ),
    ...section(
      'What is new for this release',
      upgradeNotes,
      ({ of, version, note }) => `  ${of === 'chart' ? 'Chart' : 'XERV'} ${version}: ${note}`,
    ),
    ...section('To undo', wayBack === undefined ? [] : [wayBack], (command) => `  ${command}`),
  ];
}

function section<T>(
  title: string,
  items: readonly T[],
  format: (item: T, index: number) => string,
): string[] {
  return items.length === 0 ? [] : ['', `${title}:`, ...items.map(format)];
}

const maxLines = 6;

/** Describes a text that only gains or loses a run of whole lines, as the list of Raft's members does. */
function describeLines({ path, before, after }: FieldChange): string[] | undefined {
  if (typeof before !== 'string' || typeof after !== 'string') return undefined;
  const [old, wanted] = [before.split('\n'), after.split('\n')];
  const grows = wanted.length > old.length;
  const [short, long] = grows ? [old, wanted] : [wanted, old];
  const start = long.findIndex((line, index) => line !== short[index]);
  const count = long.length - short.length;
  if (count === 0 || long.toSpliced(start, count).join('\n') !== short.join('\n')) return undefined;

  const lines = long.slice(start, start + count).map((line) => `${grows ? '+' : '-'} ${cut(line)}`);
  return [
    `${path}: ${grows ? 'gains' : 'loses'} ${counted(count, 'line')}`,
    ...cutList(lines, maxLines).map((line) => `  ${line}`),
  ];
}

function describeChange({ kind, path, before, after }: FieldChange): string {
  switch (kind) {
    case 'added':
      return `+ ${path}: ${cut(oneLine(after))}`;
    case 'removed':
      return `- ${path}: ${cut(oneLine(before))}`;
    case 'changed': {
      const one = oneLine(before);
      const other = oneLine(after);
      const start = firstShown(one, other, longest);
      return `${path}: ${cut(one, start)} -> ${cut(other, start)}`;
    }
  }
}

/** Longer texts are cut: nobody reads a whole dashboard in a terminal. */
const longest = 60;

function oneLine(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return text.replaceAll('\n', ' ');
}

function cut(line: string, start = 0): string {
  const shown = start > 0 ? `...${line.slice(start)}` : line;
  return shown.length > longest ? `${shown.slice(0, longest - 3)}...` : shown;
}
