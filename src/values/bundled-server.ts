import { type ServerName, serverNames, serverOf } from '../base/backends.ts';
import { ownLabels } from '../base/labels.ts';
import { getNode, type Path, setNode, type Tree } from './tree.ts';

/** The key of a bundled server's password in its Secret. */
export const passwordKey = 'password';

export const bundledPath = (server: ServerName, ...keys: Path): Path => [
  'dispatch',
  server,
  'bundled',
  ...keys,
];

export const isBundled = (values: unknown, server: ServerName): boolean =>
  getNode(values, bundledPath(server, 'enabled')) === true;

/** The server that the chart runs with these values. */
export function bundledServerIn(values: unknown): ServerName | undefined {
  const server = serverOf(getNode(values, ['dispatch', 'backend']));
  return server && isBundled(values, server) ? server : undefined;
}

/** The bundled server that an object or a pod belongs to; undefined for XERV's own. */
export function bundledServerOf(
  object: { readonly metadata: object } | undefined,
): ServerName | undefined {
  return serverOf(getNode(object, ['metadata', 'labels', ownLabels.bundled]));
}

/** The Secret where the chart expects the bundled server's password, unless the values name one. */
export function defaultPasswordSecret(
  values: Tree,
  release: string,
): { readonly backend: ServerName; readonly name: string } | undefined {
  const backend = bundledServerIn(values);
  if (!backend || getNode(values, bundledPath(backend, 'existingSecret'))) return undefined;
  return { backend, name: passwordSecretName(release, backend) };
}

export const passwordSecretName = (release: string, server: ServerName): string =>
  `${release}-bundled-${server}`;

/** Returns the paths at which the values name the user's own server. */
export function addressPaths(values: Tree, server: ServerName): Path[] {
  return ['url', 'existingSecret']
    .map((key) => ['dispatch', server, key])
    .filter((path) => getNode(values, path));
}

/**
 * Clears the choice of server that a later layer replaces: an address turns the bundled server off,
 * and the bundled server removes the address.
 */
export function withoutReplacedServer(below: Tree, later: Tree): Tree {
  return serverNames.reduce((values, server) => {
    if (isBundled(later, server))
      return addressPaths(values, server).reduce<Tree>(
        (cleared, path) => setNode(cleared, path, ''),
        values,
      );
    return isBundled(values, server) && addressPaths(later, server).length > 0
      ? setNode(values, bundledPath(server, 'enabled'), false)
      : values;
  }, below);
}

/** Returns the path of a bundled server's resources, or of XERV's if no server is given. */
export const resourcesPath = (server: ServerName | undefined): Path =>
  server ? bundledPath(server, 'resources') : ['resources'];
