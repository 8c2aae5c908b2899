import { expect, test } from 'vitest';
import { describeResult } from '../../../src/apply/describe-result.ts';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import type { InstallChange } from '../../../src/release/types.ts';

const manifestOf = (tag: string) =>
  new Manifest(
    `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: xerv }, spec: { template: { spec: { containers: [{ name: xerv, image: "xerv:${tag}" }] } } } }`,
  );
const row = (label: string, before: string, after: string, amounts = {}) => ({
  notes: { summary: [{ id: label.toLowerCase(), label, before, after, ...amounts }] },
});

test.each([
  ['Upgraded to 0.3.0.', { manifest: manifestOf('0.3.0'), ...row('Version', '0.2.0', '0.3.0') }],
  ['Downgraded to 0.1.0.', { manifest: manifestOf('0.1.0') }],
  ['Switched to 0.1.0.', { manifest: manifestOf('0.1.0'), workingRevision: 1 }],
  ['Switched to 0.2.0-9-gabc1234.', { manifest: manifestOf('0.2.0-9-gabc1234') }],
  ['Switched to 0.2.', { manifest: manifestOf('0.2'), running: manifestOf('0.2.1').objects }],
  ['Volumes grew to 80Gi.', row('Volumes', '50Gi', '80Gi', { grows: true })],
  ['Volumes: none → 80Gi.', row('Volumes', 'none', '80Gi')],
  ['Scaled to 5 replicas.', row('Replicas', '3', '5', { replicas: 5 })],
  ['The chart is now 0.6.0.', row('Chart', '0.5.0', '0.6.0')],
  ['Changed priorityClassName.', { values: { priorityClassName: 'high' } }],
  [
    'Changed a, b.c and d.',
    { values: { a: { x: 1, y: 1, z: 1 }, b: { c: { x: 1, y: 1 } }, d: 1 } },
  ],
  ['Applied the current settings again.', {}],
])('an upgrade ends with "%s"', (sentence, fields) => {
  const manifest = manifestOf('0.2.0');
  const live = { revision: 2, values: {}, manifest };
  const change = {
    action: 'upgrade',
    target: { context: 'lab' },
    live,
    running: manifest.objects,
    manifest,
    values: {},
    secrets: [],
    workingRevision: 2,
    notes: {},
    ...fields,
  };
  expect(describeResult(change as unknown as InstallChange)).toEqual([sentence]);
});

test('does not report a class as changed while the PVCs keep theirs', () => {
  const manifest = manifestOf('0.2.0');
  const change = {
    action: 'upgrade',
    target: { context: 'lab' },
    live: { revision: 1, values: {}, manifest },
    running: manifest.objects,
    manifest,
    secrets: [],
    notes: {
      summary: [{ id: 'volumes', label: 'Volumes', before: '', after: 'class fast-ssd' }],
      keptVolumes: ['3 existing volumes keep class standard.'],
    },
  };
  expect(describeResult(change as unknown as InstallChange)).toEqual([
    'Changed the settings for new volumes.',
    ...change.notes.keptVolumes,
  ]);
});
