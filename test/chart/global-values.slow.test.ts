// @module-tag slow
import { expect, test } from 'vitest';
import { reviewRows } from '../../src/questions/describe.ts';
import { typedValues } from '../../src/values/chart-values.ts';
import { getNode } from '../../src/values/tree.ts';
import { helms, render } from '../support/render.ts';

const imagesIn = (text: string) => [...new Set(text.match(/(?<= image: "?)[^"\s]+/g))].sort();

test.each(helms)('%s gives every pod the global registry and pull secrets', async (helm) => {
  const { text, objects } = await render(
    {
      global: { imageRegistry: 'm.example/all', imagePullSecrets: ['a', { name: 'b' }, 'own'] },
      imagePullSecrets: [{ name: 'own' }],
      dispatch: {
        backend: 'redis',
        redis: { bundled: { enabled: true, image: 'docker.io/library/redis:7' } },
      },
      serviceMesh: {
        enabled: true,
        provider: 'linkerd',
        linkerd: { trafficSplit: { enabled: true, canary: { image: { tag: 'next' } } } },
      },
      initContainers: [{ name: 'wait', image: 'busybox:1' }],
      extraContainers: [{ name: 'log', image: '{{ .Values.global.imageRegistry }}/log:1' }],
      tests: { image: 'localhost:5000/curl:8' },
    },
    { helm },
  );
  expect(imagesIn(text)).toEqual(
    [
      'busybox:1',
      'curl:8',
      'library/redis:7',
      'log:1',
      'ml-rust/xerv:0.1.0',
      'ml-rust/xerv:next',
    ].map((name) => `m.example/all/${name}`),
  );
  const pods = objects.flatMap(({ kind, spec }): unknown =>
    kind === 'Pod' ? spec : (getNode(spec, ['template', 'spec']) ?? []),
  );
  expect(pods).toMatchObject(
    Array(4).fill({ imagePullSecrets: [{ name: 'own' }, { name: 'a' }, { name: 'b' }] }),
  );
});

test.each(['m.example', 'https://m.example:5000/all/', 7])(
  'the review shows the image that registry %s gives',
  async (imageRegistry) => {
    const values = { global: { imageRegistry } };
    const row = reviewRows(typedValues(values)).find(({ label }) => label === 'Image');
    expect(imagesIn((await render(values)).text)).toEqual([row?.text]);
  },
);
