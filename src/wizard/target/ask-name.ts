import type { FoundReleases } from '../../plan/target/find-releases.ts';
import { correctName, explainBadName } from '../../values/target-names.ts';
import { type WizardState, withChoices } from '../state.ts';
import { takeOrAsk } from '../ui.ts';

export type NamePart = 'namespace' | 'release';

interface NameOptions {
  readonly taken?: FoundReleases['releases'];
  /** The name that the user has already typed on a list. */
  readonly typed?: string | undefined;
}

const adviceIfTaken: Readonly<Record<NamePart, string>> = {
  namespace: 'Choose another namespace, or go back for another name.',
  release: 'Choose another name, or go back for another namespace.',
};

/** Asks for the namespace or the name of the release, without connecting to it. */
export async function askName(
  state: WizardState,
  what: NamePart,
  { taken = [], typed }: NameOptions = {},
): Promise<WizardState | undefined> {
  const reply = await takeOrAsk(state.ui, typed, {
    title: what === 'namespace' ? 'Which namespace?' : 'What is the release called?',
    value: state.choices[what],
    check: (text) => {
      const name = text.trim();
      const { namespace, release } = withChoices(state, { [what]: name }).choices;
      if (taken.some((other) => other.namespace === namespace && other.name === release))
        return {
          message: `Namespace ${namespace} already has a release called ${release}.`,
          next: adviceIfTaken[what],
        };
      const message = explainBadName(what, name);
      const valid = correctName(what, name);
      return message ? { message, ...(valid && { next: `Try ${valid}.` }) } : undefined;
    },
  });
  return reply.kind === 'chosen' ? withChoices(state, { [what]: reply.value.trim() }) : undefined;
}
