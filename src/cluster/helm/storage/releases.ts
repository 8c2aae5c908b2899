import { DeployError } from '../../../base/errors.ts';
import { exitCodes } from '../../../base/exit-codes.ts';
import type { Environment } from '../../process/child-environment.ts';
import type { Api, ReleaseDriver, ReleaseStorage } from '../../types.ts';
import type { HelmDependencies } from '../helm.ts';
import { createCommandStorage } from './commands.ts';
import { createObjectStorage } from './objects.ts';

/**
 * Opens the storage that HELM_DRIVER names: through the API if it is in the cluster, else through
 * helm commands.
 *
 * @throws DeployError (usage) if helm does not know the driver
 */
export function openReleaseStorage(api: Api, helm: HelmDependencies): ReleaseStorage {
  switch (readReleaseDriver(helm.env)) {
    case 'secret':
      return { ...createObjectStorage(api, 'secrets'), kind: 'secrets' };
    case 'configmap':
      return { ...createObjectStorage(api, 'configmaps'), kind: 'configmaps' };
    case 'sql':
    case 'memory':
      return createCommandStorage(helm);
  }
}

/** The values of HELM_DRIVER that helm accepts. */
const drivers: Readonly<Record<string, ReleaseDriver>> = {
  '': 'secret',
  secret: 'secret',
  secrets: 'secret',
  configmap: 'configmap',
  configmaps: 'configmap',
  sql: 'sql',
  memory: 'memory',
};

/** @throws DeployError (usage) if helm does not know the driver */
export function readReleaseDriver(env: Environment): ReleaseDriver {
  const named = env.HELM_DRIVER ?? '';
  const driver = Object.hasOwn(drivers, named) ? drivers[named] : undefined;
  if (driver) return driver;
  throw new DeployError(exitCodes.usage, {
    message: `HELM_DRIVER is "${named}", which helm does not know.`,
    next: 'Unset it, or set it to secret, configmap or sql.',
    where: 'HELM_DRIVER',
  });
}
