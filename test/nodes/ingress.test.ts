// @module-tag extended
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runOrThrow } from '../../scripts/run.mjs';
import { describeCluster } from '../support/cluster.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { xervImages } from './support/image.ts';
import { openPlace } from './support/xerv.ts';

const timeout = 600_000;
const requestsPerSecond = 4;
/** Traefik learns of a change a moment after the command that made it. */
const patience = { timeout: 60_000, interval: 1000 };

/** Puts a new certificate into the Secret `xerv-tls`. It is its own authority. Returns its file. */
async function storeCertificate(place: Workplace, host: string): Promise<string> {
  const certificate = join(place.directory, `${host}.crt`);
  const key = join(place.directory, `${host}.key`);
  await runOrThrow('openssl', [
    ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'],
    ...['-subj', `/CN=${host}`, '-addext', `subjectAltName=DNS:${host}`, '-days', '90'],
    ...['-keyout', key, '-out', certificate],
  ]);
  await place.kubectl('delete', 'secret', 'xerv-tls', '--ignore-not-found');
  await place.kubectl('create', 'secret', 'tls', 'xerv-tls', '--cert', certificate, '--key', key);
  return certificate;
}

/** Repeats a request for as long as `work` runs. Returns each answer's status and error. */
async function repeatDuring(
  curl: string,
  request: readonly string[],
  url: string,
  work: () => Promise<void>,
): Promise<string[]> {
  // curl sends one request for each number of the range, and leaves the fragment out.
  const urls = `${url}#[1-${(requestsPerSecond * timeout) / 1000}]`;
  const report = '%{stderr}%{http_code}%{errormsg}\\n';
  const args = [...request, '--rate', `${requestsPerSecond}/s`, '--write-out', report, urls];
  const sender = spawn(curl, args, { stdio: ['ignore', 'ignore', 'pipe'], timeout });
  const output = text(sender.stderr);
  await once(sender, 'spawn');
  try {
    await work();
    expect(sender.exitCode, 'curl must outlast the work').toBeNull();
  } finally {
    sender.kill();
  }
  // The signal may cut the last line short.
  return (await output).split('\n').slice(0, -1);
}

describeCluster('behind the real Traefik', (cluster) => {
  it('XERV answers through every change, and the probe names each fault', { timeout }, async () => {
    const place = await openPlace(cluster, { onTestFinished });
    const { namespace, run, kubectl } = place;
    const curl = join(dirname(cluster.tools.kubectl), 'curl');
    const node = join(dirname(cluster.tools.kubectl), 'node-in-network');
    await kubectl('create', 'namespace', namespace);
    const authority = await storeCertificate(place, 'localhost');
    const change = async (...args: string[]) => {
      const result = await run([...args, '--yes']);
      expect(result).toMatchObject({ code: 0 });
      return result.stdout;
    };
    const expectProbe = (code: number, result: object) =>
      vi.waitFor(async () => {
        const env = { NODE_EXTRA_CA_CERTS: authority };
        const status = await run(['status', '--probe', '--output=json'], { node, env });
        expect(JSON.parse(status.stdout).probe).toMatchObject({ results: [result], notes: [] });
        expect(status.code).toBe(code);
      }, patience);

    const installed = await change(
      ...['install', '--preset=evaluation', '--require-api-key', '--ingress-class=traefik'],
      ...['--ingress-host=localhost', '--ingress-tls-secret=xerv-tls'],
    );
    const [, url] = /From outside +(\S+)/.exec(installed) ?? [];
    expect(url, installed).toBe('https://localhost');
    await expectProbe(0, { url, xerv: 'answers', access: 'key' });
    const key = (await run(['api-key'])).stdout.trim();
    const request = ['-s', '--max-time', '30', '--cacert', authority, '-H', `X-API-Key: ${key}`];
    const statusUrl = `${url}/api/v1/status`;
    const answer = await runCommand(curl, [...request, statusUrl]);
    expect(answer.stdout).toContain('"status":"running"');

    const listPods = async () =>
      (await kubectl('get', 'pods', '--output=name')).stdout.trim().split('\n');
    const answers = await repeatDuring(curl, request, statusUrl, async () => {
      const upgrade = ['upgrade', `--image=${xervImages.crate[1]}`];
      for (const command of [upgrade, ['restart'], ['rollback', '1']]) {
        const oldPods = await listPods();
        await change(...command);
        await vi.waitFor(async () => {
          const pods = await listPods();
          expect(pods.filter((pod) => oldPods.includes(pod))).toEqual([]);
        }, patience);
      }
    });
    expect(answers.filter((status) => status !== '200')).toEqual([]);
    expect(answers.length).toBeGreaterThan(30);

    await change('upgrade', '--set=ingress.path=/xerv');
    await expectProbe(1, { url: `${url}/xerv`, xerv: 'unreachable', cause: 'path' });

    await change(
      'upgrade',
      '--set=ingress.path=/',
      '--no-require-api-key',
      '--confirm=xerv:access',
    );
    await expectProbe(0, { url, xerv: 'answers', access: 'open' });

    await kubectl('scale', 'deployment', 'xerv', '--replicas=0');
    // Traefik answers 503 while the last pod stops, and 404 once it is gone.
    await kubectl('wait', '--for=delete', 'pods', '--all', '--timeout=60s');
    await expectProbe(1, { url, cause: 'no-pod', message: expect.stringContaining('404') });

    await storeCertificate(place, 'another-host.test');
    await expectProbe(1, { url, xerv: 'unreachable', cause: 'certificate' });
  });
});
