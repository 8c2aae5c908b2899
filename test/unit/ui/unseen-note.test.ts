import { expect, test } from 'vitest';
import type { ChoiceScreen } from '../../../src/wizard/ui.ts';
import { openLab } from '../../support/memory/lab.ts';
import { openScreens } from '../../support/screens.ts';

const note = 'does not run pipelines yet';

test.each([
  { columns: 80, rows: 24, isSeen: true },
  { columns: 140, rows: 12, isSeen: false },
])(
  'at $columns×$rows, either the first screen or the review names XERV’s limits',
  async ({ isSeen, ...size }) => {
    const { wizard } = await openLab();
    const { live: _, ...first } = (await wizard([], '--context lab')).last as ChoiceScreen;
    const { ui, untilDrawn, settled } = openScreens(undefined, size);
    let isVisible = true;
    const onFooterVisible = (visible: boolean) => {
      isVisible = visible;
    };
    void ui.choose({ ...first, onFooterVisible });
    await untilDrawn('esc ');
    expect((await settled()).includes(note)).toBe(isSeen);

    const { last } = await wizard((screen) => {
      screen.onFooterVisible?.(isVisible);
      return screen.verb ? undefined : 'tab';
    }, '--context lab --fresh');
    expect(last?.title).toMatch(/^Install XERV/);
    expect(last?.text.includes(note)).toBe(!isSeen);
  },
);
