import { type CommandTarget, kubectlCommand } from '../shell/cluster-commands.ts';
import { type Command, mapCalls } from '../shell/command.ts';
import type { UsedSecret } from './objects/secret-references.ts';

/** A command that creates a Secret, without its content in an argument. */
export interface SecretCommand {
  readonly text: Command;
  /** A sentence about where the command reads the content. */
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
    text: feed('read -rs URL; test "$URL" && printf %s "$URL"', createFromPipe(target, secret)),
    how: 'The command waits until you type the URL, which stays hidden.',
  };
}

/** Creates the Secret of a bundled server or of the API key, with random content. */
export function passwordCommand(target: CommandTarget, secret: SecretKey): Command {
  return process.platform === 'win32'
    ? createFrom('FILE', target, secret)
    : feed('P=$(openssl rand -hex 24) && printf %s "$P"', createFromPipe(target, secret));
}

const notInGit = 'Keep that out of Git.';

/**
 * Says how to write the file for a pull Secret. Users write it by hand, because `docker login` may keep
 * the login out of its file, and `--docker-password` would put it into the shell's history.
 */
export const describeLoginFile = (name: string, registry = 'REGISTRY'): string =>
  `Docker’s config.json holds no login if it uses credsStore or credHelpers. With an editor, put {"auths": {"${registry}": {"username": "USER", "password": "TOKEN"}}} into ${name}.json. ${notInGit}`;

/** Creates a Secret whose content only the user knows, in the form that its users read. */
export function contentCommand(
  target: CommandTarget,
  { name, uses, keys }: Pick<UsedSecret, 'name' | 'uses' | 'keys'>,
  platform: string = process.platform,
): SecretCommand {
  const create = (type: string, ...flags: string[]) =>
    kubectlCommand(target, 'create', 'secret', type, name, ...flags);

  if (uses.includes('registry'))
    return {
      text: create('docker-registry', `--from-file=.dockerconfigjson=${name}.json`),
      how: describeLoginFile(name),
    };
  if (uses.includes('tls'))
    return {
      text: create('tls', `--cert=${name}.crt`, `--key=${name}.key`),
      how: `Put the certificate into ${name}.crt, and its key into ${name}.key. ${notInGit}`,
    };
  if (keys.length === 0 && !uses.includes('files'))
    return {
      text: create('generic', `--from-env-file=${name}.env`),
      how: `Put its values into ${name}.env, as lines of KEY=VALUE. ${notInGit}`,
    };

  // kubectl reads typed values as variables, whose names are stricter than keys.
  const areVariables = keys.every((key) => /^[A-Za-z_][\w.-]*$/.test(key));
  if (uses.includes('files') || !areVariables || platform === 'win32')
    return {
      text: create('generic', `--from-file=${name}/`),
      how: `Put its files into the folder ${name}${keys.length > 0 ? `: ${keys.join(', ')}` : ''}. ${notInGit}`,
    };

  const ask = `for K in ${keys.join(' ')}; do read -rsp "$K: " V; echo >&2; echo "$K=\${V:?}"; done`;
  return {
    text: feed(`S=$(${ask}) && echo "$S"`, create('generic', '--from-env-file=/dev/stdin')),
    how: `The command asks for ${keys.join(', ')}. Your typing stays hidden.`,
  };
}

/** Creates a Secret with what comes through a pipe. */
export function createFromPipe(target: CommandTarget, secret: SecretKey): Command {
  return createFrom('/dev/stdin', target, secret);
}

/** Pipes a script's output into a command. bash runs both: other shells have another `read`, or add a newline. */
function feed(script: string, command: Command): Command {
  return mapCalls(command, ({ program, args }) => ({
    program: 'bash',
    args: ['-c', `${script} | "$@"`, '-', program, ...args],
  }));
}

/** Creates a Secret with the content of a file. */
export function createFrom(file: string, target: CommandTarget, { name, key }: SecretKey): Command {
  return kubectlCommand(target, 'create', 'secret', 'generic', name, `--from-file=${key}=${file}`);
}
