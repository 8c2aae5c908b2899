import { bundledServerVersion } from '../base/bundled-chart.ts';
import type { Answers } from '../base/question-id.ts';
import { mirroredImage } from '../values/global.ts';
import { isBareVersion, isImageName, isTag, joinImage, splitImage } from '../values/image-name.ts';
import { textQuestion } from './kinds.ts';
import { knownFact, plainOption } from './options.ts';
import { parseName } from './parse.ts';
import { type Answer, accept, type Question, reject } from './question.ts';

/** Missing parts are reset to the chart's defaults, but a bare version keeps the repository. */
function writeImage(answer: string): Answer {
  if (!isImageName(answer) && !isBareVersion(answer))
    return reject('That is not an image', 'Give a version, or REPOSITORY[:TAG][@sha256:…]');
  const { repository, tag, digest } = splitImage(answer);
  return accept({
    image: isOnlyVersion(answer) ? { tag: repository, digest } : { repository, tag, digest },
  });
}

const isOnlyVersion = (answer: string): boolean => isBareVersion(answer.replace(/@.*/s, ''));

/** Whether an answer to `image` says more than the repository. */
export function namesVersion(answer: string): boolean {
  return isOnlyVersion(answer) || splitImage(answer).repository !== answer;
}

/** Adds later answers. The last version counts, and one that comes alone keeps an earlier repository. */
export function addAnswers(earlier: Answers, later: Answers): Answers {
  const { image, 'xerv-version': _, ...others } = { ...earlier, ...later };
  const isBare = isBareVersion(later.image ?? '');
  if (image !== undefined && later.image !== undefined && !isBare) return { ...others, image };
  const tag = isBare ? later.image : later['xerv-version'];
  if (tag === undefined) return { ...earlier, ...later };
  const kept = earlier.image && !isOnlyVersion(earlier.image) && splitImage(earlier.image);
  return {
    ...others,
    ...(kept && ({ image: kept.repository } satisfies Answers)),
    'xerv-version': tag,
  };
}

export const imageQuestions: readonly Question[] = [
  textQuestion({
    id: 'image',
    short: (image, values) => {
      const { tag, digest } = splitImage(image);
      return mirroredImage(tag || digest ? image : `${image}:${bundledServerVersion}`, values);
    },
    section: 'image',
    title: 'Which image?',
    flagOnly: true,
    placeholder: 'REPO[:TAG][@DIGEST]',
    help: "the server's image; a bare version, such as 0.1.2, is its tag",
    read: ({ image }) => joinImage(image),
    write: writeImage,
  }),
  textQuestion({
    id: 'xerv-version',
    section: 'image',
    title: 'Which version?',
    flagOnly: true,
    placeholder: 'VERSION',
    help: 'the version of XERV: sets the tag, keeps the repository and clears a digest',
    read: ({ image }) => {
      const { tag, digest } = splitImage(joinImage(image));
      return digest ? undefined : tag || bundledServerVersion;
    },
    write: (tag) =>
      isTag(tag)
        ? accept({ image: { tag, digest: '' } })
        : reject('That is not a version', 'Give only the tag of the image, such as 0.1.2'),
  }),
  textQuestion({
    id: 'image-pull-secret',
    short: 'pulled with {}',
    section: 'image',
    title: 'Which Secret holds the pull credentials?',
    flagOnly: true,
    placeholder: 'NAME',
    help: 'an existing Secret with the credentials of the image registry',
    needs: ['secretNames'],
    options: ({ facts }) => [
      { value: '', label: 'none', description: 'a registry without a password' },
      ...(knownFact(facts, 'secretNames')?.registry ?? []).map((name) =>
        plainOption(name, 'registry credentials'),
      ),
    ],
    read: ({ imagePullSecrets: [first] }) => first?.name ?? '',
    write: (answer) =>
      parseName(answer, (name) => accept({ imagePullSecrets: name === '' ? [] : [{ name }] })),
  }),
];
