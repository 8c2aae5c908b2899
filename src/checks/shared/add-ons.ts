import type { Controller } from '../../facts/reads/controllers.ts';
import { type Command, cmd, inTurn } from '../../shell/command.ts';
import type { Remedy } from '../types.ts';

/** Where a setting of an existing add-on belongs. An install with only that setting would drop all others. */
export const inSetupOf = (addOn: string): string =>
  `in the file or helm values that installed ${addOn}`;

/** Follows the verb "upgrade". A fresh install would run beside the old one, and keep its CRDs. */
export const describeUpgrade = (addOn: string, version: string): string =>
  `${addOn} and its CRDs to ${version} or newer, with the tool and the settings that installed it.`;

/** For an add-on of which only a part was found. Somebody installed it, maybe under other names. */
export const restore = (addOn: string): Remedy => ({
  text: `Ask whoever installed ${addOn} to get all of it running, with the same tool and settings. A second install could overwrite the first.`,
});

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

/** The details of a result on controllers without a ready pod. */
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
