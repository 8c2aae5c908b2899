import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { openLab } from '../../support/memory/lab.ts';
import type { Seen } from '../../support/memory/user.ts';

/** Each leads from the review back to it. */
const edits = [
  ['f'],
  ['e', 'Image', 'Which image?', 'registry.example/mine:1'],
  ['e', 'Any value', 'podLabels.team=shop'],
  ['e', 'Observability', 'How should logs be written?', 'Pretty'],
];

const walks = fc.record({
  /** The row that the user takes on each question. */
  picks: fc.array(fc.nat(), { minLength: 20, maxLength: 20 }),
  edits: fc.shuffledSubarray(edits, { minLength: 2 }),
  breakAt: fc.nat(),
});

type Walk = typeof walks extends fc.Arbitrary<infer Value> ? Value : never;

function pickRow({ options = [], ticked }: Seen, pick: number): string {
  // The lab lacks the add-ons. The row with too many replicas stays, so that the review has a fix.
  const rows = options.filter(
    ({ label, blocked, isField }) =>
      !isField &&
      (!blocked || label === '5') &&
      !/More presets|Values file|Known addresses/.test(label),
  );
  return (!ticked && rows[pick % rows.length]?.label) || 'enter';
}

/**
 * Walks to the review, edits there, and saves the values. A question that comes a second time only
 * gets Enter, so a lost answer changes the values.
 * @param breakAfter the number of accepted answers, edits and fixes before the user quits or goes back
 */
async function walkThrough(walk: Walk, breakWith?: 'quit' | 'esc', breakAfter = -1) {
  const { wizard, api, directory } = await openLab();
  api.remove('Node', 'node-4');
  const answered = new Set<string | undefined>(['Resume your last session?']);
  const remaining = [...walk.edits];
  let pending: string[] = [];
  let accepted = 0;
  let hasBroken = false;
  const user = (screen: Seen): string | undefined => {
    if (pending.length > 0) return pending.shift();
    if (accepted === breakAfter && !hasBroken) {
      hasBroken = true;
      pending = breakWith === 'esc' && answered.size > 2 ? ['esc'] : [];
      return breakWith === 'esc' ? 'esc' : undefined;
    }
    if (answered.has(screen.title)) return 'enter';
    accepted += 1;
    if (screen.verb) {
      pending = [...(remaining.shift() ?? ['w', 'y'])];
      return pending.shift();
    }
    answered.add(screen.title);
    return pickRow(screen, walk.picks[accepted] ?? 0);
  };
  await wizard(user, '--context lab');
  if (breakWith === 'quit') await wizard(user, '--context lab');
  return { accepted, values: parse(await readFile(join(directory, 'xerv-values.yaml'), 'utf8')) };
}

test.each(fc.sample(fc.noBias(walks), 8))(
  'walk %# ends with the same values after quitting, and after Esc',
  async (walk) => {
    const { accepted, values } = await walkThrough(walk);
    // Counting from the end favours the review.
    const breakAfter = Math.max(1, accepted - 1 - (walk.breakAt % 8));
    for (const breakWith of ['quit', 'esc'] as const)
      expect((await walkThrough(walk, breakWith, breakAfter)).values, breakWith).toEqual(values);
  },
);
