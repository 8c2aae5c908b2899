import { cut, joinWithAnd, unique } from '../../base/text.ts';
import { type Patch, wholeObject } from '../compare/patches.ts';
import { danger, type Warning } from './remark.ts';

/** A patch such as a common label reaches every object. */
const maxObjectsOfField = 2;

/** Names the patched fields, but never their values, which may be secret. */
export function warnOfLostPatches(patches: readonly Patch[]): Warning[] {
  if (patches.length === 0) return [];
  const fields = unique(patches.map(({ path }) => path)).map((path) => {
    const objects = patches.filter((patch) => patch.path === path).map(({ object }) => object);
    if (path === wholeObject) return `all of ${joinWithAnd(objects)}`;
    return `${path} of ${joinWithAnd(cut(objects, maxObjectsOfField, 'objects'))}`;
  });
  const lines = [
    "This changes fields that the release's values do not explain.",
    'A post-renderer or a fork of the chart may have set them:',
    ...fields.map((field) => `  ${field}`),
    'To keep them, add them to your values, or upgrade with the tool that set them.',
  ];
  return [danger('patches', lines.join('\n'))];
}
