import { expect, test } from 'vitest';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import type { Snapshot } from '../../../src/release/rollout/snapshot.ts';
import { runningVersion, versionIn } from '../../../src/release/xerv-version.ts';

const specOf = (image: string) => ({ containers: [{ name: 'xerv', image }] });
const deployment = (image: string, labels = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'xerv', labels },
  spec: { template: { spec: specOf(image) } },
});
const canary = deployment('xerv:9.0.0', { 'xerv.io/track': 'canary' });
const digest = `sha256:${'ab'.repeat(32)}`;

test.each([
  ['mirror.example:5000/ml-rust/xerv:0.10', '0.10'],
  [`xerv:v0.2@${digest}`, 'v0.2'],
  [`localhost:5000/xerv@${digest}`, 'sha256:abababababab'],
])('%s is version %s, also beside a canary', (image, version) => {
  const text = [canary, deployment(image)].map((one) => JSON.stringify(one)).join('\n---\n');
  expect(versionIn(parseManifest(text))).toBe(version);
});

test('the running version comes from the ready pods, not from a failing rollout', () => {
  const pod = (tag: string, status: string) => ({
    metadata: {},
    spec: specOf(`xerv:${tag}`),
    status: { phase: 'Running', conditions: [{ type: 'Ready', status }] },
  });
  const versionWith = (...pods: object[]) =>
    runningVersion({
      workloads: [
        { live: canary, pods: [] },
        { live: deployment('xerv:0.2.0'), pods },
      ],
    } as unknown as Snapshot);
  expect(versionWith(pod('0.2.0', 'False'), pod('0.1.0', 'True'))).toBe('0.1.0');
  expect(versionWith()).toBe('0.2.0');
});
