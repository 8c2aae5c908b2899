import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { run } from '../run.mjs';
import { ROLES } from './roles.mjs';

/**
 * Ports of the loopback interface that nobody listens on. They are held together until all are
 * known, so that they differ.
 * @param {number} count
 * @returns {Promise<number[]>}
 */
export async function findFreePorts(count) {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer();
      await new Promise((resolve, reject) => {
        server.on('error', reject);
        server.listen(0, '127.0.0.1', () => resolve(undefined));
      });
      return server;
    }),
  );
  const ports = servers.map((server) => {
    const address = server.address();
    if (!address || typeof address === 'string') throw new Error('no port was given');
    return address.port;
  });
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/**
 * Starts one role of the control plane, its output in a log file. It lives in a process group of
 * its own, so that the terminal's Ctrl+C does not reach it.
 * @param {{file: string, args: string[], directory: string, logFile: string,
 *   endsWithUs?: boolean}} options endsWithUs: it watches its standard input, which closes
 *   when this process ends, in whatever way
 * @returns {import('node:child_process').ChildProcess}
 */
export function spawnRole({ file, args, directory, logFile, endsWithUs = false }) {
  const log = openSync(logFile, 'a', 0o600);
  try {
    const child = spawn(file, args, {
      cwd: directory,
      detached: true,
      stdio: [endsWithUs ? 'pipe' : 'ignore', log, log],
      env: { ...roleEnvironment(), ...(endsWithUs ? { ENDS_WITH_STDIN: '1' } : {}) },
      windowsHide: true,
    });
    child.unref();
    const stdin = /** @type {import('node:net').Socket | null} */ (child.stdin);
    stdin?.unref();
    stdin?.on('error', () => {});
    return child;
  } finally {
    closeSync(log);
  }
}

/** Inherits nothing that could affect a role: no proxies, no kubeconfig, no etcd settings. */
function roleEnvironment() {
  const kept = ['PATH', 'TMPDIR', 'TEMP', 'TMP', 'SystemRoot', 'LANG', 'GOGC', 'GOMEMLIMIT'];
  return Object.fromEntries(
    kept.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])),
  );
}

/** @param {number} pid */
export function isAlive(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'EPERM';
  }
}

/**
 * The processes that are still alive and still ours. An id may have been reused, and we never kill
 * another process.
 * @param {readonly number[]} pids
 * @param {string} directory of the control plane
 * @returns {Promise<number[]>}
 */
export async function findOwnProcesses(pids, directory) {
  const alive = pids.filter((pid) => Number.isInteger(pid) && pid > 0 && isAlive(pid));
  if (alive.length === 0) return [];
  const { stdout } = await listCommandLines(alive);
  return stdout.split(/\r?\n/).flatMap((line) => {
    const [, pid, command = ''] = /^\s*(\d+)\s+(.*)$/.exec(line) ?? [];
    return alive.includes(Number(pid)) && isRoleIn(directory, command) ? [Number(pid)] : [];
  });
}

/**
 * Prints a line for each process: its id and its command line. One that has ended has no arguments.
 * @param {readonly number[]} pids
 */
async function listCommandLines(pids) {
  // Node's slim images have no ps, and Alpine's ps lacks -p.
  if (process.platform === 'linux') {
    const lines = pids.map(async (pid) => {
      const command = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
      return `${pid} ${command.replace(/[\0\n]/g, ' ')}`;
    });
    return { stdout: (await Promise.all(lines)).join('\n') };
  }
  if (process.platform !== 'win32')
    return run('ps', ['-ww', '-o', 'pid=,args=', '-p', pids.join(',')], { capture: true });
  const filter = pids.map((pid) => `ProcessId=${pid}`).join(' OR ');
  const script = [
    '[Console]::OutputEncoding = [Text.Encoding]::UTF8;',
    `Get-CimInstance Win32_Process -Filter '${filter}' |`,
    "ForEach-Object { [Console]::WriteLine([string]$_.ProcessId + ' ' + $_.CommandLine) }",
  ].join(' ');
  return run('powershell', ['-NoProfile', '-NonInteractive', '-Command', script], {
    capture: true,
  });
}

/**
 * The directory alone proves nothing: the user's kubectl or editor names it, too.
 * @param {string} directory
 * @param {string} command
 */
function isRoleIn(directory, command) {
  const line = command.replaceAll('"', '').replaceAll('\\', '/');
  const path = directory.replaceAll('\\', '/');
  // The add-ons get no further argument.
  const runs = (/** @type {string} */ folder) =>
    `${line} `.includes(`/${folder}/main.mjs ${path} `);
  if (runs('simulation') || runs('add-ons')) return true;
  const [, program = ''] = /([^/]+?)(?:\.exe)? --/.exec(line) ?? [];
  return Object.hasOwn(ROLES, program) && line.includes(`=${path}/`);
}

/**
 * Ends the processes and waits until they are gone.
 * @param {readonly number[]} pids
 * @param {string} directory of the control plane; other processes are left alone
 */
export async function endProcesses(pids, directory) {
  for (let own = await findOwnProcesses(pids, directory); own.length > 0;) {
    // SIGKILL at once: there is nothing to save, and the API server shuts down slowly.
    for (const pid of own) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // It has already exited.
      }
    }
    await sleep(20);
    own = await findOwnProcesses(own, directory);
  }
}
