import type { Terminal } from '../cli/terminal.ts';
import { formatFindings } from '../plain/finding-lines.ts';
import { createPalette } from '../plain/palette.ts';
import { formatPreview } from '../plain/preview-lines.ts';
import type { Plan } from '../plan/plan.ts';
import { formatChanges } from '../values/diff.ts';
import { maskManifest } from '../values/masked-manifest.ts';
import type { Reply, ReviewScreen, Ui } from './ui.ts';

/** Shows a review whose key `d` opens the details. */
export async function reviewWithDetails(
  ui: Ui,
  screen: ReviewScreen,
  describe: () => string,
): Promise<Reply> {
  const details = { id: 'details', key: 'd', label: 'details' };
  const actions = [...(screen.actions ?? []), details];
  for (;;) {
    const reply = await ui.review({ ...screen, actions });
    if (reply.kind !== 'action' || reply.id !== details.id) return reply;
    await ui.read('Details', describe());
  }
}

/**
 * Returns everything that the review cuts or leaves out: the checks, values and objects, then the
 * command and the manifests.
 * @param command the command that does the same without the wizard
 */
export function describeDetails(
  { findings, notices, changes = [], preview, live, manifest }: Plan,
  command: string,
  { unicode }: Pick<Terminal, 'unicode'>,
): string {
  // Details are wrapped as plain text, which colours would break.
  const palette = createPalette({ colors: false, unicode });
  return [
    ...formatFindings(findings, palette, false),
    ...notices.map((text) => `${palette.signs.warning} ${text}`),
    ...(live && changes.length > 0 ? ['', 'Values:', ...formatChanges(changes)] : []),
    '',
    ...formatPreview(preview, [], palette),
    '',
    'The same without the wizard:',
    command,
    '',
    'Manifests:',
    maskManifest(manifest.text),
  ].join('\n');
}
