import type { Preset } from '../values/presets.ts';
import type { Palette } from './palette.ts';

/** A check as `explain` shows it. */
export interface CheckReference {
  readonly id: string;
  readonly category: string;
  readonly title: string;
  readonly why: string;
  readonly fix: string;
  readonly reads: string;
  /** The consent that it needs; undefined if `--yes` is enough. */
  readonly consent?: string;
}

/** `explain` and `explain ID` as text. */
export function formatChecks(checks: readonly CheckReference[], { strong }: Palette): string {
  return checks.map(({ id, title }) => `${strong(id)}  ${title}\n`).join('');
}

export function formatCheck(
  { id, title, why, fix, reads, consent }: CheckReference,
  { strong }: Palette,
): string {
  const paragraphs = [strong(`${id}  ${title}`), why, `Fix: ${fix}`, `Reads: ${reads}`, consent];
  return `${paragraphs.filter((paragraph) => paragraph !== undefined).join('\n\n')}\n`;
}

const nameWidth = 18;

/** `presets` as text. */
export function formatPresets(presets: readonly Preset[], { strong }: Palette): string {
  return presets
    .map(({ name, title, summary }) => `${strong(name.padEnd(nameWidth))}${title}. ${summary}\n`)
    .join('');
}
