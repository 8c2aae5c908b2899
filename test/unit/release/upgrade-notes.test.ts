import { describe, expect, test } from 'vitest';
import { bundledChartVersion } from '../../../src/base/bundled-chart.ts';
import { isNewer } from '../../../src/base/versions.ts';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import {
  type CarriedNote,
  carriedNotes,
  notesBetween,
  type ReleaseVersion,
} from '../../../src/release/upgrade-notes.ts';
import { chartDefaults } from '../../../src/values/chart-values.ts';
import { getNode, type Tree } from '../../../src/values/tree.ts';

function release(chartVersion: string, values: Tree = {}, image = 'xerv:0.1.0'): ReleaseVersion {
  const containers = `[{ name: proxy, image: proxy:9.9.9 }, { name: xerv, image: "${image}" }]`;
  const objects = parseManifest(
    `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: xerv }, spec: { template: { spec: { containers: ${containers} } } } }`,
  );
  return { chartVersion, values, objects };
}

const notes: readonly CarriedNote[] = [
  { of: 'chart', version: '0.2.0', note: 'two' },
  { of: 'chart', version: '0.3.0', note: 'three' },
  { of: 'chart', version: '0.3.0', note: 'three with keda', when: { 'keda.enabled': [true] } },
  { of: 'server', version: '0.2.0', note: 'server two' },
];
const between = (older: ReleaseVersion, newer: ReleaseVersion) =>
  notesBetween(older, newer, notes).map(({ note }) => note);

test('the notes of every version after the live one, up to the new one', () => {
  expect(between(release('0.1.0'), release('0.3.0'))).toEqual(['two', 'three']);
  expect(between(release('0.2.0'), release('0.3.0'))).toEqual(['three']);
  expect(between(release('0.1.0'), release('0.2.0'))).toEqual(['two']);
  expect(between(release('0.3.0'), release('0.3.0'))).toEqual([]);
  expect(between(release('0.3.0'), release('0.1.0'))).toEqual([]);
});

test('a condition must hold before and after the change', () => {
  const keda = { keda: { enabled: true } };
  expect(between(release('0.2.0', keda), release('0.3.0', keda))).toContain('three with keda');
  expect(between(release('0.2.0'), release('0.3.0', keda))).toEqual(['three']);
  expect(between(release('0.2.0', keda), release('0.3.0'))).toEqual(['three']);
});

describe('a newer server', () => {
  const chart = '0.3.0';
  test('brings its own notes', () => {
    const newer = release(chart, {}, 'ghcr.io:5000/xerv:v0.2.0@sha256:00');
    expect(between(release(chart), newer)).toEqual(['server two']);
  });

  test('is named if the chart does not know it', () => {
    const [note] = notesBetween(release(chart), release(chart, {}, 'xerv:0.1.1'), notes);
    expect(note).toMatchObject({ of: 'server', version: '0.1.1' });
    expect(note?.note).toBe('This chart has no notes on XERV 0.1.1.');
  });

  test('brings its notes in a build with a suffix, and a later build brings none', () => {
    const [first, later] = ['0.2.0-build.1', '0.2.0-build.2'];
    const running = (tag: string) => release(chart, {}, `xerv:${tag}`);
    expect(between(release(chart), running(first))).toEqual(['server two']);
    expect(between(running(first), running(later))).toEqual([]);
  });

  test('is not guessed from a tag that is not a version', () => {
    expect(between(release(chart), release(chart, {}, 'xerv:latest'))).toEqual([]);
    expect(between(release(chart), release(chart, {}, 'localhost:5000/xerv'))).toEqual([]);
  });
});

test.each(carriedNotes)('the chart’s note on $of $version: $note', ({ of, version, when = {} }) => {
  expect(version).toMatch(/^\d+\.\d+\.\d+$/);
  if (of === 'chart') expect(isNewer(version, bundledChartVersion)).toBe(false);
  for (const path of Object.keys(when))
    expect(getNode(chartDefaults, path.split('.')), path).toBeDefined();
});

test('KEDA’s new minimum is a note for releases that leave it to the chart, or want zero', () => {
  const noteFor = (keda: Tree) =>
    notesBetween(release('0.2.0', { keda }), release('0.3.0', { keda })).map(({ note }) => note);
  expect(noteFor({ enabled: true })).toEqual([expect.stringContaining('at least one replica')]);
  expect(noteFor({ enabled: true, minReplicaCount: 0 })).toEqual([
    expect.stringContaining('zero needs a schedule'),
  ]);
  const cron = [{ timezone: 'UTC', start: '0 8 * * *', end: '0 18 * * *', desiredReplicas: 1 }];
  expect(noteFor({ enabled: true, minReplicaCount: 0, triggers: { cron } })).toEqual([]);
  expect(noteFor({ enabled: true, minReplicaCount: 2 })).toEqual([]);
  expect(noteFor({ enabled: false })).toEqual([]);
});

test('only releases with a volume learn that their pods restart for /tmp/xerv', () => {
  const notesFor = (values: Tree) =>
    notesBetween(release('0.5.0', values), release('0.6.0', values)).filter(({ note }) =>
      note.includes('/tmp/xerv'),
    );
  const persistence = { enabled: true };
  expect(notesFor({ persistence })).toHaveLength(1);
  expect(notesFor({ dispatch: { backend: 'raft' } })).toHaveLength(1);
  expect(notesFor({ dispatch: { backend: 'raft' }, persistence })).toHaveLength(1);
  expect(notesFor({})).toEqual([]);
});

test('only releases with a global registry get its note', () => {
  const notesFor = (values: Tree) =>
    notesBetween(release('0.4.0', values), release('0.5.0', values)).filter(({ note }) =>
      note.startsWith('global.'),
    );
  expect(notesFor({ global: { imageRegistry: 'mirror.example' } })).toHaveLength(1);
  expect(notesFor({ global: { imageRegistry: '', imagePullSecrets: [] } })).toEqual([]);
});

test('only releases whose TLS entry gets hosts learn that cert-manager may replace the Secret', () => {
  const complete = [{ secretName: 'tls', hosts: ['a.example.com'] }];
  const objects = parseManifest(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Ingress',
      metadata: { name: 'xerv' },
      spec: { tls: complete },
    }),
  );
  const notesFor = (tls: Tree[]) => {
    const values = { ingress: { enabled: true, tls } };
    return notesBetween(release('0.6.0', values), {
      chartVersion: '0.7.0',
      values,
      objects,
    }).filter(({ note }) => note.includes('cert-manager'));
  };
  expect(notesFor([{ secretName: 'tls' }])).toHaveLength(1);
  expect(notesFor(complete)).toEqual([]);
});

test('only releases with objects in another namespace learn of their new names', () => {
  const withMonitors = (chartVersion: string, ...names: string[]): ReleaseVersion => ({
    chartVersion,
    values: {},
    objects: names.flatMap((name) =>
      parseManifest(`{ apiVersion: v1, kind: PodMonitor, metadata: { name: ${name} } }`),
    ),
  });
  const notesFor = (before: string[], after: string[]) =>
    notesBetween(withMonitors('0.14.0', ...before), withMonitors('0.15.0', ...after));
  expect(notesFor(['xerv'], ['xerv.team'])).toMatchObject([{ version: '0.15.0' }]);
  expect(notesFor(['xerv'], ['xerv'])).toEqual([]);
  expect(notesFor(['xerv'], [])).toEqual([]);
  expect(notesFor([], ['xerv.team'])).toEqual([]);
  expect(notesFor(['xerv', 'xerv.extra'], ['xerv', 'xerv.extra'])).toEqual([]);
});
