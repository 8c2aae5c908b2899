import { expect, test } from 'vitest';
import { withRefusedValues } from '../../../src/apply/helm/refused-values.ts';
import { classifyHelmError } from '../../../src/cluster/helm/failures.ts';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import type { Target } from '../../../src/release/target.ts';

const serviceOf = (name: string, labels: object, nodePort: number) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, labels: { ...labels } },
  spec: { clusterIP: '192.0.2.7', ports: [{ name: 'http', port: 80, nodePort }] },
});
const ofChart = { 'helm.sh/chart': 'xerv-0.23.0', 'app.kubernetes.io/name': 'xerv' };
const extra = serviceOf('admin', {}, 81);
const objects = [serviceOf('xerv', ofChart, 443), extra];

function adviceOn(errors: readonly string[], bundled = true): string {
  const stderr = `Error: ${errors.length} errors occurred:\n\t* ${errors.join('\n\t* ')}`;
  return withRefusedValues(classifyHelmError(stderr, {}), {
    chart: { reference: 'chart', bundled },
    manifest: new Manifest(objects.map((one) => JSON.stringify(one)).join('\n---\n')),
    notes: {},
    target: { namespace: 'xerv' } as Target,
    values: { service: { nodePort: 443 }, extraObjects: [extra] },
  }).next;
}

const refuses = (name: string, port: number, why = 'provided port is not in the valid range') =>
  `Service "${name}" is invalid: spec.ports[0].nodePort: Invalid value: ${port}: ${why}`;
const wrongAddress =
  'Service "xerv" is invalid: spec.clusterIPs: Invalid value: ["192.0.2.7"]: failed to allocate IP 192.0.2.7';

test.each([
  [[refuses('xerv', 443)], /^Check the value service\.nodePort\.$/],
  [
    [refuses('admin', 81), wrongAddress],
    /^Check the values extraObjects\[0\]\.spec\.ports\[0\]\.nodePort and service\.clusterIP\.$/,
  ],
  [[refuses('xerv', 443, 'provided port is already allocated')], /nodePort\.\nChoose a free one/],
])('names the values that the API server refuses in helm (%#)', (errors, advice) => {
  expect(adviceOn(errors)).toMatch(advice);
});

test('names no value for a live port that has shifted the index, or for another chart', () => {
  expect(adviceOn([refuses('xerv', 4430)])).toMatch(/^Correct the value behind/);
  expect(adviceOn([refuses('xerv', 443)], false)).toMatch(/^Correct the value behind/);
});
