import type { Problem } from '../../base/errors.ts';
import { maskUrl } from '../../base/url-credentials.ts';
import type { ChartOperand, CommandName } from '../../shell/typed-command.ts';
import { changesCluster, commandTable } from '../command-table.ts';
import type { Word } from '../tokens.ts';

/** The words after a command, as helm reads them: `upgrade NAME CHART`, `rollback NAME 3`. */
export interface Operands {
  readonly release?: Word | undefined;
  readonly chart?: ChartOperand;
  /** The operand that the command's help shows. */
  readonly own: readonly Word[];
  readonly unexpected: readonly Word[];
}

/** Whether a folder on disk holds a chart. */
export type HasChart = (folder: string) => boolean;

const withChart: readonly CommandName[] = ['install', 'upgrade', 'plan', 'check', 'render'];
/** Not `install`, where a lone word is more likely a preset, nor `logs`, where it is a pod. */
const withName: readonly CommandName[] = [
  'upgrade',
  'plan',
  'check',
  'rollback',
  'restart',
  'uninstall',
  'hand-over',
  'update-files',
  'status',
  'history',
  'api-key',
];

/** A values file that lacks its `-f` is neither a name nor a chart. */
export const isValuesFile = (word: string): boolean => /\.ya?ml$/.test(word);

const isName = (word: Word | undefined) =>
  word !== undefined && /^[\w.-]*$/.test(word.value) && !isValuesFile(word.value);

export function readOperands(
  command: CommandName,
  words: readonly Word[],
  hasChart: HasChart,
): Operands {
  if (withChart.includes(command))
    for (const place of isName(words[0]) ? [1, 0] : [0]) {
      const chart = readChart(words[place]?.value ?? '', place === 1, hasChart);
      if (!chart) continue;
      return { release: words[place - 1], chart, own: [], unexpected: words.slice(place + 1) };
    }
  const shown = command === 'show' && readChart(words[1]?.value ?? '', true, hasChart);
  if (shown) return { chart: shown, own: words.slice(0, 1), unexpected: words.slice(2) };
  if (command === 'get') return readGetOperands(words);
  const isRevision = command === 'rollback' && /^\d+$/.test(words[0]?.value ?? '');
  const release =
    withName.includes(command) && isName(words[0]) && !isRevision ? words[0] : undefined;
  const rest = words.slice(release ? 1 : 0);
  const count = commandTable[command].operand ? 1 : 0;
  // helm's revision 0 means the same as none.
  const isDefault = release && rest[0]?.value === '0';
  return { release, own: isDefault ? [] : rest.slice(0, count), unexpected: rest.slice(count) };
}

/** Reads `get values NAME`, where the name comes last. */
function readGetOperands(words: readonly Word[]): Operands {
  const release = isName(words[1]) ? words[1] : undefined;
  return { release, own: words.slice(0, 1), unexpected: words.slice(release ? 2 : 1) };
}

/** @param followsName if not, a plain word is the release's name, even if a folder has it, too */
function readChart(
  reference: string,
  followsName: boolean,
  hasChart: HasChart,
): ChartOperand | undefined {
  const isPlain = /^\w[\w.-]*$/.test(reference) && !reference.endsWith('.tgz');
  if ((isPlain && !followsName) || isValuesFile(reference)) return undefined;
  // As in helm, a folder wins over a repository: charts/xerv can be either.
  if (reference !== '' && hasChart(reference)) return { reference, source: 'disk' };
  if (/^(?:\w[\w.-]*\/)?xerv$/.test(reference)) return { reference, source: 'bundled' };
  if (/^(?:oci|https?):\/\/|^\w[\w.-]*\/[\w-]+$/.test(reference))
    return { reference, source: 'remote' };
  const isPath = /^\.\.?$|^[^=]*(?:[/\\]|\.tgz$)/.test(reference) && !reference.includes('://');
  return isPath ? { reference, source: 'disk' } : undefined;
}

/** Adds NAME and CHART to the typed flags that they stand for. @returns what is wrong with them */
export function addAsFlags(
  command: CommandName,
  { release, chart }: Operands,
  typed: Map<string, readonly (string | boolean)[]>,
): Problem[] {
  const problems: Problem[] = [];
  const named = {
    release: release?.value,
    chart: chart?.source === 'bundled' ? undefined : chart?.reference,
  };
  for (const [name, value] of Object.entries(named)) {
    if (value === undefined) continue;
    const flagged = typed.get(name)?.at(-1) ?? value;
    typed.set(name, [value]);
    if (flagged !== value)
      problems.push({
        message: maskUrl(`The command names the ${name} twice: ${value} and --${name} ${flagged}.`),
        next: 'Leave one of them out.',
      });
  }

  // An empty variable in the place of NAME must not send the line to the default release.
  if (chart && !typed.has('release') && changesCluster(command))
    problems.push({
      message: `${command} needs the name of the release before the chart.`,
      next: `Write ${command} NAME ${maskUrl(chart.reference)}`,
    });
  // A chart on disk is judged by its Chart.yaml, once helm has read it.
  if (chart?.source === 'remote' && !/\/xerv(?:$|[:@]|-v?\d)/.test(chart.reference))
    problems.push(notXervChart(chart));
  return problems;
}

export function notXervChart({ reference }: ChartOperand): Problem {
  const shown = maskUrl(reference);
  return {
    message: `${shown} is not XERV's chart.`,
    next: `Run this command with helm. If the chart is a fork of XERV's, write xerv/xerv in its place and add --chart ${shown}`,
  };
}
