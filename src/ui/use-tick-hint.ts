// On every other list, Enter chooses the row. So a user may press it to tick a box, and lose that choice.

import type { Key } from 'ink';
import type { Option } from '../wizard/ui.ts';
import type { KeyEffect } from './choice-keys.ts';
import { useLiveState } from './use-live-state.ts';

interface Boxes {
  readonly options: readonly Option[];
  readonly cursor: number;
  /** Undefined in a list without boxes. */
  readonly ticked: readonly string[] | undefined;
}

/** What the user has done on the list. Once the user has `ticked` or was `held`, Enter always continues. */
type Stage = 'opened' | 'moved' | 'held' | 'ticked';

function isOnEmptyBox({ options, cursor, ticked }: Boxes): boolean {
  const option = options[cursor];
  return option !== undefined && ticked !== undefined && !ticked.includes(option.value);
}

/** Says that Enter leaves a box empty: as the list opens, and in place of the first Enter after a move. */
export function useTickHint() {
  const [stage, newestStage, setStage] = useLiveState<Stage>('opened');
  return {
    holdsBack: (boxes: Boxes, effect: KeyEffect | undefined, key: Key): boolean => {
      const moves = effect?.kind === 'move' || effect?.kind === 'jump';
      const isHeld = key.return && newestStage() === 'moved' && isOnEmptyBox(boxes);
      if (isHeld) setStage('held');
      else if (effect?.kind === 'tick') setStage('ticked');
      else if (moves && newestStage() === 'opened') setStage('moved');
      return isHeld;
    },
    textFor: (boxes: Boxes): string | undefined =>
      (stage === 'opened' || stage === 'held') && isOnEmptyBox(boxes)
        ? 'Enter does not tick this box. Space does.'
        : undefined,
  };
}
