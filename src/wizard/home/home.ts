import type { Line } from '../../plain/line.ts';
import { isInstalled } from '../../release/record/release-state.ts';
import { withoutChoices } from '../choose-release.ts';
import { checkAgain } from '../connect.ts';
import { recover } from '../recover.ts';
import { reviewPlan } from '../review-plan.ts';
import { isAnyChosen } from '../sessions/resume.ts';
import { type Ending, left, type WizardState, withChoices } from '../state.ts';
import type { ChoiceScreen, Followed, KeyAction } from '../ui.ts';
import { type Entry, entries, menuOptions, wayOut } from './entries.ts';
import { showStatus } from './inspect.ts';
import {
  type ConnectedState,
  type ReleaseOverview,
  readOverview,
  watchOverview,
} from './overview.ts';
import { describeRelease, hasMovedOn, healthSigns, noticesOf, panelOf } from './panel.ts';

const details: KeyAction = { id: 'details', key: 'd', label: 'details' };
const refresh: KeyAction = { id: 'refresh', key: 'r', label: 'refresh' };
const discard: KeyAction = { id: 'discard', key: 'x', label: 'discard' };

/**
 * The home of a running release. It comes back after each change, and quitting tells how they ended.
 * @returns the ending, or another release to guide
 */
export async function manage(start: WizardState): Promise<Ending | WizardState> {
  const { ui, context, ended } = start;
  let { cluster } = start;
  /** What the invocation asks for. Every entry starts from it. */
  let base = withChoices(start, { intent: 'change' });
  /** With the settings that the user has changed since. */
  let draft = base;
  let selected: string | undefined;
  let hasFailed = false;
  let news: readonly Line[] = [];
  /** Says that the last entry found nothing to change. */
  let answer: readonly Line[] | undefined;
  let finished: Ending | undefined;
  /** What the home showed last, unless a change has run since. */
  let earlier: ReleaseOverview | undefined;
  while (cluster) {
    const state: ConnectedState = { ...draft, cluster };
    const look = () => ui.busy('Looking at the release', () => readOverview(state, context.signal));
    const first = earlier ?? (await look());
    if (finished && !isInstalled(first.history)) return finished;
    // The options of the next change depend on what this one made, such as volumes.
    if (finished) await checkAgain(state);
    finished = undefined;
    if (hasFailed) selected = wayOut(first) ?? selected;
    hasFailed = false;
    const notes = answer ?? news;
    const { reply, shown } = await showHome(state, first, first === earlier, selected, notes);
    if (reply.kind === 'back') break;
    // The user may have been faster than the refresh, and no entry should start from an old state.
    const overview = shown === earlier ? await look() : shown;
    if (hasMovedOn(first.status, overview.status)) {
      news = [];
      answer = undefined;
    }
    // Numbered lines cannot refresh themselves.
    earlier = context.terminal.draws ? overview : undefined;
    selected = reply.value;
    cluster = { ...cluster, history: overview.history, unrecorded: overview.unrecorded };
    if (reply.kind === 'action') {
      const status = { ...overview.status, notices: noticesOf(overview) };
      if (reply.id === details.id) await showStatus(state, status, answer ?? news);
      if (reply.id === discard.id) draft = base = withoutChanges(base);
      continue;
    }
    const entry = entries.find(({ label }) => label === selected);
    if (!entry) continue;
    answer = undefined;
    const changes = ended.length;
    const result = await runEntry(
      entry,
      { ...(entry.keepsDraft ? draft : base), cluster },
      overview,
    );
    const last = ended.length > changes ? ended.at(-1)?.event : undefined;
    if (last) {
      earlier = undefined;
      hasFailed = last.outcome !== 'done';
      news = last.outcome === 'done' ? newsOf(last) : [];
    }
    if (!result) continue;
    if ('exitCode' in result && result.upToDate) {
      // The plan repeats some notices of the home, or continues their last sentence.
      const known = noticesOf(overview).map((notice) => notice.replace(/\.$/, ''));
      answer = result.upToDate.filter(({ text }) => !known.some((one) => text.startsWith(one)));
      if (entry.keepsDraft) draft = base = withoutChanges(base);
    } else if ('exitCode' in result) {
      if (!last || last.outcome === 'cancelled' || context.signal.aborted) return result;
      finished = result;
      if (last.outcome === 'done') draft = base = withoutChanges(base);
    } else if (result.cluster?.session !== cluster.session) return result;
    else if (entry.keepsDraft) {
      // That choice belongs to one review.
      const { manualChanges: _, ...kept } = result;
      draft = kept;
    }
  }
  return left;
}

function newsOf({ message, problems }: Followed['event']): readonly Line[] {
  return [
    { text: message, sign: 'done', tone: 'strong' },
    ...problems.map((problem): Line => ({ text: problem.message, sign: 'warning' })),
  ];
}

/**
 * @param isOld whether `first` is from an earlier visit, and must be read again at once
 * @returns the reply, and the overview that was on the screen then
 */
async function showHome(
  state: ConnectedState,
  first: ReleaseOverview,
  isOld: boolean,
  selected: string | undefined,
  news: readonly Line[],
) {
  const { ui, context, choices, secrets } = state;
  const hasDraft = isAnyChosen(choices) || choices.resetValues || Object.keys(secrets).length > 0;
  let overview = first;
  const currentNews = () => (hasMovedOn(first.status, overview.status) ? [] : news);
  const screenOf = (notes = currentNews()): ChoiceScreen => ({
    title: describeRelease(overview.status),
    sign: healthSigns[overview.status.health],
    panel: panelOf(overview, notes),
    options: menuOptions({ ...overview, hasDraft }),
    actions: [
      details,
      // A screen refreshes itself.
      ...(context.terminal.draws ? [] : [refresh]),
      ...(hasDraft && !overview.unrecorded ? [discard] : []),
    ],
    backLabel: 'quit',
    // Changes that the user brings along may be the repair.
    selected: selected ?? (hasDraft ? undefined : wayOut(first)),
  });
  const live: ChoiceScreen['live'] = async (show, closed) => {
    const signal = AbortSignal.any([closed, context.signal]);
    const report = (next: ReleaseOverview) => {
      if (signal.aborted) return;
      overview = next;
      show(screenOf());
    };
    try {
      if (isOld) report(await readOverview(state, signal));
      await watchOverview(state, report, signal);
    } catch (error) {
      show(screenOf([{ text: `This screen no longer updates: ${error}`, sign: 'failed' }]));
    }
  };
  const reply = await ui.choose({ ...screenOf(), live });
  return { reply, shown: overview };
}

async function runEntry(
  entry: Entry,
  state: ConnectedState,
  overview: ReleaseOverview,
): Promise<Ending | WizardState | undefined> {
  const done = await entry.run(state, overview);
  if (!done || !('event' in done)) return done;
  const next = await recover(state, done);
  if ('exitCode' in next) return next;
  if (next.choices !== state.choices) return reviewPlan(next);
  // "Try again".
  return runEntry(entry, { ...next, cluster: next.cluster ?? state.cluster }, overview);
}

/** The release as it runs. Skipped checks stay skipped. */
function withoutChanges(state: WizardState): WizardState {
  return withChoices(withoutChoices(state), { intent: 'change', skips: state.choices.skips });
}
