import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  describeMissing,
  hasFeature,
  limitsNote,
  xervFeatures,
} from '../../../src/base/xerv-features.ts';

/** Texts that cannot import the table, with the features that they mention. */
const texts: readonly (readonly [string, readonly (keyof typeof xervFeatures)[]])[] = [
  ['presets/evaluation.yaml', ['keptPipelines']],
  ['presets/production-raft.yaml', ['sharedQueue', 'keptPipelines']],
  ['presets/redis.yaml', ['sharedQueue', 'keptPipelines']],
  ['presets/nats.yaml', ['sharedQueue', 'keptPipelines']],
  ['presets/vpa.yaml', ['keptPipelines']],
  ['presets/keda.yaml', ['metricsPort', 'metrics']],
  ['presets/observability.yaml', ['metrics', 'tracing']],
  ['companions/jaeger-v2.yaml', ['tracing']],
  ['companions/opentelemetry-collector.yaml', ['tracing']],
  ['companions/tempo.yaml', ['tracing']],
  ['charts/xerv/templates/_notes.tpl', ['sharedQueue', 'keptPipelines']],
  ['charts/xerv/templates/_notes-observability.tpl', ['tracing']],
  [
    'charts/xerv/README.md',
    ['triggers', 'keptPipelines', 'sharedQueue', 'metrics', 'metricsPort', 'tracing'],
  ],
  ['docs/runbooks.md', ['sharedQueue', 'keptPipelines', 'metrics', 'metricsPort']],
];

/** A list may say its subject once. */
const withoutSubject = (text: string) => text.replace(/^XERV \d\S* /, '');

/** Without capitals, line breaks and the comment markers after them. */
const flat = (text: string) => text.replaceAll(/\n#? */g, ' ').toLowerCase();

describe.each(texts)('%s says what XERV lacks', (path, features) => {
  const text = flat(readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8'));

  test.each(features)('%s', (name) => {
    const [sentence = ''] = xervFeatures[name].missing.split(/\.(?: |$)/);
    expect(text).toContain(flat(withoutSubject(sentence)));
  });
});

test('the tag decides the version, and an unknown version lacks the feature', () => {
  expect(hasFeature('sharedQueue')).toBe(false);
  expect(hasFeature('sharedQueue', { tag: '9.9.9' })).toBe(false);
});

test('messages name the version in the tag, and claim nothing about an unknown one', () => {
  for (const tag of ['', '0.1.0-crate'])
    expect(describeMissing('metrics', { tag })).toBe(xervFeatures.metrics.missing);
  const image = { tag: '0.2.0' };
  expect(describeMissing('metrics', image)).toBe('XERV 0.2.0 is not known to have metrics.');
  expect(limitsNote({ image, pipeline: { existingSecret: '' } })).toMatch(
    /^XERV 0\.1\.0 does not run pipelines yet\..* XERV 0\.2\.0 may have the same limits\.$/,
  );
});
