import { expect, it, type TestContext } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { openJournal } from '../support/lives/journal.ts';
import { entries, type Life, live } from '../support/lives/life.ts';
import { openWorld } from '../support/lives/world.ts';
import { wholeNumber } from '../support/whole-number.ts';

/**
 * The seed also chooses the terminal's size. LIVES_LOG names a file for the screens.
 * The defaults are fixed: a gate must not fail by chance.
 */
const settings = {
  count: wholeNumber('LIVES', 3),
  firstSeed: wholeNumber('LIVES_SEED', 2),
  changes: wholeNumber('LIVES_CHANGES', 8),
  log: process.env.LIVES_LOG,
};

const sizes = [
  { columns: 80, rows: 16 },
  { columns: 80, rows: 24 },
  { columns: 150, rows: 12 },
  { columns: 60, rows: 10 },
  { columns: 120, rows: 30 },
] as const;
const sizeOf = (seed: number) => sizes[seed % sizes.length] ?? sizes[0];
const timeFor = (changes: number) => (changes + 2) * 300_000;

describeCluster('lives in the wizard', (shared) => {
  /** @returns what the user consented to */
  async function liveWell(
    life: Pick<Life, 'seed' | 'changes' | 'rest'>,
    { onTestFinished, expect }: TestContext,
  ): Promise<readonly string[]> {
    const size = sizeOf(life.seed);
    const journal = openJournal(life.seed, size, settings.log);
    const place = await openWorld(shared, onTestFinished);
    try {
      return await live(place, { ...life, size, journal });
    } finally {
      const faults = journal.faults();
      expect.soft(faults.length, faults.join('\n\n')).toBe(0);
    }
  }

  it('a short life makes each kind of change, and every screen reads at a glance', {
    timeout: timeFor(entries.length),
  }, async (context) => {
    const done = await liveWell({ seed: 1, changes: entries.length, rest: 0 }, context);
    expect(done).toEqual(['Install', ...entries]);
  });

  const { firstSeed, count, changes } = settings;
  // The lives take turns. Each has a cluster of its own, and two at once starve the tests beside them.
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
    const { columns, rows } = sizeOf(seed);
    it(`seed ${seed} at ${columns}x${rows}: every change works, and every screen reads at a glance`, {
      tags: 'extended',
      timeout: timeFor(changes),
    }, async (context) => {
      const done = await liveWell({ seed, changes, rest: 1000 }, context);
      expect(done.length).toBeGreaterThan(changes / 2);
    });
  }
});
