import * as z from 'zod/mini';
import type { CommandTarget } from '../../../shell/cluster-commands.ts';

const printable = z.string().check(z.regex(/^\P{Cc}{1,2048}$/u));

/** Says which `--chart` made a revision. helm records the chart, but not where it came from. */
export const chartNote = z.object({
  reference: printable,
  version: z.optional(printable),
  /** Set if the URL had a login or a query. */
  lacksLogin: z.optional(z.boolean()),
});

export type ChartNote = z.infer<typeof chartNote>;

/** Drops a URL's whole login and query, because a user name or any parameter may be a token. */
export function toChartNote({ reference, version }: Omit<ChartNote, 'lacksLogin'>): ChartNote {
  const bare = reference.replace(/^([\w+.-]+:\/\/)(?:[^/?#]*@)?([^?#]*).*/s, '$1$2');
  return { reference: bare, version, ...(bare !== reference && { lacksLogin: true }) };
}

/** Makes the commands that are printed for a target name the noted chart. */
export function withNotedChart<T extends CommandTarget>(target: T, note: ChartNote | undefined): T {
  if (!note) return target;
  const { reference, version } = note;
  const flags = { ...target.flags, chart: [reference], 'chart-version': version ? [version] : [] };
  return { ...target, flags };
}

/** Opens the advice to name the noted chart. A verb must follow. */
export const toKeepChart = ({ lacksLogin }: ChartNote): string =>
  `To keep your chart, ${lacksLogin ? 'add your credentials to its URL, and ' : ''}`;
