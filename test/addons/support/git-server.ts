import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { runCommand } from '../../support/run-command.ts';

export interface Repository {
  readonly url: string;
  /** Commits the whole directory to `main`. @returns the commit's id */
  readonly commit: () => Promise<string>;
}

export interface GitServer {
  /** Makes a repository of a directory, and serves it for reading. */
  readonly publish: (name: string, directory: string) => Promise<Repository>;
  readonly stop: () => void;
}

/** Git's own HTTP backend on the loopback address. */
export async function startGitServer(root: string): Promise<GitServer> {
  await mkdir(root);
  const server = createServer((request, response) => {
    serve(root, request, response).catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    async publish(name, directory) {
      const git = async (...args: string[]) => {
        const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
        const result = await runCommand('git', [...author, ...args], { cwd: directory });
        if (result.code !== 0) throw new Error(`git ${args.join(' ')}: ${result.stderr}`);
        return result.stdout.trim();
      };
      await git('init', '--initial-branch=main', `--separate-git-dir=${join(root, name)}.git`);
      return {
        url: `http://127.0.0.1:${port}/${name}.git`,
        async commit() {
          await git('add', '--all');
          await git('commit', '--allow-empty', '--message=Change XERV');
          return git('rev-parse', 'HEAD');
        },
      };
    },
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** The backend is a CGI program: it reads the request from variables, and prints headers and a body. */
async function serve(root: string, request: IncomingMessage, response: ServerResponse) {
  const { pathname, search } = new URL(request.url ?? '', 'http://127.0.0.1');
  const backend = spawn('git', ['http-backend'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: {
      PATH: process.env.PATH,
      GIT_PROJECT_ROOT: root,
      GIT_HTTP_EXPORT_ALL: '1',
      REQUEST_METHOD: request.method,
      PATH_INFO: pathname,
      QUERY_STRING: search.slice(1),
      CONTENT_TYPE: request.headers['content-type'],
      HTTP_CONTENT_ENCODING: request.headers['content-encoding'],
    },
  });
  request.pipe(backend.stdin).on('error', () => response.destroy());
  const output = await buffer(backend.stdout);
  const end = output.indexOf('\r\n\r\n');
  const lines = output.subarray(0, end).toString().split('\r\n');
  const { Status = '200', ...headers } = Object.fromEntries(lines.map((line) => line.split(': ')));
  response.writeHead(Number.parseInt(Status, 10), headers).end(output.subarray(end + 4));
}
