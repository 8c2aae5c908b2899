import type { Controller } from '../../facts/reads/controllers.ts';
import { type Command, cmd, inTurn } from '../../shell/command.ts';

/** `Deployment istio-system/istiod: 1 of 2 ready (1.30.4)`. */
export function controllerText({ namespace, name, wanted, ready, version }: Controller): string {
  const suffix = version ? ` (${version})` : '';
  return `Deployment ${namespace}/${name}: ${ready} of ${wanted} ready${suffix}`;
}

export function inspectCommand({ namespace, name }: Controller): Command {
  return inTurn(
    cmd`kubectl -n ${namespace} describe deployment ${name}`,
    cmd`kubectl -n ${namespace} logs deployment/${name}`,
  );
}

/** The details of a verdict on controllers without a ready pod. */
export const describeDown = (down: readonly Controller[]) => ({
  evidence: down.map(
    ({ namespace, name, wanted }) => `Deployment ${namespace}/${name}: 0 of ${wanted} ready`,
  ),
  remedies: [
    {
      text: 'See why:',
      command: inTurn(
        ...down.map(
          ({ namespace, name }) => cmd`kubectl -n ${namespace} describe deployment ${name}`,
        ),
      ),
    },
  ],
});

/**
 * Whether an add-on has at least this version.
 * @param version as its image says it, such as `v1.5.1`
 * @returns undefined if it cannot be read
 */
export function isAtLeast(version: string, least: `${number}.${number}`): boolean | undefined {
  const [, major, minor] = /^v?(\d+)\.(\d+)/.exec(version) ?? [];
  if (major === undefined) return undefined;
  const [leastMajor, leastMinor] = least.split('.').map(Number);
  return Number(major) === leastMajor
    ? Number(minor) >= Number(leastMinor)
    : Number(major) > Number(leastMajor);
}
