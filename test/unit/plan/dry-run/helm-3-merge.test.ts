import { expect, it } from 'vitest';
import { mergePatch } from '../../../../src/cluster/api/merge-patch.ts';
import { keepAddedPorts, mergePatchOf } from '../../../../src/plan/dry-run/helm-3-merge.ts';

const claim = { name: 'data', persistentVolumeClaim: { claimName: 'xerv-data' } };
const scratch = { name: 'data', emptyDir: {} };

it('removes fields that only the previous manifest had, and keeps those that others set', () => {
  const former = { metadata: { labels: { old: 'yes' } }, spec: { volumes: [claim], replicas: 3 } };
  const wanted = { metadata: { labels: { app: 'xerv' } }, spec: { volumes: [scratch] } };
  const patch = mergePatchOf(former, wanted);
  expect(patch).toEqual({
    metadata: { labels: { old: null, app: 'xerv' } },
    spec: { volumes: [scratch], replicas: null },
  });
  const live = {
    metadata: { labels: { old: 'yes', theirs: 'too' }, uid: 'u' },
    spec: { volumes: [claim], replicas: 3, paused: true },
  };
  expect(mergePatch(live, patch)).toEqual({
    metadata: { labels: { app: 'xerv', theirs: 'too' }, uid: 'u' },
    spec: { volumes: [scratch], paused: true },
  });
});

it.each([
  ['stays if someone has added it', { name: 'debug', port: 7100 }, true],
  ['goes if the change moves it', { name: 'http', port: 8085 }, false],
  ['goes if the change removes its number', { name: 'renamed', port: 9090 }, false],
])('a live port of a Service %s', (_, port, stays) => {
  const service = (...ports: (typeof port)[]) => ({ kind: 'Service', spec: { ports } });
  const http = { name: 'http', port: 8080 };
  const former = service(http, { name: 'metrics', port: 9090 });
  expect(keepAddedPorts(service(http), service(port), former)).toEqual(
    stays ? service(http, port) : service(http),
  );
});
