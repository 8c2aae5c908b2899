import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { findManualChanges } from '../../../../src/plan/compare/find-manual-changes.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const service = (port: object, metadata = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'xerv', labels: {}, annotations: {}, ...metadata },
  spec: { ports: [{ name: 'http', port: 8080, protocol: 'TCP', targetPort: 'http', ...port }] },
});

/** The fields that count as changed by hand, if the release has port 8080. */
async function changedFields(live: { port: number }, manager: string | undefined, wanted: object) {
  const key = `k:${JSON.stringify({ port: live.port, protocol: 'TCP' })}`;
  const fieldsV1 = { 'f:spec': { 'f:ports': { [key]: { 'f:port': {} } } } };
  const json = service(live, { managedFields: manager ? [{ manager, fieldsV1 }] : [] });
  const resources = [{ name: 'services', kind: 'Service', namespaced: true, verbs: ['get'] }];
  const transport = fakeTransport(({ path }) => ({
    json: path.includes('/services/') ? json : { resources },
  }));
  const changes = await findManualChanges(createApi(transport, 1_000), {
    namespace: 'xerv',
    recorded: [service({})],
    wanted: [service(wanted)],
    dryRuns: Promise.resolve([]),
    serverSide: true,
    isDeployed: true,
  });
  return changes.map(
    ({ path, portsPatch }) => `${path.split('.').at(-1)}${portsPatch ? ' (stuck)' : ''}`,
  );
}

const moved = { port: 8085 };
const redirected = { port: 8080, targetPort: 81 };

// biome-ignore format: one row per line
test.each([
  ['a port of helm may move', moved, 'helm', {}, []],
  ['a port is stuck after only the first patch', moved, 'xerv-port-patch', {}, ['port (stuck)']],
  ['a port is stuck after both patches, until helm has applied it', moved, undefined, {}, ['port (stuck)']],
  ['the patched port lets its upgrade pass', moved, undefined, moved, []],
  ['the patches hide no other edit of the port', redirected, undefined, {}, ['targetPort']],
  ['a webhook may change a field of helm’s port', redirected, 'helm', {}, []],
])('%s', async (_, live, manager, wanted, fields) => {
  expect(await changedFields(live, manager, wanted)).toEqual(fields);
});
