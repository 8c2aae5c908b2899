import { type CommandTarget, kubectlCommand } from './command-text.ts';
import { passwordKey } from './values/bundled-server.ts';
import type { Pipeline } from './values/pipeline.ts';

/** A command that creates the Secret of a URL, without the URL in an argument. */
export interface SecretCommand {
  readonly text: string;
  /** A sentence about where the command reads the URL. */
  readonly how: string;
}

interface SecretKey {
  readonly name: string;
  readonly key: string;
}

/** @param platform Windows has no file for standard input */
export function secretCommand(
  target: CommandTarget,
  secret: SecretKey,
  platform: string = process.platform,
): SecretCommand {
  if (platform === 'win32')
    return {
      text: createFrom('FILE', target, secret),
      how: 'Put the URL into a FILE that holds nothing else, not even a newline.',
    };
  return {
    // Typed into kubectl itself, the URL would end with a newline.
    text: `read -rs URL; printf %s "$URL" | ${createFromPipe(target, secret)}`,
    how: 'The command waits until you type the URL, which stays hidden.',
  };
}

/** Creates the Secret of a bundled server, with a random password. */
export function passwordCommand(target: CommandTarget, name: string): string {
  const secret = { name, key: passwordKey };
  return process.platform === 'win32'
    ? createFrom('FILE', target, secret)
    : `printf %s "$(openssl rand -hex 24)" | ${createFromPipe(target, secret)}`;
}

/** Creates the Secret of a pipeline from its file. */
export function pipelineCommand(
  target: CommandTarget,
  secret: SecretKey & { readonly pipeline: Pipeline },
): string {
  const { file } = secret.pipeline;
  return createFrom(file === '-' ? 'FILE' : file, target, secret);
}

/** Creates a Secret with what comes through a pipe. */
export function createFromPipe(target: CommandTarget, secret: SecretKey): string {
  return createFrom('/dev/stdin', target, secret);
}

function createFrom(file: string, target: CommandTarget, { name, key }: SecretKey): string {
  return kubectlCommand(target, 'create', 'secret', 'generic', name, `--from-file=${key}=${file}`);
}
