import type { KeptValues } from '../../apply/uninstall/messages.ts';
import { doomedClaims, type UninstallPlan } from '../../apply/uninstall/uninstall-plan.ts';
import type { DangerName } from '../../base/dangers.ts';
import { hasShortNames, shownContext } from '../../base/short-names.ts';
import { catalogue } from '../../checks/catalogue.ts';
import { describeRisk, nameTerminating } from '../../checks/shared/describe-terminating.ts';
import { looksLikeProduction } from '../../checks/shared/production.ts';
import type { Finding } from '../../checks/types.ts';
import type { ExpectedWord } from '../../plain/ask.ts';
import type { Preview } from '../../release/preview.ts';
import type { Target } from '../../release/target.ts';
import { turnsKeyOff } from '../compare/api-key.ts';
import { shortContextNames } from '../target/short-context.ts';
import { type Danger, danger, isDanger, type Remark } from './remark.ts';

/** A word that the user must type to confirm a change. */
export interface TypedName extends ExpectedWord {
  /** What the word is, such as “the release's name”. */
  readonly what: string;
  /** Why "y" is not enough, with one text for each reason. */
  readonly reasons: readonly string[];
  /** All reasons in one text. */
  readonly why: string;
  /**
   * Whether `--yes` is enough. That is so if the only reason is a cluster that looks like production,
   * because the command already names that cluster. Otherwise a script needs `--confirm`.
   */
  readonly yesIsEnough: boolean;
  /** What `--confirm` must name in a deploy. */
  readonly dangerNames: readonly DangerName[];
}

/** The parts of a plan that can have a danger. */
interface Reviewed {
  readonly findings: readonly Finding[];
  readonly preview: Pick<Preview, 'data' | 'forgotten' | 'opensApi' | 'opens'>;
  readonly review: { readonly remarks: readonly Remark[] };
}

/** Returns every danger of an install, upgrade, rollback or restart. */
export function dangersOf({ findings, preview, review }: Reviewed): Danger[] {
  const { data, forgotten, opensApi, opens = [] } = preview;
  // A key that is turned off opens every address at once, so neither the addresses nor the checks add a reason.
  const openings = opensApi ? [turnsKeyOff, 'The API has an outside address.'] : opens;
  return [
    ...(data.some(({ fate }) => fate === 'deleted') ? [deletion] : []),
    ...review.remarks.filter(isDanger),
    ...openings.map((text) => danger('access', text)),
    ...(forgotten?.unsaved ?? []).map(lossOf),
    ...findings.flatMap((finding) => dangerIn(finding, opensApi ? [] : opens) ?? []),
  ];
}

/** Returns every danger of an uninstall. */
export function uninstallDangers(
  plan: Pick<UninstallPlan, 'atRisk' | 'release' | 'claims' | 'namespaceEnds'>,
  deletesData: boolean,
  values: KeptValues = {},
): Danger[] {
  // Without a release, no pod stops.
  const doomed = plan.release ? doomedClaims(plan) : [];
  // If XERV withholds the definitions, every uninstall would need the typed name.
  // So those pipelines only cause a warning.
  const unsaved = plan.atRisk?.unsaved.filter(({ isWithheld }) => !isWithheld) ?? [];
  return [
    ...(deletesData ? [deletion] : []),
    ...(doomed.length > 0
      ? [danger('data', `${nameTerminating(doomed)}. ${describeRisk(doomed)}`)]
      : []),
    ...(values.losesPassword || values.ran?.losesPassword ? [lostPassword] : []),
    ...unsaved.map(lossOf),
  ];
}

const deletion = danger('data', 'This deletes data.');
const lostPassword = danger(
  'data',
  'The values cannot be saved, and may hold the only copy of a password.',
);

const lossOf = ({ pipeline }: { readonly pipeline: string }): Danger =>
  danger('pipelines', `This loses pipeline ${pipeline}, which cannot be saved.`);

/** A check that crashed may have missed its danger. A failed read is ordinary, and demands nothing. */
export function dangerIn(finding: Finding, opens: Preview['opens'] = []): Danger | undefined {
  const { check, status, message, crashed: hasCrashed } = finding;
  const declared = catalogue.find(({ id }) => id === check)?.danger;
  const isFound = status === 'warn' || status === 'fail' || hasCrashed;
  if (!declared || !isFound || finding.withoutTypedName) return undefined;
  if (declared.onlyIfOpens && opens.length === 0) return undefined;

  const crash = `Check ${check} crashed, so it cannot rule out a dangerous change.`;
  return danger(declared.name, hasCrashed ? crash : message);
}

/** Says what the change does, without the advice that may follow. */
export const reasonOf = ({ text }: Danger): string => text.replace(/\n.*/s, '');

/**
 * Returns the word to type, or undefined if "y" is enough. The word is the context's name if the
 * cluster looks like production, or else the release's name if the change has a danger.
 * Every command and the wizard use this rule.
 */
export function typedNameFor(target: Target, dangers: readonly Danger[]): TypedName | undefined {
  const { context, server, namespace, release } = target;
  const inFile = looksLikeProduction([context])
    ? undefined
    : target.fileContexts?.find((name) => looksLikeProduction([name]));
  const isProduction = inFile !== undefined || looksLikeProduction([context, server, namespace]);
  if (!isProduction && dangers.length === 0) return undefined;
  const reasons = [
    ...new Set([
      ...(isProduction ? ['This looks like production.'] : []),
      ...dangers.map(reasonOf),
    ]),
  ];
  const demand = {
    reasons,
    why: reasons.join(' '),
    yesIsEnough: dangers.length === 0,
    dangerNames: [...new Set(dangers.map(({ level }) => level.danger))],
  };
  if (inFile) {
    const word = (hasShortNames(target) && shortContextNames([inFile]).get(inFile)) || inFile;
    return { word, fullWord: inFile, what: 'the context of its values file', ...demand };
  }
  const word = shownContext(target);
  return isProduction
    ? {
        word,
        ...(word !== context && { fullWord: context }),
        what: "the context's name",
        ...demand,
      }
    : { word: release, what: "the release's name", ...demand };
}
