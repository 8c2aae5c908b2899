import type { Target } from '../release/target.ts';
import { describeTarget } from './event-lines.ts';
import type { Palette } from './palette.ts';

interface HeadingOptions {
  readonly target: Target;
  /** The release that runs; undefined where none does. */
  readonly live?: { readonly revision: number } | undefined;
  /** Whether the given values go on top of the live ones. */
  readonly startsFromLive?: boolean;
  /** When the facts were saved; undefined for the cluster as it is now. */
  readonly takenAt?: string | undefined;
}

/**
 * The heading of `check` and `plan`: the release, its cluster, and whether the live values count.
 *
 * ```
 * XERV plan: release xerv in namespace xerv on playground (https://127.0.0.1:6443)
 * As upgrade would: the given values on top of the live ones (revision 3).
 * ```
 */
export function formatHeading(
  what: string,
  { target, live, startsFromLive = false, takenAt }: HeadingOptions,
  { strong, careful }: Palette,
): string[] {
  const seen = takenAt === undefined ? '' : `, as seen at ${takenAt}`;
  return [
    strong(`XERV ${what}: ${describeTarget(target)}${seen}`),
    ...(live ? [startsFromLive ? onTop(live.revision) : careful(alone)] : []),
    '',
  ];
}

const onTop = (revision: number) =>
  `As upgrade would: the given values on top of the live ones (revision ${revision}).`;
const alone =
  'As install would: live values not given here go back to their defaults. To keep them: --reuse-values';
