import { joinWithAnd } from '../../base/text.ts';
import { typedCommand } from '../../cli/own-command.ts';
import type { CheckInput, ManualChoice } from '../../facts/check-input.ts';
import { type ManualChange, manualChanges } from '../../facts/reads/change.ts';
import { type Command, inTurn } from '../../shell/command.ts';
import { holdsFreeText, isDataOfSecret, maskField } from '../../values/mask-field.ts';
import type { TreeNode } from '../../values/tree.ts';
import { stuckPortsSubject } from '../causes.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import type { Check, CheckResult, Finding, Remedy } from '../types.ts';

export const manualChangesCheck: Check = {
  id: 'XV-907',
  category: 'release',
  title: 'No manual change is overwritten without consent',
  why: 'helm sets every field of the chart again. A quick fix with kubectl, such as another image or more replicas, would be gone without notice.',
  fix: 'Choose --manual-changes keep or --manual-changes overwrite. helm cannot replace a Service’s port whose number was set by hand, so run the printed patch first.',
  reads:
    'the live objects and who set their fields; helm’s release record; the API server’s answer to a dry run',
  anyChart: true,
  stopsHelm: true,
  applies: ({ live }) => live !== undefined,
  run: async (input, cluster) => {
    const changes = await cluster.read(manualChanges);
    if (changes.some(({ portsPatch }) => portsPatch)) return refuseStuckPorts(changes);
    return changes.length === 0
      ? pass('Nothing that was changed by hand is overwritten.')
      : checkManualChanges(changes, input);
  },
};

/** Neither choice helps here, because helm itself would fail. */
function refuseStuckPorts(changes: readonly ManualChange[]): CheckResult {
  const ports = changes.filter(({ portsPatch }) => portsPatch);
  return fail(`A Service’s port was set ${byWhom(ports)}, and helm cannot replace it.`, {
    evidence: changes.map((change) => describeManualChange(change)),
    remedies: adviseOnPorts(ports, 'Set the ports with kubectl, then try again'),
    subjects: [stuckPortsSubject],
  });
}

/** One patch for each Service with a port that helm cannot replace. It names no cluster yet. */
export function adviseOnPorts(
  changes: readonly ManualChange[],
  step: string,
): { text: string; command: Command }[] {
  const patches = new Set(changes.flatMap(({ portsPatch }) => portsPatch ?? []));
  if (patches.size === 0) return [];
  const text = `${step}. Callers notice this at once. If the second patch fails, the port is still set, but its next change needs a patch, too, even in a rollback:`;
  return [{ text, command: inTurn(...patches) }];
}

/** Whether a finding is about ports that only a patch repairs, so that no screen offers a choice. */
export const hasStuckPorts = (finding: Finding): boolean =>
  finding.subjects?.includes(stuckPortsSubject) === true;

function checkManualChanges(
  changes: readonly ManualChange[],
  { target, manualChanges: choice, showsText }: CheckInput,
): CheckResult {
  const [one, them] = changes.length === 1 ? [true, 'it'] : [false, 'them'];
  const evidence = changes.map((change) => describeManualChange(change, showsText));
  const choose = (answer: ManualChoice) => typedCommand(target, { 'manual-changes': [answer] });
  const skips = target.typed?.().flags.get('skip-check') ?? [];

  const onSecrets = adviseOnSecrets(changes);
  const hasOnlySecrets = changes.every(isDataOfSecret);
  const whyNotKept = hasOnlySecrets
    ? 'this program never copies a Secret’s data into the values'
    : `the chart has no value for ${them}`;

  switch (choice) {
    case 'overwrite':
      return warn(
        `This overwrites what was changed ${byWhom(changes)}:\n${evidence.join('\n')}`,
        onSecrets.length > 0 ? { remedies: onSecrets } : {},
      );
    case 'keep':
      return fail(
        `${one ? 'A manual change' : `${changes.length} manual changes`} cannot be kept: ${whyNotKept}.`,
        {
          evidence,
          remedies: [
            ...onSecrets,
            {
              text: `Overwrite ${them}, and keep the others:`,
              command: typedCommand(target, {
                'skip-check': [...skips, `${manualChangesCheck.id}=cannot be kept`],
              }),
            },
          ],
        },
      );
    default:
      return fail(
        `${one ? 'A field was' : `${changes.length} fields were`} changed ${byWhom(changes)}, and this would overwrite ${them}.`,
        {
          evidence,
          remedies: [
            ...onSecrets,
            ...(hasOnlySecrets
              ? []
              : [{ text: `Keep ${them}, as values of the release:`, command: choose('keep') }]),
            ...(canUndoAny(changes)
              ? [{ ...orElse(`overwrite ${them}:`), command: choose('overwrite') }]
              : []),
          ],
        },
      );
  }
}

export const canUndoAny = (changes: readonly ManualChange[]): boolean =>
  changes.some(({ isGrownVolume }) => !isGrownVolume);

/** Such as `by hand` or `by keel`. A removed field has no manager, and counts only if no other field has one. */
export function byWhom(changes: readonly ManualChange[]): string {
  const authors = changes
    .flatMap(({ by }) => by)
    .map((manager) => (manager.startsWith('kubectl') ? 'by hand' : `by ${manager}`));
  return authors.length > 0 ? joinWithAnd([...new Set(authors)]) : 'by hand';
}

/** Someone may have rotated a password. The advice has no command, because that would hold the password. */
export function adviseOnSecrets(changes: readonly ManualChange[]): Remedy[] {
  const secrets = new Set(changes.filter(isDataOfSecret).map(({ object }) => object));
  if (secrets.size === 0) return [];
  const text = `To keep the new content of ${joinWithAnd([...secrets])}, update your values in a file, and upgrade with it. Undoing the change brings the old content back.`;
  return [{ text }];
}

/** Such as `Deployment/xerv: replicas is 5; the release has 3 (set with kubectl)`. */
export function describeManualChange(change: ManualChange, showsText = false): string {
  const { object, path, by } = change;
  const name = path.replace(/^(?:spec\.template\.)?spec\.(?:containers\[xerv\]\.)?/, '');
  const [release = 'none', live = 'not set'] = maskField(change, [change.release, change.live]);
  const show = (value: TreeNode) => (typeof value === 'string' ? value : JSON.stringify(value));
  const who = by.length > 0 ? ` (set by ${by.join(', ')})` : '';
  if (!showsText && holdsFreeText(change, [change.release, change.live], change.isExtra))
    return `${object}: ${name} ${change.live === undefined ? 'is not set' : 'differs from the release'}${who}`;
  return `${object}: ${name} is ${show(live)}${who}; the release ${change.portsPatch ? 'needs' : 'has'} ${show(release)}`;
}
