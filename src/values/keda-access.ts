import { defaultPort, type ServerName } from '../base/backends.ts';
import { decode, findUserInfo } from '../base/url-credentials.ts';

/** Port of the NATS monitoring endpoint, which KEDA queries. */
const natsMonitoringPort = 8222;

/**
 * KEDA's triggers accept no URL. Converts one to the parameters of a TriggerAuthentication.
 * @param url may contain a password; of several URLs the first is used
 * @param namespace where the URL is used: KEDA runs in another one, so it needs full names
 */
export function kedaParameters(
  server: ServerName,
  url: string,
  namespace: string,
): Readonly<Record<string, string>> {
  const [user] = findUserInfo(url);
  const [scheme = ''] = url.trim().split('://');
  const from = user ? user.end + 1 : url.indexOf('://') + 3;
  const [hostAndPort = ''] = url.slice(from).split(/[,/?#\s]/);
  const [, name = '', port] = /^(\[[^\]]*\]|[^:]*)(?::(\d+))?$/.exec(hostAndPort) ?? [];
  const host = /^[^.[]+$/.test(name) ? `${name}.${namespace}.svc` : name;
  if (server === 'nats') return { natsServerMonitoringEndpoint: `${host}:${natsMonitoringPort}` };
  const userInfo = user ? url.slice(user.start, user.end) : '';
  const [username = ''] = userInfo.split(':', 1);
  const password = userInfo.slice(username.length + 1);
  return {
    address: `${host}:${port ?? defaultPort(server)}`,
    ...(username && { username: decode(username) }),
    ...(password && { password: decode(password) }),
    ...(scheme === 'rediss' && { tls: 'enable' }),
  };
}

/** The number of the Redis database in a URL. KEDA reads it only from the trigger, not from a Secret. */
export function databaseOf(url: string): string {
  const [user] = findUserInfo(url);
  const afterUserInfo = user ? url.slice(user.end + 1) : url.replace(/^[^:]*:\/\//, '');
  return /^[^,/?#\s]*\/(\d+)(?=[,/?#\s]|$)/.exec(afterUserInfo)?.[1] ?? '0';
}
