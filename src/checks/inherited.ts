import { joinWithAnd } from '../base/text.ts';
import { overlap, printPath } from '../values/path.ts';
import { getNode, type Path, type Tree } from '../values/tree.ts';
import type { Finding, Remedy } from './types.ts';

/**
 * Says which values of a failed check come from the live release. The user would search the files for
 * them in vain, and deleting a line does not remove them.
 * @param inherited the paths of the values that only the release holds
 */
export function withInherited(finding: Finding, inherited: readonly Path[], values: Tree): Finding {
  const remedies = finding.remedies?.map(
    (remedy): Remedy =>
      inherited.some((path) => changesValue(remedy, path))
        ? { ...remedy, dropsByNull: true }
        : remedy,
  );
  const paths = inherited.filter(
    (path) =>
      finding.status === 'fail' &&
      (remedies?.some((remedy) => changesValue(remedy, path)) || mentions(finding, path, values)),
  );
  const verb = paths.length === 1 ? 'comes' : 'come';
  const origin = `The ${paths.length === 1 ? 'value' : 'values'} ${joinWithAnd(paths.map(printPath))} ${verb} from the release, not from your files.`;
  return {
    ...finding,
    ...(remedies && { remedies }),
    ...(paths.length > 0 && { message: `${finding.message} ${origin}` }),
  };
}

const changesValue = ({ changes = [] }: Remedy, path: Path): boolean =>
  changes.some((change) => overlap(change.path, path));

/**
 * Whether the finding names the path, or its message has the value, such as the name of a Secret.
 * It looks only for the user's words, so the wording around them does not matter.
 */
function mentions({ message, evidence = [] }: Finding, path: Path, values: Tree): boolean {
  const wordsOf = (text: string) => text.split(/[.:]?(?:[\s,;"()[]+|$)/);
  const value = getNode(values, path);
  return (
    [message, ...evidence].flatMap(wordsOf).includes(printPath(path)) ||
    (typeof value === 'string' && value !== '' && wordsOf(message).includes(value))
  );
}
