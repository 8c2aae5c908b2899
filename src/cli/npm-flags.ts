import type { Problem } from '../base/errors.ts';
import type { QuestionId } from '../base/question-id.ts';
import { type Command, cmd, startedAs, unpack } from '../shell/command.ts';
import type { Flag } from './flag.ts';
import type { Word } from './tokens.ts';

/** The arguments that reached the program, and the flags that it knows. */
export interface ReceivedArguments {
  readonly program: Command | undefined;
  readonly args: readonly string[];
  readonly flags: readonly Flag[];
  /** Values that arrived, by flag. */
  readonly given: ReadonlyMap<string, readonly (string | boolean)[]>;
  /** Operands that may be the values of flags that npm took. */
  readonly loose: readonly Word[];
}

type Environment = Readonly<Record<string, string | undefined>>;

/** npm has flags of the same name, whose values may come from an .npmrc. */
const sharedWithNpm = new Set(['yes', 'cpu' satisfies QuestionId]);

/**
 * Short flags that npm also has, with the npm setting that each one changes: npm reads -n as
 * --no-yes.
 */
const shortFlags = [
  { flag: 'namespace', short: 'n', setting: 'npm_config_yes', value: '' },
  { flag: 'values', short: 'f', setting: 'npm_config_force', value: 'true' },
] as const;

/** helm's names of our flags. Without --kube-context, the command would go to another cluster. */
const helmNames = [
  { name: 'kube-context', kind: 'text', ours: 'context' },
  { name: 'kube-as-user', kind: 'text', ours: 'as' },
  { name: 'atomic', kind: 'boolean', ours: 'rollback-on-failure' },
  { name: 'reset-then-reuse-values', kind: 'boolean', ours: 'reuse-values' },
] as const;

interface Kept {
  readonly flag: string;
  readonly short?: string;
  /** The flag with its value; undefined if the value arrived as an operand. */
  readonly text: string | undefined;
}

/**
 * Detects flags that npm took for itself. `npm create`, `npm exec` and `npm run` do that with flags
 * before `--`: a lost `--dry-run` would make a real change, a lost `--context` change another
 * cluster. npm 10 and 11 leave them in npm_config_*.
 * @returns a problem with the correct command; undefined if nothing is missing
 */
export function findFlagsTakenByNpm(
  received: ReceivedArguments,
  environment: Environment,
): Problem | undefined {
  const words = received.loose.map(({ value }) => value);
  const certain: readonly Kept[] = [
    ...[...received.flags, ...helmNames].flatMap((flag) => keptLong(flag, received, environment)),
    ...shortFlags
      .filter(({ setting, value }) => words.length > 0 && environment[setting] === value)
      .map(({ flag, short }) => ({ flag, short, text: undefined })),
  ];

  // A later --yes wipes the trace of -n, but its value is left over.
  const mayLackNamespace =
    environment.npm_config_yes === 'true' &&
    !received.given.has('namespace') &&
    words.length > certain.filter(({ text }) => !text).length &&
    (certain.length > 0 || environment.npm_command === 'init');
  const kept = [
    ...certain,
    ...(mayLackNamespace ? [{ flag: 'namespace', short: 'n', text: undefined }] : []),
  ];
  const start = startOf(received, environment);
  if (!start || kept.length === 0) return undefined;

  // For `--context lab`, npm takes the flag and passes on only the value.
  const isPlain = words.length === 1 && kept.filter(({ text }) => !text).length === 1;
  const again = kept.flatMap(({ flag, short, text }) => {
    if (text) return [text];
    const value = isPlain
      ? words[0]
      : received.flags.find(({ name }) => name === flag)?.placeholder;
    return short ? [`-${short}`, value ?? ''] : [`--${flag}=${value}`];
  });

  const names = certain.map(({ flag, short }) => (short ? `-${short}` : `--${flag}`));
  return {
    message:
      names.length > 0
        ? `npm kept ${names.join(', ')} for itself.`
        : `npm seems to have kept -n for itself.`,
    why: [
      'npm passes on only the flags after --. Nothing was changed.',
      ...(mayLackNamespace
        ? [
            `"${words.join(' ')}" may belong to -n, which npm keeps, too. Name a release with --release.`,
          ]
        : []),
    ].join(' '),
    next: `Run this instead: ${cmd`${start} ${again}`}`,
  };
}

function keptLong(
  {
    name: typed,
    ours: name = typed,
    kind,
    hasOpposite,
  }: Pick<Flag, 'name' | 'kind' | 'hasOpposite'> & { readonly ours?: string },
  { given }: ReceivedArguments,
  environment: Environment,
): Kept[] {
  // npm reads --no-hooks as the opposite of a setting called hooks.
  const isNegated = typed === 'no-hooks' && environment.npm_config_hooks === '';
  const value = isNegated ? 'true' : environment[`npm_config_${typed.replaceAll('-', '_')}`];
  if (value === undefined || sharedWithNpm.has(name)) return [];
  const received = given.get(name)?.map(String) ?? [];
  if (kind === 'boolean') {
    const isOn = value === 'true';
    if (received.at(-1) === String(isOn) || (!isOn && !hasOpposite)) return [];
    return [{ flag: name, text: isOn ? `--${name}` : `--no-${name}` }];
  }
  return value
    .split('\n\n')
    .filter((one) => !received.includes(one))
    .map((one) => ({ flag: name, text: one === 'true' ? undefined : `--${name}=${one}` }));
}

/** The command that started the program, up to where its flags belong. */
function startOf(
  { program, args, loose }: ReceivedArguments,
  environment: Environment,
): string[] | undefined {
  const others = args.filter((_, place) => !loose.some(({ index }) => index === place));
  const own = unpack(startedAs(program)).calls.flatMap((call) => [call.program, ...call.args]);
  switch (environment.npm_command) {
    case 'init':
      return own.includes('create-xerv-deploy')
        ? ['npm', 'create', 'xerv-deploy', '--', ...others]
        : [...own, ...others];
    case 'exec':
      return [...own, ...others];
    case 'run':
    case 'run-script':
      // The npm script contains the other arguments.
      return ['npm', 'run', environment.npm_lifecycle_event ?? 'SCRIPT', '--'];
    default:
      return undefined;
  }
}
