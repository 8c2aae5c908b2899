import { defaultPort, type ServerName, servers, urlKey } from '../../base/backends.ts';
import type { Problem } from '../../base/errors.ts';
import type { QuestionId } from '../../base/question-id.ts';
import { typedCommand } from '../../cli/own-command.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import { service } from '../../cluster/objects/objects.ts';
import { createFromPipe, secretCommand } from '../../cluster/secret-command.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { toKnownService } from '../../facts/reads/known-services.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { chain, mapCalls } from '../../shell/command.ts';
import { isSecretName } from '../../values/secret-name.ts';
import { urlProblem } from '../../values/server-url.ts';

const instanceLabel = 'app.kubernetes.io/instance';

/**
 * What to do about a Secret that should hold the URL of Redis or NATS, and does not. It may belong to the
 * server itself, so the URL goes into another one.
 * @returns a message, too, where the content explains the problem
 */
export async function adviseUrlSecret(
  api: ReadApi,
  target: CommandTarget,
  server: ServerName,
  { name: source, key }: { readonly name: string; readonly key: string },
): Promise<Partial<Problem>> {
  const found = await readSecret(api, target.namespace, source);
  if (!found.ok) return {};
  const { metadata, data } = found.value;
  const read = (name: string) => secretText(data[name]);
  const holder = Object.keys(data).find((name) => urlProblem(server, read(name)) === undefined);
  const using = (secretName: string) =>
    typedCommand(target, { [`${server}-secret` satisfies QuestionId]: [secretName] });
  if (holder) return { next: `Name the key that holds it: ${using(`${source}/${holder}`)}` };

  const { product, example } = servers[server];
  const name = `${target.release}-${server}-url`;
  const another = 'Create another Secret with the URL';
  const use = `Then name it: ${using(name)}`;
  const password = [key, ...Object.keys(data)].find(
    (one) => isSecretName(one) && /^(?!.*:\/\/)\S+$/.test(read(one)),
  );
  // NATS needs a user, too, and Windows has no file for standard input.
  if (!password || server !== 'redis' || process.platform === 'win32') {
    const { text, how } = secretCommand(target, { name, key: urlKey });
    return { next: `${another} (such as ${example}). ${how}\n${text}\n${use}` };
  }

  const knownHost = await findHost(api, target, server, metadata.labels[instanceLabel]);
  const host = knownHost ?? `HOST:${defaultPort(server)}`;
  // Not an argument of kubectlCommand, which would take the template for a password.
  const template = `redis://:{{index .data "${password}" | base64decode | urlquery}}@${host}`;
  const get = mapCalls(kubectlCommand(target, 'get', 'secret', source), (call) => ({
    ...call,
    args: [...call.args, '-o', `go-template=${template}`],
  }));
  const where = knownHost ? '' : `, with the address of your ${product} for HOST`;
  const isUrl = read(key).includes('://');
  return {
    ...(!isUrl && {
      message: `Secret ${source} holds only the password of ${product}, not its URL.`,
    }),
    next: `${another}${where}:\n${chain(get, '|', createFromPipe(target, { name, key: urlKey }))}\n${use}`,
  };
}

/** The Service of the release that made the Secret, or the only one. */
async function findHost(
  api: ReadApi,
  { namespace }: CommandTarget,
  server: ServerName,
  instance: string | undefined,
): Promise<string | undefined> {
  const query = instance ? labelQuery({ [instanceLabel]: instance }) : '';
  const services = await api.list(`${paths.services(namespace)}${query}`, service);
  const found = services.ok ? services.value.flatMap(toKnownService) : [];
  const [only, ...others] = found.filter(({ kind }) => kind === server);
  return only && others.length === 0 ? `${only.name}:${only.port}` : undefined;
}
