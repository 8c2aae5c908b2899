// @module-tag slow
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { foldersWith } from '../../support/folders.ts';
import { openLab } from '../../support/memory/lab.ts';
import type { Seen } from '../../support/memory/user.ts';
import { expectNoSecret } from '../../support/secrets.ts';

/** Each leads from the review back to it. */
const edits = [
  ['f'],
  ['e', 'Image', 'Which image?', 'registry.example/mine:1'],
  ['e', 'Any value', 'podLabels.team=shop'],
  ['e', 'Observability', 'm', 'How should logs be written?', 'Pretty'],
];

const password = 's3cret-word';
const address = 'redis://cache.example.com:6380/2';
/** The answers that lead to a URL with a password, by the start of their questions. */
const toOwnRedis = Object.entries({
  'How do you want to run': 'Redis backend',
  'Where should XERV keep': 'enter',
  'Where is Redis': 'Type its URL…',
});

const walks = fc.record({
  /** The row that the user takes on each question. */
  picks: fc.array(fc.nat(), { minLength: 20, maxLength: 20 }),
  edits: fc.shuffledSubarray(edits, { minLength: 2 }),
  breakAt: fc.nat(),
  hasPassword: fc.boolean(),
  hasOwnNamespace: fc.boolean(),
  hasCluster: fc.boolean(),
  returnsElsewhere: fc.boolean(),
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
  const { wizard, api, directory, env, moveTo } = await openLab();
  if (!walk.hasCluster) env.KUBECONFIG = join(directory, 'missing');
  const expectNoSavedPassword = async () => {
    for (const folder of [directory, env.HOME ?? ''])
      for (const entry of await readdir(folder, { recursive: true, withFileTypes: true }))
        if (entry.isFile())
          expectNoSecret(await readFile(join(entry.parentPath, entry.name), 'utf8'), password);
  };
  api.remove('Node', 'node-4');
  const answered = new Set<string | undefined>([
    'Resume your last session?',
    `Does ${address} need a password?`,
  ]);
  const remaining = walk.edits.filter(([key]) => walk.hasCluster || key !== 'f');
  let pending: string[] = [];
  let accepted = 0;
  let hasBroken = false;
  let screens = 0;
  const user = (screen: Seen): string | undefined => {
    screens += 1;
    expect(screens, `The walk is stuck at "${screen.title}"`).toBeLessThan(80);
    if (screen.title === 'Cannot use the cluster') return 'Continue without a cluster';
    if (screen.title === `What is the password of ${address}?`) return password;
    if (pending.length > 0) return pending.shift();
    if (accepted === breakAfter && !hasBroken) {
      hasBroken = true;
      pending = breakWith === 'esc' && answered.size > 3 ? ['esc'] : [];
      return breakWith === 'esc' ? 'esc' : undefined;
    }
    if (answered.has(screen.title)) return 'enter';
    accepted += 1;
    if (screen.verb) {
      pending = [...(remaining.shift() ?? (walk.hasCluster ? ['w', 'y'] : ['y']))];
      return pending.shift();
    }
    answered.add(screen.title);
    const [, row] = toOwnRedis.find(([start]) => screen.title?.startsWith(start)) ?? [];
    if (walk.hasPassword && row === 'Type its URL…') {
      pending = [address.replace('://', `://:${password}@`)];
      answered.add('What is the Redis URL?');
    }
    if (walk.hasPassword && row) return row;
    return pickRow(screen, walk.picks[accepted] ?? 0);
  };
  const line = `--context lab ${walk.hasOwnNamespace ? '-n team' : ''}`;
  await wizard(user, line);
  await expectNoSavedPassword();
  // Stryker runs the tests in threads, which cannot change their working directory.
  const moves = walk.returnsElsewhere && isMainThread;
  if (moves) moveTo((await foldersWith()).workingDirectory);
  if (breakWith === 'quit') await wizard(user, moves ? line : '--context lab');
  await expectNoSavedPassword();
  const text = await readFile(join(directory, 'xerv-values.yaml'), 'utf8');
  // The name of a new Secret has a random end.
  return { accepted, values: parse(text.replace(/xerv-redis-[\da-f]{8}/g, 'xerv-redis')) };
}

test.each(await fc.sample(fc.noBias(walks), { numRuns: 8 }))(
  'walk %# ends with the same values after quitting, and after Esc',
  async (walk) => {
    const { accepted, values } = await walkThrough(walk);
    // Counting from the end favours the review.
    const breakAfter = Math.max(1, accepted - 1 - (walk.breakAt % 8));
    for (const breakWith of ['quit', 'esc'] as const)
      expect((await walkThrough(walk, breakWith, breakAfter)).values, breakWith).toEqual(values);
  },
);
