import { type HandOverPlan, handOverSteps, helmMarksOf } from '../apply/hand-over.ts';
import { idOf, nameInSentence, objectName } from '../cluster/objects/identity.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Reporter } from '../plain/reporter.ts';
import { notice } from '../release/outcome.ts';
import type { FieldChange, Preview } from '../release/preview.ts';
import { showReview } from './report.ts';
import { blank, stepLines } from './rows.ts';

const action = 'hand-over';

/** Shows the review of a hand-over, as text or as events. */
export function showHandOver(
  context: CommandContext,
  reporter: Reporter,
  plan: HandOverPlan,
): void {
  const { target } = plan;
  const preview = previewOf(plan);
  const isIdle = preview.steps.length === 0;
  const warnings = [...(isIdle ? [] : describeLimits(plan)), ...plan.warnings, ...plan.gaps];
  if (wantsJson(context)) {
    reporter.event({ type: 'target', target, action });
    reporter.event({ type: 'plan', plan: preview });
    for (const warning of warnings) reporter.event(notice(warning, 'warning'));
    return;
  }
  const lines = [
    ...(isIdle ? [] : [...changeLines(plan), ...stepLines(preview.steps), blank]),
    ...warnings.map((text): Line => ({ text, sign: 'warning' })),
  ];
  showReview(context, action, target, lines, { isCompact: isIdle });
}

function changeLines({ target, owner, objects, keepsAnnotations, record }: HandOverPlan): Line[] {
  const names = objects.map((object) => nameInSentence(object, target.namespace));
  const forFlux = record === 'used by Flux' ? 'record and annotations' : 'annotations';
  return [
    { label: 'Hands over to', text: owner.name },
    ...labelled('Changes', names.length > 0 ? [names.join(', ')] : []),
    ...labelled('Keeps', [
      'all pods, volumes and Secrets of XERV',
      ...(keepsAnnotations ? [`helm’s ${forFlux}, which the HelmRelease uses`] : []),
    ]),
  ];
}

function describeLimits({ keepsAnnotations }: HandOverPlan): string[] {
  return [
    'Fields that you removed in Git earlier stay in the cluster. To remove one, add it in Git, sync, and remove it again.',
    ...(keepsAnnotations
      ? ['helm can still change XERV under a HelmRelease. Stop old jobs that run it.']
      : []),
  ];
}

function previewOf(plan: HandOverPlan): Preview {
  const removed = (path: string): FieldChange => ({ kind: 'removed', path });
  const { namespace } = plan.target;
  const objects = plan.objects.map(({ apiVersion, kind, metadata }) => {
    const { managers, annotations } = helmMarksOf(metadata, plan.keepsAnnotations);
    const changes = [
      ...managers.map((manager) => removed(`metadata.managedFields[${manager}]`)),
      ...annotations.map((key) => removed(`metadata.annotations."${key}"`)),
    ];
    const name = objectName(idOf({ apiVersion, kind, metadata }, namespace), namespace);
    return { ...name, action: 'changed', changes } as const;
  });
  const steps = handOverSteps(plan).map(({ run: _, ...shown }) => shown);
  return { action, target: plan.target, objects, data: [], disruption: [], steps };
}
