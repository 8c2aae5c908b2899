import { maskArgument } from '../base/suspected-passwords.ts';

/** One program of a command line. */
export interface Call {
  /** Empty for flags that users add to a command of their own. */
  readonly program: string;
  readonly args: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** What joins it to the call before. */
  readonly after?: '|' | '&&';
  /** The file that it reads as standard input. */
  readonly input?: string;
  /** The file that receives its output. */
  readonly output?: string;
  /** Turns its output into an HTTP header of this name, for `curl -H @-`. */
  readonly header?: string;
  /** Set by `advise`: the wizard leaves it out, because its keys do the same. */
  readonly hasKey?: true;
  /** Set by `beyondSync`: what to run instead if a tool such as Flux manages the release. */
  readonly underTool?: readonly Call[];
}

/**
 * Calls, packed into one word that can be embedded in any message. Only the output knows the shell and the
 * width, so only the output writes them out: see `print.ts`.
 */
export type Command = string & { readonly brand: 'Command' };

/** Random, so that no text from outside can forge a command. */
const seal = crypto.randomUUID();

/** JSON escapes the quotes, which shows that the command is inside a JSON string. */
const packed = new RegExp(`<${seal}(\\\\?)"([^"\\\\\\s]+)\\1">`, 'g');

/** Masks nothing: words from outside go through {@link commandOf}. */
export function pack(calls: readonly Call[]): Command {
  return `<${seal}"${encode(calls)}">` as Command;
}

/**
 * Readable JSON as one word: `[{'program':'helm','args':['list']}]`. Percent signs escape whatever
 * wrapping, masking URLs or making text safe for a terminal could change.
 */
function encode(calls: readonly Call[]): string {
  return JSON.stringify(calls)
    .replace(/[^\w"{}[\]:,./=-]/gu, encodeURIComponent)
    .replaceAll('://', ':%2F%2F')
    .replaceAll("'", '%27')
    .replaceAll('"', "'");
}

const decode = (data: string): Call[] => JSON.parse(decodeURIComponent(data.replaceAll("'", '"')));

/** Splits a text at its first command. Without one, there are no calls. */
export function unpack(text: string): { before: string; calls: readonly Call[]; rest: string } {
  const [found] = text.matchAll(packed);
  if (!found) return { before: text, calls: [], rest: '' };
  return {
    before: text.slice(0, found.index),
    calls: decode(found[2] ?? ''),
    rest: text.slice(found.index + found[0].length),
  };
}

export function replaceCommands(
  text: string,
  replace: (calls: readonly Call[], isInJson: boolean) => string,
): string {
  return text.replace(packed, (_, backslash, data) => replace(decode(data), backslash !== ''));
}

export function mapCalls(command: Command, change: (call: Call) => Call): Command {
  return replaceCommands(command, (calls) => pack(calls.map(change))) as Command;
}

/** A program with its arguments. Passwords in URLs are masked. */
export function commandOf(program: string, ...args: readonly string[]): Command {
  return pack([{ program, args: args.map(maskArgument) }]);
}

/**
 * Makes a command from a template: cmd`kubectl delete pod/${name} ${flags}`. Only the template's own spaces
 * separate words. A value stays within its word, and a list gives a word for each item.
 */
export function cmd(
  template: TemplateStringsArray,
  ...values: readonly (string | number | undefined | readonly string[])[]
): Command {
  const words = template.join('\0').split(' ');
  const left = [...values];
  const [program = '', ...args] = words.flatMap((word) =>
    word === '\0' ? (left.shift() ?? '') : word.replaceAll('\0', () => String(left.shift() ?? '')),
  );
  return commandOf(String(program), ...args.map(String));
}

/** A command of this program, started as the user did. */
export function startedAs(program: string | undefined, ...args: readonly string[]): Command {
  const [start = { program: 'create-xerv-deploy', args: [] }] = unpack(program ?? '').calls;
  return pack([{ ...start, args: [...start.args, ...args.map(maskArgument)] }]);
}

/** Two commands on one line. */
export function chain(first: Command, after: '|' | '&&', second: Command): Command {
  return pack([
    ...unpack(first).calls,
    ...unpack(second).calls.map((call) => ({ after, ...call })),
  ]);
}

/** Commands to run one after the other, each on its own line. */
export function inTurn(...commands: readonly Command[]): Command {
  return commands.join('\n') as Command;
}

export function withVariables(
  variables: Readonly<Record<string, string>>,
  command: Command,
): Command {
  return mapCalls(command, (call) => ({ ...call, variables }));
}

/**
 * Marks a command of ours whose work no sync of a tool does.
 * @param instead does that work without helm
 */
export function beyondSync(command: Command, instead = command): Command {
  return mapCalls(command, (call) => ({ ...call, underTool: unpack(instead).calls }));
}
