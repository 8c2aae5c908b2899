import { findFreePorts } from '../../../scripts/control-plane/processes.mjs';
import { ensureDebianProgram } from '../../support/debian-programs.ts';
import { runCommand } from '../../support/run-command.ts';
import type { AddOnCluster } from './add-on-cluster.ts';

export interface RedisServer {
  readonly port: number;
  /** Runs a command, such as `XADD`, and returns the reply. @throws with redis-cli's error */
  readonly command: (...args: string[]) => Promise<string>;
}

/** A real Redis on the loopback interface, with an optional password. */
export async function startRedis(cluster: AddOnCluster, password = ''): Promise<RedisServer> {
  const server = await ensureDebianProgram('redis-server');
  const client = await ensureDebianProgram('redis-cli');
  const [port = 0] = await findFreePorts(1);
  const redis = cluster.start({
    name: `redis-${port}`,
    file: server.path,
    args: [
      ...['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no'],
      ...(password ? ['--requirepass', password] : []),
    ],
    env: server.env,
  });
  const command = async (...args: string[]) => {
    const all = ['-p', String(port), '-e', ...args];
    const { code, stdout, stderr } = await runCommand(client.path, all, {
      env: { ...client.env, REDISCLI_AUTH: password },
    });
    if (code !== 0) throw new Error(`redis-cli ${args[0]}: ${stderr}${stdout}`);
    return stdout.trim();
  };
  await redis.until('answer', async () => ((await command('PING')) === 'PONG' ? true : undefined));
  return { port, command };
}
