// The tests for passwords let a reference pass, but see only its text. This file adds its place.

import { serverSchemes } from '../base/url-credentials.ts';
import { referencePattern } from '../base/variable-references.ts';
import { isSecretName } from './secret-name.ts';
import { isSecretData } from './secret-objects.ts';
import { getNode, leaves, type Path, type Tree } from './tree.ts';

const references = new RegExp(referencePattern, 'g');
/** No variable has this name. So it counts as a password, but still passes as a user or a host. */
const noReference = '$(0)';

/** Rewrites the text at a path for the tests for passwords. The result is not meant to be shown. */
export function textToJudge(tree: Tree, path: Path, text: string): string {
  if (isPodAnnotation(path)) return withFieldsAsReferences(text);
  const judged = isVariableValue(path) ? withServerReferences(text) : text;
  return judged.replace(references, (reference) =>
    isSecretData(tree, path) || isSpelledOut(tree, reference.slice(2, -1))
      ? noReference
      : reference,
  );
}

const isVariableValue = (path: Path): boolean =>
  path.at(-1) === 'value' && ['extraEnv', 'env'].includes(String(path.at(-3)));

const serverBeforeReference = new RegExp(
  String.raw`\b(?:${[...serverSchemes].join('|')})(?=://[^\s@]*${referencePattern})`,
  'g',
);

/**
 * Lets a reference pass in a URL of Redis or NATS, by giving the URL an ordinary scheme. Kubernetes
 * fills in a reference in a container's variable, unlike one in the backend's Secret.
 */
export const withServerReferences = (text: string): string =>
  text.replace(serverBeforeReference, 'tcp');

/** In `extraObjects`, helm fills in a template from the values, which then hold the password. */
const isPodAnnotation = (path: Path): boolean =>
  path[0] !== 'extraObjects' &&
  (path.at(-2) === 'podAnnotations' ||
    path.slice(-4, -1).join('.') === 'template.metadata.annotations');

/** Whether a variable has its value in plain text, under a name that does not give it away. */
function isSpelledOut(tree: Tree, name: string): boolean {
  if (isSecretName(name)) return false;
  return [...leaves(tree)].some(
    ({ path, node }) =>
      (path.at(-2) === 'data' && path.at(-1) === name) ||
      (node === name && path.at(-1) === 'name' && getNode(tree, path.with(-1, 'value'))),
  );
}

const action = (body: string): string => String.raw`\{\{-?\s*(?:${body})\s*-?\}\}`;
const field = String.raw`(?:\$\w*)?(?:\.\w+)+`;
const fieldRead = new RegExp(action(String.raw`${field}|index ${field} \\?"[\w.-]+\\?"`), 'g');
/** The two actions around a template of Vault's agent. They print nothing. */
const frame = new RegExp(`^${action('with secret "[\\w/.-]+"')}|${action('end')}$`, 'g');

/** Turns each template that only reads a field, such as `{{ .Data.password }}`, into a reference. */
export const withFieldsAsReferences = (text: string): string =>
  text.trim().replace(frame, '').trim().replace(fieldRead, '$(FIELD)');
