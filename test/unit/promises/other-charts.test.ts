// A fork, or a copy of the chart, gets the safeguards of the bundled chart.
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import type { Tree } from '../../../src/values/tree.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { upstreamChart } from '../../support/plain-helm.ts';

const copy = `--chart ${join(root, 'charts/xerv')}`;
const flat = (text: string): string => text.replace(/\s+/g, ' ');

/** Returns the flags for a chart without a schema, which ignores most of our values. */
async function forkWith(
  { directory }: Lab,
  values: Tree,
  edit = (template: string) => template,
): Promise<string> {
  const chart = join(directory, 'fork');
  await cp(upstreamChart, chart, { recursive: true });
  for (const name of await readdir(join(chart, 'templates'))) {
    const path = join(chart, 'templates', name);
    await writeFile(path, edit(await readFile(path, 'utf8')));
  }
  await writeFile(join(directory, 'fork.yaml'), JSON.stringify(values));
  return `--chart ${chart} -f fork.yaml`;
}

const withLoadBalancer = (template: string) =>
  template.replace('spec:\n  selector:', 'spec:\n  type: LoadBalancer\n  selector:');

describe('a copy of the chart', () => {
  test.each([
    {
      harm: 'an open API',
      flags: '--set service.type=LoadBalancer,auth.enabled=false',
      code: 2,
      says: 'XV-701',
    },
    { harm: 'a new backend', flags: '--backend redis --redis-bundled', code: 2, says: 'XV-206' },
    { harm: 'a doomed pod', flags: '--set nodeSelector.pool=none', code: 3, says: 'XV-801' },
  ])('stops $harm, as the bundled chart does', { tags: 'slow' }, async ({ flags, code, says }) => {
    const { run } = await openLab('install --persistence');
    for (const chart of ['', copy]) {
      const result = await run(`upgrade ${chart} ${flags} --yes`);
      expect(result, result.text).toMatchObject({ code, writes: [] });
      expect(result.text).toContain(says);
    }
  });

  test('gets the same review', { tags: 'slow' }, async () => {
    const { run } = await openLab();
    const line =
      'install --backend raft --set replicaCount=3 --require-api-key --network-policy --dry-run';
    const review = async (chart: string) => (await run(`${line} ${chart}`)).stdout;
    expect(await review(copy)).toBe(await review(''));
  });

  test('gets only a warning from the other checks, also offline', async () => {
    const { run } = await openLab();
    const several = '--backend memory --replicas 2';
    expect((await run(`check ${several} --facts-out facts.json`)).code).toBe(3);
    for (const command of ['check --facts facts.json', 'render', 'install --yes']) {
      const { code, text } = await run(`${command} ${several} ${copy}`);
      expect(code, text).toBe(0);
      expect(flat(text)).toContain('The memory backend supports only one replica.');
    }
  });

  test('may have its own version numbers', { tags: 'slow' }, async () => {
    const { run, api } = await openLab('install');
    editRecord(api, 1, ({ chart }) => Object.assign(chart.metadata, { version: '9.0.0' }));
    expect((await run(`upgrade ${copy} --log-level debug --yes`)).code).toBe(0);
  });
});

describe('a fork', () => {
  test('is not protected by values that it ignores', async () => {
    const lab = await openLab();
    const istio = { authorizationPolicy: { enabled: true } };
    const values = {
      auth: { enabled: true },
      service: { type: 'LoadBalancer', loadBalancerSourceRanges: ['192.0.2.0/24'] },
      serviceMesh: { enabled: true, provider: 'istio', istio },
    };
    const fork = await forkWith(lab, values, withLoadBalancer);
    const { code, text, writes } = await lab.run(`install ${fork} --yes`);
    expect({ code, writes }, text).toEqual({ code: 2, writes: [] });
    expect(text).toContain('XV-701');
    expect(flat(text)).not.toMatch(/API key required|192\.0\.2\.0|Istio/);
  });

  test('is offered no fix that is already set', { tags: 'slow' }, async () => {
    const lab = await openLab();
    const check = `check ${await forkWith(lab, {}, withLoadBalancer)}`;
    expect((await lab.run(check)).text).toContain('Require an API key.');

    const { text } = await lab.run(`${check} --require-api-key`);
    expect(text).not.toContain('take updateStrategy out of the values');
    expect(text).not.toContain('Require an API key.');
    expect(flat(text)).toContain('auth.enabled is already set, but this chart may ignore it.');
  });

  test('has the backend that its pods name', { tags: 'slow' }, async () => {
    const lab = await openLab();
    const fork = await forkWith(lab, { queue: 'kafka' }, (template) =>
      template.replace('value: {{ .Values.dispatch.backend }}', 'value: {{ .Values.queue }}'),
    );
    const installed = await lab.run(`install ${fork} --yes`);
    expect(installed.text).toMatch(/Backend +kafka/);
    expect((await lab.run(`upgrade ${fork} --set image.tag=0.1.1 --yes`)).code).toBe(0);

    const { code, text } = await lab.run(`upgrade ${fork} --set queue=redis --yes`);
    expect(code, text).toBe(2);
    expect(flat(text)).toContain('The backend changes from kafka to redis.');
  });

  test('may give our values another shape', { tags: 'slow' }, async () => {
    const lab = await openLab();
    const fork = await forkWith(lab, {
      auth: 'oidc',
      extraEnv: { REGION: 'north' },
      extraContainers: '- name: relay',
      extraVolumes: [null],
      imagePullSecrets: ['registry'],
      ingress: { enabled: true, hosts: 'a.example', tls: true },
      service: { loadBalancerSourceRanges: '192.0.2.0/24' },
      tolerations: { spot: true },
      resources: 'small',
    });
    const changes = [`install ${fork}`, `upgrade ${fork} --set image.tag=0.1.0-b`, 'restart'];
    const lines = [...changes.map((line) => `${line} --yes`), `check ${fork}`, `render ${fork}`];
    for (const line of [...lines, 'status', 'history', 'rollback --dry-run']) {
      const { code, text } = await lab.run(line);
      expect(code, text).toBe(0);
      expect(text).not.toContain('crashed');
    }
  });
});
