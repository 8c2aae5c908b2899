// @module-tag extended
import { once } from 'node:events';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { listenPorts } from '../../src/cluster/objects/ingress-tls.ts';
import { findBrokenWords } from '../support/broken-words.ts';
import { describeCluster, kubectl, type SharedCluster } from '../support/cluster.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { wholeNumber } from '../support/whole-number.ts';
import { runWizard } from '../support/wizard.ts';

/**
 * A seed fixes the keys, the terminal's size, and whether a release runs.
 * The defaults are fixed: a gate must not fail by chance.
 */
const settings = {
  count: wholeNumber('WIZARDS', 4),
  firstSeed: wholeNumber('WIZARDS_SEED', 1),
  keys: wholeNumber('WIZARDS_KEYS', 12),
};

/** Leaves out what consents or writes: `y`, the `v` of a typed release name, and `w`, which saves. */
const key = fc.oneof(
  { weight: 3, arbitrary: fc.constant('enter') },
  { weight: 3, arbitrary: fc.constantFrom('down', 'down', 'up', 'page-down', 'escape') },
  { weight: 2, arbitrary: fc.constantFrom(...'abcdefghijklmnopqrstuxz?0123456789/-. ') },
);

/** The keys of a screen that waits for one. */
const question = /esc \w+|any other key closes this/;
/** The name on the left, and the cluster once, at the right edge. */
const headerAt = (columns: number) => new RegExp(`^(?=.{${columns - 1}}\n) XERV +\\S+( \\S+)*\n`);
/** Ink writes this to standard error when the process ends. */
const showCursor = '\u001b[?25h';
const wideColumns = 160;
const releaseNamespace = 'running';

interface Size {
  readonly columns: number;
  readonly rows: number;
}

describeCluster('random keys in the wizard', (shared) => {
  // On the shared cluster, the keys could reach another test's release and test its address.
  let cluster: SharedCluster;
  useOwnCluster(shared, (own) => (cluster = own), { nodes: { count: 3, zones: 3 } });
  const balancer = createServer((_, response) => response.end('{"service":"xerv"}'));
  let objects: string;

  beforeAll(async () => {
    await once(balancer.listen(0, 'localhost'), 'listening');
    await installRelease(cluster, (balancer.address() as AddressInfo).port);
    objects = await listObjects(cluster);
  });
  afterAll(() => void balancer.close());

  for (let seed = settings.firstSeed; seed < settings.firstSeed + settings.count; seed += 1) {
    const size = seed % 2 === 1 ? { columns: 80, rows: 24 } : { columns: 60, rows: 20 };
    const isRunning = seed % 4 < 2;
    const name = `seed ${seed}, ${isRunning ? 'a running release' : 'an install'} at ${size.columns}x${size.rows}`;
    const timeout = 300_000 + settings.keys * 10_000;
    it.concurrent(`${name}: change nothing, keep the screen whole, and Esc leaves`, {
      timeout,
    }, async ({ onTestFinished }) => {
      const namespace = isRunning ? releaseNamespace : 'empty';
      const place = await openWorkplace(cluster, namespace, { onFinished: onTestFinished });
      await writeFile(join(place.directory, 'hello.yaml'), pipeline);
      let keys: readonly string[] = await fc.sample(key, { seed, numRuns: settings.keys });
      while (keys.length > 0) keys = await pressKeys(place, size, keys);
      expect(await readdir(place.directory)).not.toContain('xerv-values.yaml');
      expect(await listObjects(cluster)).toBe(objects);
    });
  }
});

/** Installs a release with a key, a pipeline, and an Ingress whose only address is this port. */
async function installRelease(cluster: SharedCluster, port: number): Promise<void> {
  const ingressClass = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: 'alb' },
    spec: { controller: 'ingress.k8s.aws/alb' },
  };
  await kubectl(cluster, ['create', '-f', '-'], { input: JSON.stringify(ingressClass) });
  const annotations = {
    [listenPorts]: JSON.stringify([{ HTTP: port }]),
    'alb.ingress.kubernetes.io/target-type': 'ip',
  };
  const { run, directory } = await openWorkplace(cluster, releaseNamespace, {
    onFinished: () => {},
  });
  try {
    const args = [
      ...['install', '--preset=evaluation', '--pipeline=-', '--require-api-key', '--yes'],
      ...['--expose=ingress', '--ingress-host=localhost', '--ingress-class=alb'],
      `--set-json=ingress.annotations=${JSON.stringify(annotations)}`,
    ];
    const installed = await run(args, { input: pipeline });
    expect(installed.code, installed.stdout + installed.stderr).toBe(0);
    const { outside } = JSON.parse((await run(['status', '-o', 'json'])).stdout);
    expect(outside.urls).toEqual([`http://localhost:${port}`]);
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function listObjects(cluster: SharedCluster): Promise<string> {
  const kinds = 'namespaces,deployments,statefulsets,services,ingresses,secrets,pvc';
  const columns = 'custom-columns=:.kind,:.metadata.name,:.metadata.uid,:.metadata.generation';
  const { code, stdout, stderr } = await kubectl(cluster, ['get', kinds, '-A', '-o', columns]);
  expect(code, stderr).toBe(0);
  return stdout;
}

/**
 * Starts a wizard, presses the keys, and leaves it with Esc.
 * @returns the keys that are left if one of them has ended the wizard
 */
async function pressKeys(
  place: Workplace,
  { columns, rows }: Size,
  keys: readonly string[],
): Promise<readonly string[]> {
  const stderrFile = join(place.directory, 'stderr.log');
  const wizard = runWizard(place, ['--fresh'], { columns, rows, stderrFile });
  const pressed: string[] = [];
  const report = () => `after the keys ${JSON.stringify(pressed)}:\n${wizard.visible()}\n`;
  const until = (check: (screen: string) => void) =>
    vi.waitFor(() => wizard.hasEnded() || check(wizard.visible()), 60_000);
  /** Many keys change nothing. A question in a new width shows that the key was read. */
  const drawAt = async (width: number) => {
    if (!wizard.hasEnded()) wizard.resize(width, rows);
    await until((screen) => {
      expect(screen, `no header ${report()}`).toMatch(headerAt(width));
      expect(screen, `no question ${report()}`).toMatch(question);
    });
    return wizard.visible();
  };
  const press = async (one: string) => {
    const before = wizard.visible();
    pressed.push(one);
    await wizard.on(/./, one);
    if (one === 'escape')
      await until((screen) =>
        expect(screen !== before && question.test(screen), report()).toBe(true),
      );
    const wide = await drawAt(wideColumns);
    await drawAt(columns);
    // A list can take the new width one frame later than the header.
    await until((screen) =>
      expect(findBrokenWords(screen, wide, columns), `broken words ${report()}`).toEqual([]),
    );
    const stderr = await readFile(stderrFile, 'utf8');
    expect(stderr.replace(showCursor, ''), `standard error ${report()}`).toBe('');
  };
  try {
    await wizard.on(question);
    const rest = [...keys];
    while (rest.length > 0 && !wizard.hasEnded()) {
      const [one = ''] = rest.splice(0, 1);
      // Quitting would spend the run on starts.
      const quits = ['escape', 'q'].includes(one) && wizard.visible().includes('esc quit');
      await press(quits ? 'up' : one);
    }
    for (let presses = 0; !wizard.hasEnded() && presses < 60; presses += 1) await press('escape');
    expect(wizard.hasEnded(), `no way out ${report()}`).toBe(true);
    expect(await wizard.exit, report()).toMatchObject({ code: 130 });
    return rest;
  } finally {
    if (!wizard.hasEnded()) process.kill(wizard.pid);
  }
}
