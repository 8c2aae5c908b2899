import {
  findById,
  inNamespace,
  type ObjectId,
  otherNamespaceOf,
} from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { cmd } from '../../shell/command.ts';
import { orElse } from '../results.ts';
import { extraItemsOf, findExtraIndex, isForeign } from '../shared/find-value.ts';
import type { Remedy } from '../types.ts';

/** Finds a rendered object, if it comes from `extraObjects`. */
export function findExtraObject(id: ObjectId, input: CheckInput): ManifestObject | undefined {
  const object = findById(input.objects, id, input.target.namespace);
  if (!object || extraItemsOf(input).length === 0) return undefined;
  return isForeign(object) || findExtraIndex(object, input) !== undefined ? object : undefined;
}

/** Says how to get past an immutable field of an extra object while XERV keeps running. */
export function adviseOnImmutable(
  object: ManifestObject,
  { target, isRollback }: CheckInput,
): Remedy[] {
  const { name, namespace } = object.metadata;
  if (object.kind !== 'Job') {
    const named = inNamespace(`${object.kind} ${name}`, otherNamespaceOf(object, target.namespace));
    const text = isRollback
      ? `Choose another revision. Or, if it holds no data that you need, delete ${named} and run this again.`
      : `Set the field back in extraObjects. Or, if it holds no data that you need, rename ${named} so that helm replaces it.`;
    return [{ text }];
  }

  const command = cmd`kubectl -n ${namespace || target.namespace} delete job ${name}`;
  if (isRollback)
    return [
      {
        text: 'Delete the Job once it has finished, then run this again. The rollback then runs the Job of that revision.',
        command,
      },
      { text: 'To avoid this in future, rename the Job with each change, or make it a hook.' },
    ];
  return [
    { text: 'Rename the Job in extraObjects, so that helm replaces it.' },
    orElse(
      'make it a hook that runs with each upgrade: give it the annotation helm.sh/hook: post-install,pre-upgrade.',
    ),
    { ...orElse('delete it once it has finished, then run this again.'), command },
  ];
}
