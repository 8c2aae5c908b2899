import type { HistoryEntry } from '../release/record/history-entry.ts';
import type { Palette } from './palette.ts';
import { formatTable } from './table.ts';

/**
 * Returns the state for people. The first of an upgrade's two revisions is never marked as working,
 * although its pods were watched, so "unknown" would mislead.
 */
export function shownState({ state, halfway }: Pick<HistoryEntry, 'state' | 'halfway'>) {
  return halfway && state === 'unknown' ? 'step 1 of 2' : state;
}

export function formatHistory(entries: readonly HistoryEntry[], palette: Palette): string {
  const rows = entries.map(({ revision, updated, state, halfway, status, change, description }) => [
    String(revision),
    updated ? formatDate(updated) : '-',
    /^(?:pending|uninstall)/.test(status) ? status : shownState({ state, halfway }),
    joinLines(change ?? 'its record could not be read'),
    joinLines(description ?? ''),
  ]);
  const hasUnknown = rows.some(([, , state]) => state === 'unknown');
  const legend = hasUnknown ? '\nunknown: nobody saw its pods become ready.\n' : '';
  const descriptionHeading = entries.some(({ description }) => description) ? 'DESCRIPTION' : '';
  const heading = ['REVISION', 'DATE', 'STATE', 'CHANGE', descriptionHeading];
  return formatTable(heading, rows, palette) + legend;
}

export const joinLines = (text: string): string => text.replaceAll(/\s*\n\s*/g, ' ');

/** Returns `23 Dec, 14:07`. A date of another year has the year instead of the time. */
export function formatDate(text: string): string {
  const date = new Date(text);
  const isThisYear = date.getFullYear() === new Date().getFullYear();
  return date.toLocaleString('en-GB', {
    day: '2-digit',
    month: 'short',
    ...(isThisYear ? { hour: '2-digit', minute: '2-digit' } : { year: 'numeric' }),
  });
}
