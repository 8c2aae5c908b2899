import { expect, test } from 'vitest';
import { controllerVersion } from '../../../../src/facts/reads/controllers.ts';

test.each([
  ['docker.io/istio/pilot:1.30.4', '', '1.30.4'],
  ['registry:5000/keda', '2.20.2', '2.20.2'],
  ['keda:2.20.2@sha256:abc', '1.0', '2.20.2'],
  ['keda:latest', '2.20.2', '2.20.2'],
  ['keda:latest', '', 'latest'],
  ['keda', '', ''],
])('the version of %s, labelled "%s", is "%s"', (image, label, version) => {
  expect(controllerVersion(image, label)).toBe(version);
});
