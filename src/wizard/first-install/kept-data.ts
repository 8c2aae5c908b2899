import type { Answers } from '../../base/question-id.ts';
import { newestXerv } from '../../base/versions.ts';
import { findKeptValues } from '../../plan/values-file/kept-values.ts';
import { nameRelease } from '../../plan/values-file/values-owner.ts';
import { answersToMount, describeVolumes, type KeptData } from '../../release/volumes/kept-data.ts';
import type { WizardState } from '../state.ts';

/** The data that an uninstall of this release has left, and how to install on it. */
export interface OwnData {
  readonly text: string;
  /** The values file that fits the data, if this folder has one. */
  readonly path: string | undefined;
  /** The answers that lead to these volumes, on top of that file. Undefined if none do. */
  readonly answers: Answers | undefined;
}

const isOwn = ({ choices }: WizardState, { namespace, name }: KeptData): boolean =>
  namespace === choices.namespace && name === choices.release;

const findOwnVolumes = (state: WizardState): KeptData | undefined =>
  state.cluster?.keptData.find((data) => isOwn(state, data));

/** Returns the version of XERV that an uninstall has noted on the kept volumes. */
export const findNotedVersion = (state: WizardState): string | undefined =>
  newestXerv(findOwnVolumes(state)?.volumes.map((volume) => volume.notedVersion) ?? []);

export async function findOwnData(state: WizardState): Promise<OwnData | undefined> {
  const { cluster, context } = state;
  const kept = findOwnVolumes(state);
  if (!cluster || !kept) return undefined;
  const { valuesFile: path, values } = await findKeptValues(context, cluster.session.target);
  const answers = answersToMount(kept, values);
  const advice = answers ? '' : ' To use the data, start from its values file.';
  return { path, answers, text: `An earlier install left ${describeVolumes(kept)}.${advice}` };
}

/** Says what data other releases have left in this namespace, or in all namespaces. */
export function describeOtherData(
  state: WizardState,
  { allNamespaces = false } = {},
): string | undefined {
  const [first, ...more] = (state.cluster?.keptData ?? [])
    .filter(({ namespace }) => allNamespaces || namespace === state.choices.namespace)
    .filter((data) => !isOwn(state, data));
  if (!first) return undefined;
  const release = nameRelease({ namespace: first.namespace, release: first.name });
  const suffix = more.length > 0 ? `, and ${more.length} more` : '';
  return `Kept data: ${describeVolumes(first)} from ${release}${suffix}.`;
}
