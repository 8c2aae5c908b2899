import { realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve, win32 } from 'node:path';
import { execa } from 'execa';
import type { Environment } from './child-environment.ts';
import { findOnPath } from './find-program.ts';

export interface FilePlace {
  readonly path: string;
  readonly line?: number | undefined;
}

export interface EditorResult {
  /** Set if the file has not changed. It says why, or what to do. */
  readonly problem?: string;
}

/** How editors take a line. Any other editor gets the path alone, or it might open "+12" as a file. */
const lineArguments: readonly {
  readonly names: RegExp;
  readonly args: (path: string, line: number) => string[];
}[] = [
  {
    names: /^(vi|[gmn]?vim|nano|pico|emacs|emacsclient|micro|joe|mcedit|kak|gedit)$/,
    args: (path, line) => [`+${line}`, path],
  },
  {
    names: /^(code|code-insiders|codium|cursor)$/,
    args: (path, line) => ['--goto', `${path}:${line}`],
  },
  { names: /^(subl|hx|zed)$/, args: (path, line) => [`${path}:${line}`] },
];

/** The exit codes with which a shell says that it cannot start a program. */
const startFailures: Readonly<Record<number, string>> = {
  126: 'is not executable',
  127: 'was not found',
};

/** Runs the user's editor on the terminal, without a time limit. */
export async function runEditor(
  place: FilePlace,
  env: Environment,
  signal: AbortSignal,
): Promise<EditorResult> {
  const { editor, variable } = chooseEditor(env);
  const advice = `Set ${variable} to your editor, or edit the file in another window.`;
  if (editor === undefined) return { problem: `No editor was found. ${advice}` };

  const read = () => readFile(place.path, 'utf8').catch(() => undefined);
  const textBefore = await read();
  const [file = '', ...args] = [...commandOf(editor), ...argumentsFor(editor, place, env)];
  // Unlike our other children, the editor stays in the terminal's process group, to get its keys.
  const result = await execa(file, args, {
    stdio: 'inherit',
    // By default, execa asks Windows to hide the window, and we would wait for an invisible editor.
    windowsHide: false,
    env,
    extendEnv: false,
    reject: false,
    cancelSignal: signal,
  });
  signal.throwIfAborted();

  // A saved edit counts however the editor ends: some exit with 1 after any mistyped command.
  if ((await read()) !== textBefore) return {};
  // A graphical editor may return at once, while its window is still open.
  if (!result.failed)
    return { problem: 'The file has not changed. Save it, then choose Try again.' };

  const { exitCode = 127 } = result;
  if (result.signal || exitCode > 128)
    return { problem: `The editor "${editor}" was interrupted. The file has not changed.` };
  const cause = startFailures[exitCode];
  if (cause) return { problem: `The editor "${editor}" ${cause}. ${advice}` };
  return { problem: `The editor "${editor}" exited with ${exitCode}. The file has not changed.` };
}

/** Prefers VISUAL to EDITOR, as git does. A dumb terminal cannot show a full-screen editor, so only EDITOR counts. */
function chooseEditor(env: Environment): { editor: string | undefined; variable: string } {
  const isDumb = env.TERM === 'dumb';
  if (env.VISUAL?.trim() && !isDumb) return { editor: env.VISUAL.trim(), variable: 'VISUAL' };

  const usualEditors = process.platform === 'win32' ? ['notepad'] : ['editor', 'vi', 'nano'];
  const usualEditor = isDumb ? undefined : usualEditors.find((name) => findOnPath(name, env));
  return { editor: env.EDITOR?.trim() || usualEditor, variable: 'EDITOR' };
}

/** The variable holds a shell command, as it does for git. The path never becomes part of that text. */
function commandOf(editor: string): string[] {
  if (process.platform === 'win32') return wordsOf(editor);

  // `exec` lets our signals reach the editor. A shell that has to stay must outlive a Ctrl+C.
  const isOneProgram = !/^\w+=|[;&|(]/.test(editor);
  const script = `${isOneProgram ? 'exec' : 'trap : INT QUIT;'} ${editor} "$@"`;
  return ['/bin/sh', '-c', script, 'sh'];
}

function argumentsFor(editor: string, { path, line }: FilePlace, env: Environment): string[] {
  // No editor takes an absolute path for an option.
  const file = resolve(path);
  if (line === undefined) return [file];

  // Debian's `editor` is a link, to a program such as `vim.basic`.
  const [program = ''] = wordsOf(editor);
  const link = program === 'editor' && findOnPath(program, env);
  const name = win32
    .basename(link ? realpathSync(link) : program)
    .toLowerCase()
    .replace(/\.(exe|cmd|basic|tiny|nox|gtk3)$/, '');
  return lineArguments.find(({ names }) => names.test(name))?.args(file, line) ?? [file];
}

function wordsOf(command: string): string[] {
  const words = command.match(/"[^"]*"|'[^']*'|(?:\\ |\S)+/g) ?? [];
  return words.map((word) => word.replace(/^(["'])(.*)\1$/, '$2'));
}
