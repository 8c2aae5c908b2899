import { accessSync, constants, statSync } from 'node:fs';
import { posix, resolve, win32 } from 'node:path';
import { programVariables } from '../../base/environment-variable.ts';
import type { Problem } from '../../base/errors.ts';
import { findHiddenContent } from '../../base/hidden-content.ts';
import { oldestHelm } from '../../base/versions.ts';
import type { Environment } from './child-environment.ts';

type ProgramName = 'helm' | 'kubectl';

const programs = {
  helm: {
    requirement: `helm ${oldestHelm} or newer`,
    guide: 'https://helm.sh/docs/intro/install/',
  },
  kubectl: {
    requirement: 'kubectl',
    guide: 'https://kubernetes.io/docs/tasks/tools/',
  },
} as const;

type FoundProgram =
  | { readonly found: true; readonly path: string }
  | { readonly found: false; readonly problem: Problem };

/**
 * Finds helm or kubectl without starting it: by XERV_DEPLOY_HELM or XERV_DEPLOY_KUBECTL if set,
 * else on the PATH. Skips empty and relative entries of PATH, so it never runs a program from the
 * current directory.
 *
 * @returns the program's absolute path, or the problem to show (exit code 3)
 */
export function findProgram(
  name: ProgramName,
  env: Environment,
  platform: NodeJS.Platform = process.platform,
): FoundProgram {
  const override = programVariables[name];
  const named = env[override];
  const paths = named ? [resolve(named)] : candidates(name, env, platform);
  const path = paths.find((one) => isProgram(one, platform));
  if (path !== undefined) return { found: true, path };
  if (named) {
    const content = findHiddenContent(named);
    if (content) return { found: false, problem: content };
    const message = `${override} names ${resolve(named)}, which is not an executable program.`;
    return {
      found: false,
      problem: { message, next: `Correct ${override} or unset it.`, where: override },
    };
  }
  return {
    found: false,
    problem: {
      message: `${name} is not on the PATH.`,
      why: `A shell alias does not count. If the program has another name or place, set ${override} to its path.`,
      next: installationHelp(name, env, platform),
    },
  };
}

export function isOnPath(name: string, env: Environment, platform = process.platform): boolean {
  return findOnPath(name, env, platform) !== undefined;
}

export function findOnPath(
  name: string,
  env: Environment,
  platform = process.platform,
): string | undefined {
  return candidates(name, env, platform).find((path) => isProgram(path, platform));
}

/** Proposes the command of a package manager that is installed. */
function installationHelp(name: ProgramName, env: Environment, platform: NodeJS.Platform): string {
  const { requirement, guide } = programs[name];
  for (const { manager, platforms, command } of installHints) {
    if (!platforms.includes(platform)) continue;
    if (isOnPath(manager, env, platform))
      return `Install ${requirement} (${command[name]}; other guide: ${guide}) and run this again.`;
  }
  return `Install ${requirement} (${guide}) and run this again.`;
}

interface InstallHint {
  /** The package manager's program. */
  readonly manager: string;
  readonly platforms: readonly NodeJS.Platform[];
  readonly command: Readonly<Record<ProgramName, string>>;
}

/**
 * Package managers, preferred ones first. Sources: https://helm.sh/docs/intro/install/ and
 * https://kubernetes.io/docs/tasks/tools/. apt is left out: Debian has no helm, and only an old kubectl.
 */
const installHints: readonly InstallHint[] = [
  {
    manager: 'brew',
    platforms: ['darwin', 'linux'],
    command: { helm: 'brew install helm', kubectl: 'brew install kubectl' },
  },
  {
    manager: 'winget',
    platforms: ['win32'],
    command: {
      helm: 'winget install Helm.Helm',
      kubectl: 'winget install -e --id Kubernetes.kubectl',
    },
  },
  {
    manager: 'choco',
    platforms: ['win32'],
    command: { helm: 'choco install kubernetes-helm', kubectl: 'choco install kubernetes-cli' },
  },
  {
    manager: 'scoop',
    platforms: ['win32'],
    command: { helm: 'scoop install helm', kubectl: 'scoop install kubectl' },
  },
  {
    manager: 'snap',
    platforms: ['linux'],
    command: {
      helm: 'sudo snap install helm --classic',
      kubectl: 'sudo snap install kubectl --classic',
    },
  },
];

/** Possible paths of a program, in the order of PATH and PATHEXT. */
function candidates(name: string, env: Environment, platform: NodeJS.Platform): string[] {
  const windows = platform === 'win32';
  const path = windows ? win32 : posix;
  const folders = (variable(env, 'PATH', windows) ?? '')
    .split(path.delimiter)
    .map((folder) => (windows ? folder.replaceAll('"', '') : folder))
    .filter((folder) => path.isAbsolute(folder));
  const extensions = windows
    ? (variable(env, 'PATHEXT', windows) ?? '.COM;.EXE;.BAT;.CMD').split(';').filter(Boolean)
    : [''];
  return folders.flatMap((folder) =>
    extensions.map((extension) => path.join(folder, name + extension.toLowerCase())),
  );
}

/** Variable names ignore case on Windows (`Path`), but not in a copy of process.env. */
function variable(env: Environment, name: string, windows: boolean): string | undefined {
  if (!windows) return env[name];
  return Object.entries(env).find(([key]) => key.toUpperCase() === name)?.[1];
}

function isProgram(path: string, platform: NodeJS.Platform): boolean {
  try {
    if (!statSync(path).isFile()) return false;
    if (platform !== 'win32') accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
