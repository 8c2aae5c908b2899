import { hasPassword } from '../../base/url-credentials.ts';
import { endSession, writeSession } from '../../files/session-files.ts';
import { findCredentials } from '../../values/credentials.ts';
import { isSecretName } from '../../values/mask.ts';
import { parsePath } from '../../values/path.ts';
import { leaves, setNode, type TreeNode } from '../../values/tree.ts';
import type { Choices } from '../choices.ts';
import type { WizardState } from '../state.ts';

type Progress = Pick<WizardState, 'context' | 'choices' | 'isAtReview' | 'skipsToReview'>;

/** Saves a session without its secrets. */
export function saveSession({
  context,
  choices,
  isAtReview,
  skipsToReview,
}: Progress): Promise<void> {
  return writeSession(context, {
    version: 1,
    draft: withoutSecrets(choices),
    isAtReview,
    skipsToReview,
  });
}

/** Returns a state that saves each later choice. Flags alone make no session. */
export function withSaving(start: WizardState): WizardState {
  let saved = start.isResumed ? start.choices : undefined;
  const remember = async (state: WizardState) => {
    const { context, choices } = state;
    if (choices === start.choices && !saved) return;
    // The session follows an install that the user moves to another target.
    const hasMoved = (['context', 'namespace', 'release'] as const).some(
      (key) => saved?.[key] !== choices[key],
    );
    if (saved && hasMoved) await endSession(context, saved);
    saved = choices;
    await saveSession(state);
  };
  return { ...start, remember };
}

function withoutSecrets(choices: Choices): Choices {
  return {
    ...choices,
    // A resumed session could not read standard input again.
    files: choices.files.filter((path) => path !== '-'),
    answers: Object.fromEntries(
      Object.entries(choices.answers).filter(([, answer]) => !hasPassword(answer)),
    ),
    edits: harmlessEdits(choices.edits),
  };
}

/**
 * Drops the edits that hold a secret. A list with a secret goes as a whole, because the rest of it
 * would install an empty password.
 */
function harmlessEdits(edits: Choices['edits']): Choices['edits'] {
  const listOf = (name: string) => name.replace(/\[\d+\].*/, '');
  const entries = Object.entries(edits);
  const secretLists = entries
    .filter((edit) => !isHarmless(edit, edits))
    .map(([name]) => listOf(name));
  return Object.fromEntries(entries.filter(([name]) => !secretLists.includes(listOf(name))));
}

function isHarmless([name, json]: readonly [string, string], edits: Choices['edits']): boolean {
  const path = parsePath(name);
  if (!path || hasPassword(json)) return false;
  const node = JSON.parse(json) as TreeNode;
  const texts = [...leaves(node, path)].filter(
    (leaf) => typeof leaf.node === 'string' && leaf.node !== '',
  );
  if (texts.some((leaf) => isSecretName(String(leaf.path.at(-1))))) return false;
  // The name of an environment variable is a separate edit. If that edit is missing, the name comes
  // from a file and may be the name of a secret.
  if (/env\[\d+\]\.value$/i.test(name)) {
    const variable = edits[name.replace(/value$/, 'name')];
    return variable !== undefined && !isSecretName(String(JSON.parse(variable)));
  }
  return findCredentials(setNode({}, path, node)).length === 0;
}
