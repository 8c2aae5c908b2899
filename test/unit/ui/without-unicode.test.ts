import { expect, test } from 'vitest';
import type { Ui } from '../../../src/wizard/ui.ts';
import { noFolders } from '../../support/folders.ts';
import { openScreens } from '../../support/screens.ts';

const long = 'k8s-workflows-'.repeat(9);
const options = [{ value: 'other', label: 'Other…' }];
// With arrows instead of their names, this key would still fit into a row with wide gaps.
const actions = [{ id: 'edit', key: 'e', label: 'x'.repeat(28) }];
const topics = [
  { label: 'Image', answer: long },
  { label: 'Backend', answer: '' },
];
const panel = { pods: [], facts: [{ label: 'Outside', text: `http://${long}` }], notes: [] };

test.each<[string, (ui: Ui) => unknown, RegExp]>([
  [
    'the keys of a list',
    (ui) => ui.choose({ title: 'Size', options, actions }),
    /up\/down move.*\? help$/,
  ],
  [
    'a row that Ink cuts',
    (ui) => ui.choose({ title: 'Size', options, trail: { topics, current: 1, isFollowUp: false } }),
    /Image +k8s-\S+~\n/,
  ],
  [
    'a cut address',
    (ui) => ui.choose({ title: 'Home', options, panel }),
    /\.\.\. ctrl\+l prints it\n/,
  ],
  ['a quote that scrolls', (ui) => ui.read('Log', '│ error\n'.repeat(40)), /\| error.*down more/s],
])('without Unicode, a screen draws %s in ASCII', async (_, open, expected) => {
  const { ui, untilDrawn, settled } = openScreens(noFolders, { unicode: false });
  open(ui);
  await untilDrawn('help');
  const screen = await settled();
  expect(screen).toMatch(expected);
  expect(screen).not.toMatch(/\P{ASCII}/u);
});
