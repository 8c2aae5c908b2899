import type { Terminal } from '../../cli/terminal.ts';
import { formatFindings } from '../../plain/finding-lines.ts';
import { createPalette } from '../../plain/palette.ts';
import { formatPreview } from '../../plain/preview-lines.ts';
import type { Plan } from '../../plan/plan.ts';
import { notesIn, remarkText } from '../../plan/summary/remark.ts';
import { warningsOf } from '../../review/warnings.ts';
import { formatChanges } from '../../values/diff.ts';
import { maskManifest } from '../../values/masked-manifest.ts';
import { detailsKey, type Reply, type ReviewScreen, type Ui } from '../ui.ts';

/** Shows a review whose key `d` opens the details. */
export async function reviewWithDetails(
  ui: Ui,
  screen: ReviewScreen,
  describe: () => string,
): Promise<Reply> {
  const actions = [...(screen.actions ?? []), detailsKey];
  for (;;) {
    const reply = await ui.review({ ...screen, actions });
    if (reply.kind !== 'action' || reply.id !== detailsKey.id) return reply;
    await ui.read('Details', describe());
  }
}

/**
 * Returns everything that the review cuts or leaves out: the values and objects, then the warnings
 * and the command. Only a first install gets the manifests, because its plan lists no fields.
 * @param command the command that does the same without the wizard
 */
export function describeDetails(
  plan: Plan,
  command: string,
  { unicode }: Pick<Terminal, 'unicode'>,
): string {
  const { findings, preview, review } = plan;
  const { live, manifest } = plan.change;
  const { remarks, valueChanges = [], otherValues = [] } = review;
  const values = live ? formatChanges(valueChanges) : otherValues;
  // Details are wrapped as plain text, which colours would break.
  const palette = createPalette({ colors: false, unicode });
  return [
    ...(values.length > 0 ? ['Values:', ...values, ''] : []),
    ...formatPreview(preview, [], palette),
    '',
    ...notesIn(remarks).map(remarkText),
    ...warningsOf(plan).map(({ text }) => `${palette.signs.warning} ${text}`),
    ...formatFindings(findings, palette, false),
    '',
    'The same without the wizard:',
    command,
    ...(live ? [] : ['', 'Manifests:', maskManifest(manifest.text)]),
  ].join('\n');
}
