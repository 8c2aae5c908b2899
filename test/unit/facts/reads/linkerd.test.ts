import { describe, expect, test } from 'vitest';
import { parseLinkerdValues, proxyResourcesOf } from '../../../../src/facts/reads/linkerd.ts';

describe('requests of Linkerd’s proxies', () => {
  test.each<[string, Record<string, string>]>([
    ['', {}],
    ['proxy: {opaquePorts: "25"}', {}],
    ['proxy: {resources: {cpu: {request: "", limit: ""}, memory: {}}}', {}],
    [
      'proxy: {resources: {cpu: {request: 100m}, memory: {request: 20Mi}}}',
      { cpu: '100m', memory: '20Mi' },
    ],
    ['proxy: {resources: {cpu: {request: 1}}}', { cpu: '1' }],
  ])('%j', (values, expected) => {
    expect(proxyResourcesOf(parseLinkerdValues(values), 'request')).toEqual(expected);
  });
});
