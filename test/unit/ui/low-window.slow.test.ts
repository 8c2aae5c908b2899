// @module-tag slow
// The wizard runs on objects in memory. Each kind of screen that it shows is then drawn in low windows.
import { readFile, writeFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import type { ReleaseEvent } from '../../../src/release/events.ts';
import { concludeDone, type Outcome, progressNews, step } from '../../../src/release/outcome.ts';
import { describePod } from '../../../src/release/rollout/pod-state.ts';
import type { ChoiceScreen, ReviewScreen, TextScreen, Ui } from '../../../src/wizard/ui.ts';
import { eksContext, longNamespace } from '../../support/cloud-names.ts';
import { judgeScreen } from '../../support/lives/rules/judge.ts';
import { linesNeverSeen } from '../../support/lives/rules/paging.ts';
import { offersConsent, readScreen } from '../../support/lives/screen.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';
import type { Seen } from '../../support/memory/user.ts';
import { openScreens } from '../../support/screens.ts';
import { makePod } from '../../support/snapshots.ts';

type Size = Record<'columns' | 'rows', number>;

const sizes: readonly Size[] = [
  { columns: 60, rows: 10 },
  { columns: 150, rows: 12 },
  { columns: 80, rows: 16 },
];
const name = 'platform-prod-blue';
const exposed = '--ingress-host xerv.example.com';
const enter = (count: number) => Array<string>(count).fill('enter');

/** What has happened before, the wizard's flags, and the user's keys. */
const walks: Readonly<Record<string, readonly [string[], string, string[]]>> = {
  'a first install': [
    [],
    exposed,
    ['Production Raft cluster', ...enter(4), 'tab', 'Anyone', 'e', 'Access'],
  ],
  'a refused install': [[], '--preset evaluation --set replicaCount=3', ['tab']],
  'an upgrade that fails': [[raft], unpullable, ['enter', name]],
  'a failing release': [['install', `upgrade ${unpullable}`], '', ['enter']],
  'an uninstall': [[raft], '', ['Uninstall', 'Delete 3 volumes']],
  'the API key': [['install --require-api-key'], '', ['API key']],
  'a missing add-on': [['install'], '', ['Change settings', 'Mesh', 'Linkerd']],
  'a field': [[raft], '', ['Upgrade']],
};

async function screensOf([history, flags, keys]: (typeof walks)[string]): Promise<Seen[]> {
  const { wizard, env } = await openLab(...history);
  const path = env.KUBECONFIG ?? '';
  await writeFile(path, (await readFile(path, 'utf8')).replace('"prod"', `"${eksContext()}"`));
  const { screens } = await wizard(keys, `--context ${eksContext()} ${flags}`);
  expect(screens.length, screens.at(-1)?.title).toBe(keys.length + 1);
  return screens;
}

function open(size: Size) {
  const screens = openScreens(undefined, size);
  screens.ui.setPlace({ context: name, namespace: longNamespace, version: '1.34' });
  return screens;
}

/** The wizard has ended, so nothing can update a screen or advise on it. */
function show(ui: Ui, { live: _, advise: __, ...screen }: Seen): void {
  if (screen.verb) void ui.review(screen as ReviewScreen);
  else if (screen.options) void ui.choose(screen as ChoiceScreen);
  else void ui.type(screen as TextScreen);
}

async function draw(screen: Seen, size: Size) {
  const { ui, stdin, settled, untilDrawn } = open(size);
  show(ui, screen);
  await untilDrawn('esc ');
  const press = (key: string) => {
    stdin.write(key);
    return settled();
  };
  return { text: await settled(), press };
}

const withoutSpaces = (text: string): string => text.replace(/\s/g, '');

/** The start of the sentence that says what has failed. */
function failureOf({ lines = [], panel }: Seen): string {
  const { text = '' } =
    [...lines, ...(panel?.notes ?? [])].find(({ sign }) => sign === 'failed') ?? {};
  return withoutSpaces(text.split(/(?<=\.)\s/)[0]?.slice(0, 90) ?? '');
}

async function judge(screen: Seen, size: Size): Promise<void> {
  const low = await draw(screen, size);
  // Unlike a list, a review keeps its whole text in a low window.
  const lines = (!screen.verb && screen.briefLines) || screen.lines || [];
  const tall = await draw({ ...screen, lines }, { ...size, rows: 100 });
  const expectSound = (text: string) => {
    expect.soft(judgeScreen(text, tall.text, size.columns), text).toEqual([]);
    expect.soft(text.split('\n'), text).toHaveLength(size.rows);
    expect.soft(text, text).toMatch(new RegExp(`${name}.*\\n[\\s\\S]*esc `));
  };
  expectSound(low.text);
  expect.soft(withoutSpaces(low.text), low.text).toContain(failureOf(screen));
  if (screen.panel)
    expect.soft(withoutSpaces(low.text)).toContain(withoutSpaces(screen.title ?? ''));

  if (!screen.verb) expect.soft(low.text, low.text).toContain('❯');
  if (screen.options) {
    const last = await low.press('\u001b[F');
    expect.soft(last, last).toContain(`${screen.options.at(-1)?.label}`);
    expect.soft(withoutSpaces(last), last).toContain(failureOf(screen));
    const paged = await low.press('\u001b[6~');
    expect.soft(paged, paged).toContain('❯');
  }

  if (!screen.verb || screen.refusal) return;
  const pages = [low.text];
  while (!offersConsent(readScreen(pages.at(-1) ?? '')) && pages.length < 50)
    pages.push(await low.press('\r'));
  expectSound(pages.at(-1) ?? '');
  expect.soft(linesNeverSeen(pages, tall.text), pages.join('\n')).toEqual([]);
}

test.each(Object.entries(walks))('the screens of %s fit low windows', async (_, walk) => {
  for (const screen of await screensOf(walk))
    await Promise.all(sizes.map((size) => judge(screen, size)));
});

describe.each(sizes)('at $columns×$rows', (size) => {
  test.each([3, 40])(
    'a rollout of 9 pods shows its count and a reason of %i words',
    async (words) => {
      const { ui, untilDrawn, rowsDrawn } = open(size);
      const pods = Array.from({ length: 9 }, (_, n) =>
        describePod(makePod(`xerv-${n}`, { ready: n < 7 }), true, 0),
      );
      const trouble = {
        cause: 'no-sandbox',
        object: 'Pod xerv-8',
        message: `xerv-8 cannot start${' and cannot go on'.repeat(words)}`,
        evidence: ['rpc error: '.repeat(40)],
        next: 'Add nodes to the cluster, or give its subnet more addresses. '.repeat(3),
      } as const;

      async function* change(): AsyncGenerator<ReleaseEvent, Outcome> {
        for (let n = 0; n < 6; n += 1) yield step(`step ${n}`, 'done');
        yield step('watch the pods', 'started');
        yield { type: 'rollout', ready: 7, wanted: 9, pods, claims: [], elapsedSeconds: 30 };
        const wait = { text: '', milliseconds: 299_000, giveUp: () => {} };
        yield progressNews({ count: { updated: 2, ready: 7, wanted: 9 }, trouble, wait });
        await untilDrawn('xerv-8 cannot start');
        const screen = rowsDrawn(/./).join('\n');
        expect(screen).toMatch(
          /2 of 9 updated, 7 ready[\s\S]*Giving\s+up\s+in[\s\S]*esc stop waiting/,
        );
        expect(screen).not.toMatch(/more lines?/);
        return yield* concludeDone({ message: '', state: '' });
      }

      await ui.follow('Upgrading', change());
    },
  );

  test.each<[string, (ui: Ui) => unknown, string, string]>([
    ['a long text', (ui) => ui.read('Details', `${'line\n'.repeat(30)}the end`), '', 'the end'],
    ['the help', (ui) => ui.review({ title: 'Go?', verb: 'go' }), '?', 'Nothing changes in'],
  ])('%s scrolls to its end', async (_, start, key, end) => {
    const { ui, stdin, settled, untilDrawn } = open(size);
    start(ui);
    await untilDrawn('esc back');
    stdin.write(key);
    await untilDrawn('more lines');
    stdin.write('\u001b[F');
    await untilDrawn(end);
    expect(await settled()).not.toContain('more line');
  });
});
