import type { Problem } from '../base/errors.ts';
import type { QuestionFlag, QuestionId } from '../base/question-id.ts';
import type { ClusterFacts, FactName } from '../facts/facts.ts';
import type { Values } from '../values/schema/index.ts';
import type { Path, Tree } from '../values/tree.ts';

/** The wizard's sections in their order, with their names in the step list. */
export const sections = {
  backend: 'Backend',
  image: 'Image',
  storage: 'Volumes',
  connection: 'Connection',
  mesh: 'Mesh',
  scaling: 'Autoscaling',
  observability: 'Observability',
  network: 'Access',
  resources: 'Resources',
} as const;

export type Section = keyof typeof sections;

/** What a question may read: the values, including all earlier answers, and the facts. */
export interface QuestionContext {
  readonly values: Values;
  readonly facts: ClusterFacts;
}

export interface SuggestionContext extends QuestionContext {
  /** Only what the user set, in any layer, without the chart's defaults. */
  readonly given: Tree;
}

export interface ChangeContext extends QuestionContext {
  /** The values of the running release. */
  readonly live: Values | undefined;
  /** The size of its smallest volume, if that has not grown to what the values ask for. */
  readonly capacity?: string | undefined;
}

export interface QuestionOption {
  /** The answer, written as the flag takes it. */
  readonly value: string;
  readonly label: string;
  /** What the option means for the user, in a few words. */
  readonly description: string;
  /** Set if the description calls it the default, so that the wizard need not. */
  readonly saysDefault?: true;
}

/** What an answer needs: a flag, with its value if it takes one, or a value that must be empty. */
export type Need = QuestionFlag | `${QuestionFlag | '--set'} ${string}` | `an empty ${string}`;

/** The feature that an answer configures. Without that feature, the chart ignores the answer. */
export interface Purpose {
  /** Completes "--api-clients is for …". */
  readonly name: string;
  readonly holds: (values: Values) => boolean;
  /** What would make the answer count. Each entry completes "It needs …". */
  readonly needs: (values: Values) => readonly (Need | false)[];
  /** The check that may already say so. */
  readonly check?: string;
}

/** For a question that the wizard asks whenever its answer has an effect. */
export const onlyFor = (purpose: Purpose) => ({ purpose, when: purpose.holds });

/**
 * One question about the deployment, as data. It reads its answer from the values and writes it to
 * them. Without a terminal, a flag gives the same answer.
 */
export interface Question {
  readonly id: QuestionId;
  readonly section: Section;
  /** A sentence that ends with a question mark. */
  readonly title: string;
  /** One line in `--help`. */
  readonly help: string;
  /**
   * Its text in the review, with `{}` for the answer. For a yes-or-no question, what is on. If
   * missing, the answer alone.
   */
  readonly short?: string | ((answer: string, values: Values) => string);
  /** Its text in the review if the values hold something that no answer stands for. */
  readonly otherwise?: (values: Values) => string | undefined;
  readonly flag: QuestionId;
  readonly placeholder: string;
  /** Whether the answer holds several items, separated by commas. */
  readonly isList?: true;
  /** An answer that it takes, for the wizard. */
  readonly example?: string;
  /**
   * `choice`: one of the options. `text`: typed; the options are suggestions. `secret`: typed,
   * never shown or saved; `write` puts it into a Secret.
   */
  readonly kind: 'choice' | 'text' | 'secret';
  /**
   * The answers that the flag accepts, if only some are valid. With `yesNo` the flag has no value:
   * `--alerts`, `--no-alerts`.
   */
  readonly choices?: readonly string[];
  /** Whether the wizard asks it with these values; by default always. */
  readonly when?: (values: Values) => boolean;
  /** Missing if every answer has an effect. */
  readonly purpose?: Purpose;
  /** For an answer that writes several values: the purpose of each, by the first key of its path. */
  readonly valuePurposes?: Readonly<Record<string, Purpose>>;
  /** The question that sets the same for another purpose, and a name for that purpose. */
  readonly counterpart?: { readonly id: QuestionId; readonly name: string };
  /** An answer that turns the feature off, besides `false`, `none` and the empty one. */
  readonly off?: string;
  /** Not asked in the wizard's normal flow; available as a flag and in the advanced view. */
  readonly flagOnly?: true;
  /** Facts that the options and the suggestion need. */
  readonly needs?: readonly FactName[];
  /** What an empty answer to a question without options means: `any host name`. */
  readonly ifEmpty?: string | ((context: QuestionContext) => string);
  /** Sentences that help to answer it. The wizard shows them with the list, or with the field. */
  readonly explain?: (context: QuestionContext) => readonly string[];
  /** Questions that its answer can raise. They come next where `when` holds. */
  readonly followedBy?: readonly QuestionId[];
  /** The options on this cluster. */
  readonly options?: (context: QuestionContext) => readonly QuestionOption[];
  /**
   * Checks that rule out options: an option that makes one of them fail is dimmed, with the reason.
   * They must not need rendered objects. A check that fails with every option is not about this
   * question.
   */
  readonly checkedBy?: readonly string[];
  /** Why an option cannot work, in a few words, where the check for it needs rendered objects. */
  readonly ruledOut?: (answer: string, context: ChangeContext) => string | undefined;
  /**
   * The preselected answer. Undefined if the user already answered or the chart
   * computes the value. Computed again when the facts change. A running release gets it only
   * for a question that the change opens.
   */
  readonly suggest?: (context: SuggestionContext) => string | undefined;
  /** The answer that follows when the user changes the question `by` and leaves this one open. */
  readonly implied?: {
    readonly by: QuestionId;
    readonly answer: (values: Values, given: Tree) => string | undefined;
  };
  /** The path of a switch that cannot stay on with this answer. The wizard turns it off. */
  readonly excludes?: (answer: string) => Path | undefined;
  /**
   * The switches that the wizard turns off with the answer No. Never list an autoscaler, a volume or
   * a protection: the user must decide about those.
   */
  readonly neededBy?: readonly { readonly name: string; readonly path: Path }[];
  /**
   * Reads the answer from the values; undefined if there is none, or if the options cannot express
   * it. An empty answer is valid: none, or the default of chart or cluster.
   */
  readonly read: (values: Values) => string | undefined;
  /** Converts an answer to values, or says what is wrong with it. */
  readonly write: (answer: string) => Answer;
  /** Explains why an answer would have no effect with the other values. */
  readonly conflict?: (answer: string, values: Values) => Problem | undefined;
}

/** The answers of questions whose flag has no value. */
export const yesNo: readonly string[] = ['true', 'false'];

export type Answer =
  | {
      readonly ok: true;
      readonly values: Tree;
      /** Maps to replace instead of merging into them (see Layer). */
      readonly replaces?: readonly Path[];
    }
  | Refusal;

interface Refusal {
  readonly ok: false;
  readonly problem: Problem;
  /** A valid answer that the user probably means. */
  readonly proposal?: string;
}

export function accept(values: Tree, replaces?: readonly Path[]): Answer {
  return { ok: true, values, ...(replaces && { replaces }) };
}

/** `message` must not repeat the answer, which may be a misplaced secret. */
export function reject(message: string, next?: string): Refusal {
  return { ok: false, problem: next === undefined ? { message } : { message, next } };
}

/** Says what an empty answer means with these values, if the question tells. */
export function describeEmpty({ ifEmpty }: Question, context: QuestionContext): string | undefined {
  return typeof ifEmpty === 'function' ? ifEmpty(context) : ifEmpty;
}

/** Whether the answer is a number or a size. */
export function takesAmount({ placeholder }: Question): boolean {
  return ['N', 'PERCENT', 'SIZE', 'REQUEST[:LIMIT]'].includes(placeholder);
}

/** Whether the answer names a host, alone or in a URL. */
export function takesHost({ placeholder }: Question): boolean {
  return placeholder === 'URL' || placeholder.startsWith('HOST');
}

/** The flag that gives an answer: `--backend`, `--alerts`, `--no-alerts`. */
export function flagOf({ flag, choices }: Pick<Question, 'flag' | 'choices'>, answer: string) {
  return `--${choices === yesNo && answer === 'false' ? 'no-' : ''}${flag}`;
}
