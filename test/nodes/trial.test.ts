// @module-tag extended
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { stepsDone } from '../support/guided.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { apply } from '../support/pods.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { makeStrict, restrictedContext } from '../support/strict-namespace.ts';
import { xervImages } from './support/image.ts';
import { registries, registryLogin } from './support/registry.ts';
import { openPlace } from './support/xerv.ts';

const goodImage = `${registries.private}/xerv:0.1.1`;
const goodProxy = `${registries.private}/haproxy:next`;

const sidecar = (image: string) => {
  const command = ['sleep', 'infinity'];
  const container = { name: 'own', image, command, securityContext: restrictedContext };
  return `--set-json=extraContainers=${JSON.stringify([container])}`;
};
const goodSidecar = `${registries.open}/haproxy:next`;

/** Only this test's pods ask for this resource, so it fills a node for no other test. */
const seat = 'test.xerv.io/seat';

const releases = [
  {
    name: 'one volume',
    install: ['--persistence', '--require-api-key', `--set-json=resources.limits={"${seat}":1}`],
    fillsNode: true,
    misplaced: 'hunter2',
    upgrade: [`--set=auth.image=${goodProxy}`, sidecar(goodSidecar)],
    tried: 'image, proxy image, image of own and pipeline',
    images: [goodImage, goodProxy, goodSidecar],
  },
  {
    name: 'Raft',
    // The trial takes XERV's own resources here, and other tests share the nodes.
    install: ['--preset=production-raft', '--replicas=3', '--set=resources.requests.cpu=100m'],
    fillsNode: false,
    misplaced: '90817263',
    upgrade: [],
    tried: 'image and pipeline',
    images: [goodImage, goodImage, goodImage],
  },
];

type Mistake = readonly [flag: string, said: RegExp];

const typo: Mistake = [
  `--image=${registries.open}/xerv:0.1.11`,
  /the registry has no image \S+:0\.1\.11/,
];
const mistakes: Mistake[] = [
  typo,
  [sidecar(`${registries.open}/haproxy:nxet`), /the registry has no image \S+:nxet/],
  // No test pulls this tag with a login, after which a node would have it.
  [`--image=${registries.private}/xerv:0.1.0`, /denies access to \S+: it needs credentials/],
  [`--image=${xervImages.foreign[0]}`, /is not built for this node’s architecture/],
  ['--pipeline=broken.yaml', /XERV rejected the pipeline: triggers: .*expected a sequence/],
];

const pullSecret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'login' },
  type: 'kubernetes.io/dockerconfigjson',
  stringData: {
    '.dockerconfigjson': JSON.stringify({ auths: { [registries.private]: registryLogin } }),
  },
};

/** A field of each pod that is not being deleted, as a Go template prints it. */
async function readPods({ kubectl }: Workplace, field: string): Promise<string> {
  const template = `{{range .items}}{{if not .metadata.deletionTimestamp}}${field}{{end}}{{end}}`;
  return (await kubectl('get', 'pods', `--template=${template}`)).stdout;
}

/** Everything that a failed trial must leave as it is. A container's state holds the time of its start. */
async function stateOf(place: Workplace) {
  const containers = '{{range .status.containerStatuses}}{{.ready}} {{.state}} {{end}}';
  return {
    pods: await readPods(place, `{{.metadata.uid}} ${containers}`),
    secrets: (await place.kubectl('get', 'secrets', '-o', 'name')).stdout,
    values: await readFile(join(place.directory, 'xerv-values.yaml'), 'utf8'),
  };
}

async function setSeats({ kubectl }: Workplace, nodes: string, count: number): Promise<void> {
  const seats = { [seat]: String(count) };
  const patch = JSON.stringify({ status: { capacity: seats, allocatable: seats } });
  const { code, stderr } = await kubectl(
    ...['patch', 'nodes', ...nodes.split(' '), '--subresource=status', '-p', patch],
  );
  if (code !== 0) throw new Error(stderr);
}

/** The events of trial pods, each as its reason, its container and its message. */
async function trialEvents({ kubectl }: Workplace): Promise<string> {
  const line = '{{.involvedObject.name}} {{.reason}} {{.involvedObject.fieldPath}} {{.message}}';
  const { stdout } = await kubectl('get', 'events', `--template={{range .items}}${line}\n{{end}}`);
  return stdout.match(/(?<=^xerv-trial-\w+ ).*/gm)?.join('\n') ?? '';
}

describeCluster(
  'the trial with real containers and a real registry, in a strict namespace',
  (cluster) => {
    it.concurrent.for(releases)(
      'keeps the pods of $name through every mistake, and lets a good upgrade pass',
      async ({ install, fillsNode, misplaced, upgrade, tried, images }, {
        expect,
        onTestFinished,
      }) => {
        const place = await openPlace(cluster, { onTestFinished });
        const { run, directory, namespace } = place;
        await writeFile(join(directory, 'broken.yaml'), `name: hello\ntriggers: ${misplaced}\n`);
        await writeFile(join(directory, 'hello.yaml'), pipeline);
        await makeStrict(cluster, namespace, 'team');
        if (fillsNode) await setSeats(place, 'node-1 node-2 node-3', 2);
        const values = '--set=shutdownDelaySeconds=0,commonLabels.team=orders';
        const installed = await run(['install', ...install, values, '--yes']);
        expect(installed).toMatchObject({ code: 0 });
        await apply(cluster, namespace, pullSecret);
        const before = await stateOf(place);
        expect(before.pods).toContain('true map[running:');

        const expectHarmless = async ([flag, said]: Mistake) => {
          const failed = await run(['upgrade', flag, '--yes']);
          expect(failed).toMatchObject({ code: 4, stdout: expect.stringMatching(said) });
          expect(failed.stdout).toContain('XERV was not touched');
          expectNoSecret(failed, misplaced);
          expect(await stateOf(place)).toEqual(before);
        };
        for (const mistake of mistakes) await expectHarmless(mistake);
        if (fillsNode) {
          await setSeats(place, await readPods(place, '{{.spec.nodeName}}'), 1);
          await expectHarmless(typo);
          expect(await trialEvents(place)).toContain(`OutOf${seat}`);
          await setSeats(place, 'node-1 node-2 node-3', 2);
        }

        const good = [`--image=${goodImage}`, '--image-pull-secret=login', '--pipeline=hello.yaml'];
        const upgraded = await run(['upgrade', ...good, ...upgrade, '--yes', '--output=json']);
        expect(upgraded).toMatchObject({ code: 0 });
        expect(stepsDone(upgraded.stdout)[0]).toBe(`try the new ${tried} in a short-lived pod`);
        expect(upgraded.stdout).not.toContain("without the trial's answer");
        const running = await readPods(place, '{{range .spec.containers}}{{.image}} {{end}}');
        expect(running.trim().split(' ')).toEqual(images);
        const events = await trialEvents(place);
        expect(events).not.toContain('Started spec.containers{own}');
        if (images.includes(goodSidecar))
          expect(events).toMatch(/^Failed spec.containers\{own} .*only-pulls-this-image/m);
      },
    );
  },
);
