import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { GoFailed, runGo } from './go.mjs';

/** Milliseconds between two lines of progress, where no line can be redrawn. */
const LOG_EVERY = 60_000;

/**
 * Compiles programs with a Go module, and reports progress.
 * @param {{go: import('./go.mjs').Go, module: string, packages?: readonly string[], output: string,
 *   name: string, variables?: readonly string[], flags?: readonly string[], env?: NodeJS.ProcessEnv}
 *   & import('./download.mjs').Progress} options
 *   module: folder of the go.mod; packages: of the programs, where they are not the module's own;
 *   output: the program's file, or a folder that exists; name: shown to the user;
 *   variables: NAME=VALUE; flags and env: for Go, such as GOOS
 * @throws GoFailed
 */
export async function compile(options) {
  const { go, module, packages = ['.'], output, name, variables = [], log, showProgress } = options;
  const env = { ...go.env, ...options.env };
  const flags = [
    ...(options.flags ?? []),
    '-trimpath',
    '-buildvcs=false',
    '-mod=readonly',
    `-ldflags=-s -w ${variables.map((variable) => `-X ${variable}`).join(' ')}`,
  ];
  // A package is stale if Go's own cache lacks it.
  const format = '-f={{if .Stale}}{{.ImportPath}}{{end}}';
  showProgress?.('Downloading Go modules');
  const list = await runGo({ ...go, env }, module, [
    'list',
    '-deps',
    format,
    ...flags,
    ...packages,
  ]);
  const missing = new Set(list.trim().split('\n'));

  const began = Date.now();
  let logged = began;
  let compiled = 0;
  const tell = () => {
    // The last package has only begun, and the program is linked after it.
    const share = Math.min(compiled / missing.size, 0.99);
    const minutesLeft = Math.ceil(((Date.now() - began) * (1 / share - 1)) / 60_000);
    // The first packages are too small to tell how fast this machine is.
    const timeLeft = share < 0.02 ? '' : `, about ${minutesLeft} min left`;
    const text = `Compiling ${name}: ${Math.floor(100 * share)} %${timeLeft}`;
    if (showProgress) return showProgress(text);
    if (Date.now() - logged < LOG_EVERY) return;
    logged = Date.now();
    log(text);
  };

  const child = spawn(go.path, ['build', '-v', ...flags, `-o=${output}`, ...packages], {
    cwd: module,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(child, 'close');
  const errors = [];
  // With -v, Go names each package that it compiles.
  for await (const line of createInterface({ input: child.stderr })) {
    if (missing.has(line)) {
      compiled += 1;
      tell();
    } else errors.push(line);
  }
  const [code] = await closed;
  if (code !== 0) throw new GoFailed(['build'], code, errors.join('\n'));
  log(`Compiled ${name} in ${Math.ceil((Date.now() - began) / 60_000)} min.`);
}
