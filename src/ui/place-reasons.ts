// The reasons for a typed name stand above its field. A warning that gives such a reason moves there,
// with its evidence and its fix, so that it does not stand twice.
import { counted } from '../base/text.ts';
import { findDetails, type Line } from '../plain/line.ts';

interface Placed {
  /** The review without the warnings that have moved. */
  readonly lines: readonly Line[];
  readonly aboveField: readonly Line[];
  /** Names the reasons that stand at the end of the review instead, for as long as that end is out of sight. */
  readonly preview: readonly Line[];
}

/** @param fits whether these lines leave enough room for the review; the other reasons go to its end */
export function placeReasons(
  review: readonly Line[],
  reasons: readonly string[],
  fits: (aboveField: readonly Line[]) => boolean = () => true,
): Placed {
  const paragraphs = toParagraphs(review);
  const all = new Set(
    reasons.map((text): readonly Line[] => {
      const [start = text] = text.split('\n');
      const isSaid = ([first]: readonly Line[]) =>
        first?.sign === 'warning' && first.text.includes(start);
      return paragraphs.find(isSaid) ?? [{ text, sign: 'warning' }];
    }),
  );

  const shown = [...all];
  const others: (readonly Line[])[] = [];
  const preview = () => previewOf(others, shown.length > 0);
  while (shown.length > 0 && !fits([...shown.flat(), ...preview()]))
    others.unshift(...shown.splice(-1));

  const stays = paragraphs.filter((paragraph) => !all.has(paragraph));
  return { lines: [...stays, ...others].flat(), aboveField: shown.flat(), preview: preview() };
}

/** Counts the reasons, and quotes the first sentence of the first one. */
function previewOf(reasons: readonly (readonly Line[])[], followsOthers: boolean): readonly Line[] {
  const first = reasons[0]?.[0];
  if (!first) return [];
  const [sentence = ''] = first.text.split(/(?<=\.) |\n/);
  const count = counted(reasons.length, followsOthers ? 'more danger' : 'danger');
  const lead = reasons.length > 1 ? `${count}, starting with` : count;
  return [{ text: `${lead}: ${sentence.replace(/:$/, '.')}`, sign: 'warning' }];
}

/** Joins each signed line with its details. */
function toParagraphs(lines: readonly Line[]): readonly (readonly Line[])[] {
  const isDetail = findDetails(lines);
  const paragraphs: Line[][] = [];
  for (const [index, line] of lines.entries()) {
    if (isDetail[index]) paragraphs.at(-1)?.push(line);
    else paragraphs.push([line]);
  }
  return paragraphs;
}
