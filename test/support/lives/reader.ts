import { setTimeout as sleep } from 'node:timers/promises';
import type { WizardRun } from '../wizard.ts';
import type { Journal, Size } from './journal.ts';
import { judgeScreen } from './rules/judge.ts';
import { flickers } from './rules/layout.ts';
import { isRefused, offersConsent, readScreen, type Screen, scrollsOn } from './screen.ts';

/** A user at the terminal, who judges every screen that waits for a key. */
export interface Reader {
  /**
   * Waits for a question, and judges it.
   * @returns the screen on a tall terminal, or undefined once the wizard has ended
   */
  readonly read: () => Promise<Screen | undefined>;
  /** The screen as it is now. */
  readonly glance: () => Screen;
  /** Presses keys that stay on the screen, and waits for their effect. */
  readonly press: (keys: readonly string[], isDone: (screen: Screen) => boolean) => Promise<void>;
  /** Presses a key that closes the screen, and waits until it has. */
  readonly leave: (key: string) => Promise<void>;
}

const tallRows = 100;
const threeFrames = 100;
const spinner = /[⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏]/;
/** A rollout, pod by pod, on a machine that is busy with other tests. */
const longestWait = 600_000;
const longestKeyWait = 120_000;
/**
 * The wizard measures a frame after it has drawn it, and then corrects it. So a fault counts only if
 * it outlasts these pauses, in milliseconds. A good screen needs none.
 */
const pauses = [0, 500, 2000, 6000];

export function readerOf(wizard: WizardRun, { columns, rows }: Size, journal: Journal): Reader {
  const glance = () => readScreen(wizard.visible());
  const until = async (what: string, isDone: (screen: Screen) => boolean, limit: number) => {
    const end = Date.now() + limit;
    for (;;) {
      const screen = glance();
      if (wizard.hasEnded() || isDone(screen)) return screen;
      if (Date.now() > end) throw new Error(`waited in vain for ${what}:\n${screen.text}`);
      await sleep(25);
    }
  };

  /** The keys are the last thing that the wizard draws, in the last two rows. */
  const drawAt = async (height: number, pause: number) => {
    const written = wizard.raw().length;
    if (!wizard.hasEnded()) wizard.resize(columns, height);
    await sleep(pause);
    let last = { text: '', since: 0 };
    const frames: string[] = [];
    const isDrawn = (screen: Screen) => {
      if (asks(screen)) frames.push(screen.text);
      if (flickers(frames)) throw new Error(`the screen does not come to rest:\n${screen.text}`);
      if (screen.text !== last.text) last = { text: screen.text, since: Date.now() };
      const isSteady = Date.now() - last.since > threeFrames;
      const isFull = [0, 1].includes(height - screen.text.split('\n').length);
      const isMeasured = height !== tallRows || !(scrollsOn(screen) || hasScrolled(screen));
      return isSteady && isFull && isMeasured && asks(screen) && wizard.raw().length > written;
    };
    return until('a question', isDrawn, longestWait);
  };

  /** A running change waits for no key, so only its layout counts. */
  const watchRollout = (screen: Screen) => {
    if (isRollout(screen)) {
      const faults = judgeScreen(screen.text, screen.text, columns);
      journal.note(
        screen.text.replace(spinner, '⠋'),
        faults.filter((fault) => fault.startsWith('layout:')),
      );
    }
    return asks(screen);
  };

  const read: Reader['read'] = async () => {
    await until('a question', watchRollout, longestWait);
    for (let look = 0; ;) {
      const whole = await drawAt(tallRows, pauses[look] ?? 0);
      const shown = await drawAt(rows, pauses[look] ?? 0);
      if (wizard.hasEnded()) return undefined;
      if (placeOf(shown) !== placeOf(whole)) continue;

      const faults = judgeScreen(shown.text, whole.text, columns);
      const isKnown = look > 0 && faults.every(journal.knows);
      look += 1;
      if (faults.length > 0 && !isKnown && look < pauses.length) continue;
      journal.note(shown.text, faults);
      return whole;
    }
  };

  return {
    read,
    glance,
    press: async (keys, isDone) => {
      await wizard.on(/./, ...keys);
      await until(`the effect of ${keys.join(', ')}`, isDone, longestKeyWait);
    },
    leave: async (key) => {
      const [place, written] = [placeOf(glance()), wizard.raw().length];
      await wizard.on(/./, key);
      // After some work, the same screen may come back.
      const hasLeft = (screen: Screen) =>
        spinner.test(wizard.raw().slice(written))
          ? true
          : asks(screen) && placeOf(screen) !== place;
      await until(`another screen after ${key}`, hasLeft, longestKeyWait);
    },
  };
}

const isRollout = ({ keys }: Screen): boolean => keys.some(({ key }) => key === 'ctrl+c');

/** The first frame of a review does not offer to agree yet. */
const asks = (screen: Screen): boolean =>
  screen.keys.some(({ key }) => key === 'esc') &&
  !isRollout(screen) &&
  (screen.kind !== 'review' ||
    offersConsent(screen) ||
    scrollsOn(screen) ||
    isRefused(screen) ||
    hasScrolled(screen));

const hasScrolled = ({ keys }: Screen): boolean =>
  keys.some(({ key }) => key === '↑' || key === 'pgup');

/** Tells one question from the next. A field that refuses its text counts as a new question. */
function placeOf({ kind, title, body }: Screen): string {
  if (kind === 'home') return kind;
  const refusal = kind === 'field' && body.some((row) => /^ +✗ /.test(row));
  return `${kind} ${title} ${refusal}`;
}
