import { parseArgs } from 'node:util';
import type { Flag } from './flag.ts';
import { flagsOf, flagTable } from './flag-table.ts';

interface Option {
  readonly type: 'boolean' | 'string';
  readonly short?: string;
}

/** An argument, as Node's parser splits it. */
export type Token = ReturnType<typeof split>[number];

/** @param others flags that are not ours, by name */
export function readTokens(args: readonly string[], others: Readonly<Record<string, Option>> = {}) {
  // Skip the parser for the most common case, the wizard: Node loads it on first use.
  if (args.length === 0) return [];
  const tokens = split(args, others, flagTable);
  // As in kubectl, -f means --follow for logs. The first flag with a letter gets it.
  const isLogs = positionalsOf(tokens)[0]?.value === 'logs';
  return isLogs ? split(args, others, [...flagsOf(['logs']), ...flagTable]) : tokens;
}

function split(
  args: readonly string[],
  others: Readonly<Record<string, Option>>,
  flags: readonly Flag[],
) {
  const options: Record<string, Option & { multiple: true }> = {};
  for (const [name, option] of Object.entries(others))
    options[name] = { ...option, multiple: true };
  for (const { name, kind, short } of flags)
    options[name] = {
      type: kind === 'boolean' ? 'boolean' : 'string',
      multiple: true,
      ...(short && { short }),
    };
  // Node's parser takes any argument as a value, even the next flag. So it gets one flag at a time.
  const last = args.includes('--') ? args.indexOf('--') : args.length;
  const starts = args.flatMap((argument, index) =>
    index === 0 || (index <= last && /^-[-a-z]/i.test(argument)) ? [index] : [],
  );
  return starts.flatMap((start, position) =>
    parseArgs({
      args: args.slice(start, starts[position + 1]),
      options,
      strict: false,
      allowPositionals: true,
      tokens: true,
    }).tokens.map((token) => ({ ...token, index: start + token.index })),
  );
}

/**
 * The command and its operands.
 * @param isKnown whether a flag that is not ours is known to take no further value
 */
export function positionalsOf(
  tokens: readonly Token[],
  isKnown: (name: string) => boolean = () => false,
) {
  // The word after an unknown flag is probably its value, not a command or an operand.
  const unknown = tokens.filter(
    (token) =>
      token.kind === 'option' &&
      token.value === undefined &&
      !isKnown(token.name) &&
      !flagTable.some(({ name }) => token.name === name || token.name === `no-${name}`),
  );
  return tokens.filter(
    (token) =>
      token.kind === 'positional' && !unknown.some(({ index }) => index === token.index - 1),
  ) as readonly { readonly index: number; readonly value: string }[];
}
