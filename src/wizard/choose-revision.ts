import { inParallel } from '../cluster/in-parallel.ts';
import type { StoredRelease } from '../cluster/types.ts';
import { otherValues } from '../deploy/other-values.ts';
import { changedChoices } from '../questions/describe.ts';
import { ranBefore, readRevisions, stateOf } from '../release/working-revisions.ts';
import { typedValues } from '../values/chart-values.ts';
import { coalesce } from '../values/merge.ts';
import type { Tree } from '../values/tree.ts';
import type { WizardState } from './state.ts';

/** How many of helm's records to read at a time. */
const parallelReads = 5;

const unknown = '? unknown';
const stateTexts = { ran: '✓ ran', failed: '✗ failed', unknown };

/** Asks for the revision to roll back to. @returns undefined if the user goes back */
export async function chooseRevision(state: WizardState): Promise<number | undefined> {
  const { ui, cluster, context } = state;
  const { history, session } = cluster ?? {};
  const earlier = history?.revisions.slice(1) ?? [];
  if (!history || !session || earlier.length === 0) {
    await ui.choose({
      title: 'Roll back to which revision?',
      lines: [{ text: 'helm keeps no earlier revision.', sign: 'failed' }],
      options: [{ value: '', label: 'Back' }],
    });
    return undefined;
  }
  const { namespace, name } = history.newest;
  const [revisions, records] = await ui.busy('Reading the earlier revisions', () =>
    Promise.all([
      readRevisions(session, history, context.signal),
      inParallel(earlier, parallelReads, async ({ revision }) => {
        const read = await session.releases.revision({ namespace, name, revision }, context.signal);
        return read.ok ? read.value : undefined;
      }),
    ]),
  );
  const ran = ranBefore(revisions);
  const states = earlier.map(({ revision }) => stateTexts[stateOf(revisions, revision)]);
  const reply = await ui.choose({
    title: 'Roll back to which revision?',
    lines: states.includes(unknown) ? [{ text: '?: nobody saw its pods become ready.' }] : [],
    options: earlier.map(({ revision }, index) => {
      const record = records[index];
      const facts = [
        record && formatDate(record.updated),
        states[index]?.padEnd(unknown.length),
        record && describeRevision(record, records[index + 1]),
      ];
      return {
        value: String(revision),
        label: `Revision ${revision}`,
        hint: facts.filter(Boolean).join('  '),
        onOneLine: true,
      };
    }),
    selected: ran === undefined ? undefined : String(ran),
  });
  return reply.kind === 'chosen' ? Number(reply.value) : undefined;
}

/** `23 Dec, 14:07`; of another year without the time. */
function formatDate(text: string): string {
  const date = new Date(text);
  const isThisYear = date.getFullYear() === new Date().getFullYear();
  return date.toLocaleString('en-GB', {
    ...{ day: '2-digit', month: 'short' },
    ...(isThisYear ? { hour: '2-digit', minute: '2-digit' } : { year: 'numeric' }),
  });
}

/** What a revision changed. */
function describeRevision(record: StoredRelease, before: StoredRelease | undefined): string {
  const { chartVersion, appVersion, revision, description } = record;
  const [, restored] = /^Rollback to (\d+)/.exec(description) ?? [];
  if (restored) return `back to revision ${restored}`;
  if (!before) return revision === 1 ? 'the first install' : `chart ${chartVersion}`;
  const chart = { reference: 'xerv', bundled: true };
  const chartDefaults = record.chartValues as Tree;
  const [effective, former] = [record, before].map(({ values }) =>
    coalesce(chartDefaults, values as Tree),
  ) as [Tree, Tree];
  const changes = [
    ...(chartVersion === before.chartVersion ? [] : [`chart ${chartVersion}`]),
    ...(appVersion === before.appVersion ? [] : [`XERV ${appVersion}`]),
    ...changedChoices(typedValues(effective), typedValues(former)),
    ...otherValues({ chart, chartDefaults, effective, live: before, layers: [] }),
  ];
  return changes.join(', ') || 'the same values';
}
