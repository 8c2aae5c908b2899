import { commandNames } from '../shell/typed-command.ts';

const setFlag = /^--set(?:-string|-json|-file)?(?==|$)/;

/**
 * Repairs `--set a=1 b=2`, `--set a 1`, `--set a = 1` and `--set a: 1`, which the shell splits.
 * @returns the same array if there is nothing to repair
 */
export function joinSplitSets(given: readonly string[]): readonly string[] {
  const args: string[] = [];
  let flag: string | undefined;
  let isChanged = false;
  for (const word of given) {
    const last = args.at(-1) ?? '';
    const isOwnArgument = word.startsWith('-') || commandNames.some((name) => name === word);
    const joined = flag && last !== flag && !isOwnArgument ? join(flag, last, word) : undefined;
    if (joined) {
      args.splice(-1, 1, ...joined);
      isChanged = true;
    } else {
      if (isOwnArgument || last !== flag) flag = setFlag.exec(word)?.[0];
      args.push(word);
    }
  }
  return isChanged ? args : given;
}

function join(flag: string, last: string, word: string): readonly string[] | undefined {
  if (!last.replace(`${flag}=`, '').includes('='))
    return [`${last.replace(/:$/, '')}=${word.replace(/^=/, '')}`];
  if (word.includes('=')) return [last.replace(/,$/, ''), flag, word];
  return /[=,]$/.test(last) ? [last + word] : undefined;
}
