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
