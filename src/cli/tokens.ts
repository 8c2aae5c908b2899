import { parseArgs } from 'node:util';
import { suggest } from '../base/suggest.ts';
import type { CommandName } from '../shell/typed-command.ts';
import { defaultCommand, parseCommandName } from './command-table.ts';
import { flagsOf, flagTable } from './flag-table.ts';
import { helmFlags, helmFlagsOf } from './helm/flags.ts';

/** An argument that is not a flag, and its place among the arguments. */
export interface Word {
  readonly index: number;
  readonly value: string;
}

/** A flag as it was typed. */
export interface FlagToken {
  readonly rawName: string;
  readonly name: string;
  readonly value?: string | undefined;
}

interface Tokens {
  readonly options: readonly FlagToken[];
  /** The command and its operands. */
  readonly words: readonly Word[];
}

export function readTokens(args: readonly string[]): Tokens {
  // Skip the parser for the most common case, the wizard: Node loads it on first use.
  if (args.length === 0) return { options: [], words: [] };
  // A letter can depend on the command: -f means --follow for logs, as in kubectl.
  const [word] = split(args, defaultCommand).words;
  return split(args, parseCommandName(word?.value) ?? defaultCommand);
}

type Token = ReturnType<typeof parseArgs<{ tokens: true; strict: false }>>['tokens'][number];

/** Letters that are not all short flags, as in `-preset`, are one mistake: a long flag with one dash. */
function asOneFlag(argument: string, tokens: readonly Token[], known: object): readonly Token[] {
  const letters = tokens.filter((token) => token.kind === 'option');
  const unknown = letters.find(({ name }) => !Object.hasOwn(known, name));
  if (letters.length < 2 || !unknown) return tokens;

  // Only the name of a flag is repeated, because any other word may hold a password.
  const [word = ''] = argument.slice(1).split('=');
  const isLongFlag = suggest(word, Object.keys(known)) !== undefined;
  const rawName = isLongFlag ? `-${word}` : unknown.rawName;
  const name = isLongFlag ? rawName : unknown.name;
  return [
    { kind: 'option', index: 0, name, rawName, value: undefined, inlineValue: undefined },
    ...tokens.filter(({ kind }) => kind === 'positional'),
  ];
}

function split(args: readonly string[], command: CommandName): Tokens {
  const options: Record<string, { type: 'boolean' | 'string'; short?: string }> = {};
  const helms = helmFlagsOf(command);
  for (const { names, hasValue } of [...helmFlags, ...helms])
    for (const name of names) options[name] = { type: hasValue ? 'string' : 'boolean' };
  // The first flag with a letter gets it, unless helm has that letter for this command.
  const isFree = (letter: string) => !helms.some(({ names }) => names.includes(letter));
  for (const { name, kind, short } of [
    ...flagsOf(command === 'logs' ? ['logs'] : []),
    ...flagTable,
  ])
    options[name] = {
      type: kind === 'boolean' ? 'boolean' : 'string',
      ...(short && isFree(short) && { short }),
    };

  // Node's parser takes any argument as a value, even the next flag. So it gets one flag at a time.
  const last = args.includes('--') ? args.indexOf('--') : args.length;
  const starts = args.flatMap((argument, index) =>
    index === 0 || (index <= last && /^-[-a-z]/i.test(argument)) ? [index] : [],
  );
  const tokens = starts.flatMap((start, position) => {
    const part = args.slice(start, starts[position + 1]);
    const [flag = '', word = ''] = part;
    const name = flag.replace(/^--/, '');
    const isValue = helms.some((one) => one.names.includes(name) && one.takesWord?.test(word));
    const { tokens } = parseArgs({
      args: part,
      options: isValue ? { ...options, [name]: { type: 'string' } } : options,
      strict: false,
      allowPositionals: true,
      tokens: true,
    });
    return asOneFlag(flag, tokens, options).map((token) => ({
      ...token,
      index: start + token.index,
    }));
  });

  const flags = tokens.filter((token) => token.kind === 'option');
  // The word after an unknown flag is probably its value, not a command or an operand.
  const unknown = flags.filter(
    ({ name, value }) =>
      value === undefined &&
      ![name, name.replace(/^no-/, '')].some((one) => Object.hasOwn(options, one)),
  );
  return {
    // helm and kubectl also take -n=shop.
    options: flags.map(({ rawName, name, value, inlineValue }) => ({
      rawName,
      name,
      value: inlineValue && !rawName.startsWith('--') ? value.replace(/^=/, '') : value,
    })),
    words: tokens
      .filter((token) => token.kind === 'positional')
      .filter((word) => !unknown.some(({ index }) => index === word.index - 1)),
  };
}
