import { type ServerName, serverOf, urlKey } from '../../base/backends.ts';
import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { ReleaseName } from '../../release/target.ts';
import { isBundled } from '../../values/bundled-server.ts';
import { databaseOf, kedaParameters } from '../../values/keda-access.ts';
import { type Layer, type Layers, userValues } from '../../values/layers.ts';
import { coalesce } from '../../values/merge.ts';
import { SecretMaterial } from '../../values/secret-material.ts';
import { newSecretName, type PlannedSecret } from '../../values/secrets.ts';
import { getNode, type Path, type Tree } from '../../values/tree.ts';

interface Drafted {
  readonly layers: Layers;
  readonly secrets: readonly PlannedSecret[];
}

const triggers: Readonly<Record<ServerName, { readonly path: Path; readonly address: string }>> = {
  redis: { path: ['keda', 'triggers', 'redisStreams'], address: 'address' },
  nats: { path: ['keda', 'triggers', 'natsJetstream'], address: 'monitoringEndpoint' },
};

/**
 * Gives KEDA access to the server whose URL is in a Secret: it plans a Secret with address and credentials
 * as separate keys, from which the chart makes a TriggerAuthentication. If the values hold the URL, the
 * chart needs no such Secret. The user's own settings for KEDA win.
 */
export async function giveKedaAccess(
  api: ReadApi,
  target: ReleaseName,
  drafted: Drafted,
  defaults: Tree,
  signal: AbortSignal,
): Promise<Drafted> {
  const values = coalesce(defaults, userValues(drafted.layers));
  const read = (...path: Path) => getNode(values, path);
  const server = serverOf(read('dispatch', 'backend'));
  if (!server || read('keda', 'enabled') !== true) return drafted;
  const urlSecret = read('dispatch', server, 'existingSecret');
  const { path, address } = triggers[server];
  if (read(...path, 'enabled') === false) return drafted;

  const kedaSecret = read(...path, 'authentication', 'existingSecret');
  if (isBundled(values, server)) {
    // The live values may still point KEDA at the previous server.
    if (typeof kedaSecret !== 'string' || !isGeneratedName(kedaSecret, target, server))
      return drafted;
    const replaces = [
      [...path, 'authentication'],
      [...path, 'metadata', 'databaseIndex'],
    ];
    const cleared: Layer = { origin: { kind: 'secret', secret: kedaSecret }, values: {}, replaces };
    return { ...drafted, layers: [...drafted.layers, cleared] };
  }

  const isSetByUser =
    read(...path, address) !== '' ||
    getNode(values, [...path, 'authentication', 'authenticationRef', 'name']) !== undefined ||
    (typeof kedaSecret === 'string' &&
      kedaSecret !== '' &&
      !isGeneratedName(kedaSecret, target, server));
  if (typeof urlSecret !== 'string' || urlSecret === '' || isSetByUser) return drafted;

  const dataOf = async (name: string) => {
    const found = await readSecret(api, target.namespace, name, signal);
    return found.ok ? found.value.data : {};
  };
  const planned = drafted.secrets.find(({ name, exists }) => name === urlSecret && !exists);
  const key = String(read('dispatch', server, 'existingSecretKey') || urlKey);
  const urlSecretData = planned ? {} : await dataOf(urlSecret);
  const url = planned?.pending.material.reveal() ?? secretText(urlSecretData[key]);
  // XV-202 reports a missing or unreadable Secret.
  if (url === '') return drafted;

  const parameters = kedaParameters(server, url, target.namespace);
  const hasAllParameters = (data: Readonly<Record<string, string>>) =>
    Object.entries(parameters).every(
      ([name, value]) => data[name] === Buffer.from(value).toString('base64'),
    );
  // An earlier URL may have left its database in the live values.
  const formerDatabase = read(...path, 'metadata', 'databaseIndex');
  const database = server === 'redis' ? databaseOf(url) : '0';
  const metadata: Tree =
    String(formerDatabase ?? '0') === database ? {} : { metadata: { databaseIndex: database } };
  const withReferenceTo = (name: string, secrets = drafted.secrets): Drafted => ({
    layers: [...drafted.layers, referenceTo(name, path, Object.keys(parameters), metadata)],
    secrets,
  });

  if (planned || hasAllParameters(urlSecretData)) return withReferenceTo(urlSecret);
  if (
    typeof kedaSecret === 'string' &&
    kedaSecret !== '' &&
    hasAllParameters(await dataOf(kedaSecret))
  )
    return withReferenceTo(kedaSecret);
  const name = newSecretName(target.release, server);
  const pending = { backend: server, name, key: urlKey, material: new SecretMaterial(url) };
  return withReferenceTo(name, [...drafted.secrets, { name, pending, exists: false }]);
}

/** Whether this program generated a Secret's name in an earlier change. */
function isGeneratedName(name: string, { release }: ReleaseName, server: ServerName): boolean {
  return name.startsWith(`${release}-${server}-`) && /-[0-9a-f]{8}$/.test(name);
}

function referenceTo(name: string, path: Path, keys: readonly string[], metadata: Tree): Layer {
  const secretKeys = Object.fromEntries(keys.map((key) => [key, key]));
  const authentication: Tree = { existingSecret: name, secretKeys };
  const values = [...path].reduceRight<Tree>((inner, part) => ({ [part]: inner }), {
    authentication,
    ...metadata,
  });
  return {
    origin: { kind: 'secret', secret: name },
    values,
    replaces: [[...path, 'authentication', 'secretKeys']],
  };
}
