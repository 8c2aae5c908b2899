import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { askSetting } from '../../../../src/wizard/questions/settings.ts';
import { withAnswers } from '../../../../src/wizard/state.ts';
import type { Ui } from '../../../../src/wizard/ui.ts';
import { richCluster } from '../../../support/questions.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const secret = (name: string, key: string, labels = {}) => ({
  metadata: { name, labels, managedFields: [{ fieldsV1: { 'f:data': { [`f:${key}`]: {} } } }] },
});

test('the list of Secrets is read when it opens, and holds only what can be an API key', async () => {
  let labels: readonly string[] = [];
  const choose: Ui['choose'] = async ({ options }) => {
    labels = options.map(({ label }) => label);
    return { kind: 'back' };
  };
  const state = await stateWith({ ...followScript([]).ui, choose }, richCluster);
  const items = [
    secret('team-key', 'value'),
    secret('xerv-api-key', 'value', { 'app.kubernetes.io/managed-by': 'create-xerv-deploy' }),
    secret('orders', 'pipeline.yaml'),
    secret('redis', 'url'),
  ];
  const transport = fakeTransport(() => ({ json: { items } }));
  Object.assign(state.cluster?.session ?? {}, { api: createApi(transport, 1000) });

  await askSetting(withAnswers(state, { 'require-api-key': 'true' }), 'api-key-secret');

  expect(labels).toEqual(['a generated one', 'team-key/value', 'Other…']);
});
