// @module-tag slow
import { setTimeout } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { eksContext } from '../../support/cloud-names.ts';
import { openScreens } from '../../support/screens.ts';

/** The question, the typed text and the complaint about a wrong one are all wider than the screen. */
const word = eksContext('payments-platform-production-green', 'ap-southeast-2');
const lines = [
  ...Array.from({ length: 14 }, (_, row) => ({ text: `Row ${row}` })),
  { text: 'The last risk.', sign: 'warning' } as const,
];
const heights = Array.from({ length: 11 }, (_, index) => 20 + index);

test.each(heights)(
  'at %i rows, a long name confirms while the risks are in sight',
  async (rows) => {
    const { ui, stdin, stdout, rowsDrawn } = openScreens(undefined, { rows });
    const typed = { word, reasons: ['This looks like production.'] };
    const reply = ui.review({
      title: 'Upgrade?',
      verb: 'upgrade',
      lines,
      typed,
    });
    const until = (row: RegExp) => vi.waitFor(() => expect(rowsDrawn(row)).not.toEqual([]), 20_000);
    const drawn = vi.fn();
    stdout.on('data', drawn);

    await until(/Scroll to the end|❯/);
    await vi.waitFor(async () => {
      drawn.mockClear();
      await setTimeout(200);
      expect(drawn.mock.calls.length, 'frames without a key').toBe(0);
    }, 5000);
    if (rowsDrawn(/The last risk/).length === 0) {
      expect(rowsDrawn(/❯|Type/)).toEqual([]);
      stdin.write('\u001b[F');
    }

    await until(/❯/);
    stdin.write(word.slice(0, -1));
    await until(/gree\s*$/);
    stdin.write('\r');
    await until(/That is not/);
    expect(rowsDrawn(/The last risk|❯/)).toHaveLength(2);

    stdin.write(word.slice(-1));
    await until(/❯.*green/);
    stdin.write('\r');
    expect(await reply).toEqual({ kind: 'chosen', value: 'y' });
  },
);
