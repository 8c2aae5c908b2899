import { expect, test } from 'vitest';
import { expectNoDanger, fileWith } from '../../support/memory/dangers.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const own = (kind: string, annotations = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'flow', annotations },
});
const fromSecret = { extraEnvFrom: [{ secretRef: { name: 'flow' } }] };
const deploy = async (lab: Lab, values: object) => `install ${await fileWith(lab, values)}`;

async function openWith(values: object): Promise<Lab> {
  const lab = await openLab();
  lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
  await expectNoDanger(lab, await deploy(lab, values));
  return lab;
}

/** Expects a refusal, and follows its advice. */
async function expectKept(lab: Lab, line: string, kind: string, name: string): Promise<void> {
  const { code, text, writes } = await lab.run(`${line} --yes`);
  expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
  expect(text).toContain(
    ` kubectl --context lab -n xerv annotate --overwrite ${kind.toLowerCase()} ${name} helm.sh/resource-policy=keep`,
  );

  lab.api.patch(kind, name, { metadata: { annotations: { 'helm.sh/resource-policy': 'keep' } } });
  await expectNoDanger(lab, line);
  await expectNoDanger(lab, 'upgrade --log-level warn');
  expect(lab.api.find(kind, name)).toBeDefined();
}

test.each([
  ['Secret', fromSecret],
  ['ConfigMap', { extraVolumes: [{ name: 'flow', configMap: { name: 'flow' } }] }],
])('a %s does not leave extraObjects while the pods have %j', async (kind, use) => {
  const lab = await openWith({ ...use, extraObjects: [own(kind)] });
  await expectKept(lab, await deploy(lab, use), kind, 'flow');
});

test('a pull Secret counts, too', slow, async () => {
  const use = { imagePullSecrets: [{ name: 'flow' }] };
  const stringData = { '.dockerconfigjson': '{"auths":{"ghcr.io":{"auth":"dTpw"}}}' };
  const login = { ...own('Secret'), type: 'kubernetes.io/dockerconfigjson', stringData };
  const lab = await openWith({ ...use, extraObjects: [login] });
  await expectKept(lab, await deploy(lab, use), 'Secret', 'flow');
});

test(
  'the chart’s own object does not go when the values name it as an existing one',
  slow,
  async () => {
    const lab = await openLab('install');
    const line = 'upgrade --set serviceAccount.create=false,serviceAccount.name=xerv';
    await expectKept(lab, line, 'ServiceAccount', 'xerv');
  },
);

test('a rollback keeps a Secret that the release has adopted since', slow, async () => {
  const lab = await openLab();
  lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
  lab.api.put({
    kind: 'Secret',
    metadata: {
      name: 'flow',
      labels: { 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: {
        'meta.helm.sh/release-name': 'xerv',
        'meta.helm.sh/release-namespace': 'xerv',
      },
    },
  });
  await expectNoDanger(lab, await deploy(lab, fromSecret));
  await expectNoDanger(lab, await deploy(lab, { ...fromSecret, extraObjects: [own('Secret')] }));
  await expectKept(lab, 'rollback', 'Secret', 'flow');
});

test('a Secret that becomes a hook needs the annotation there', slow, async () => {
  const lab = await openWith({ ...fromSecret, extraObjects: [own('Secret')] });
  const asHook = (more = {}) => {
    const hook = own('Secret', { 'helm.sh/hook': 'pre-upgrade', ...more });
    return deploy(lab, { ...fromSecret, extraObjects: [hook] });
  };
  expect((await lab.run(`${await asHook()} --yes`)).text).toContain('Annotate its hook');
  const kept = await lab.run(`${await asHook({ 'helm.sh/resource-policy': 'keep' })} --dry-run`);
  expect(kept.code, kept.text).toBe(0);
});

test('a Secret goes if the pods do not need it', async () => {
  const lab = await openWith({ ...fromSecret, extraObjects: [own('Secret')] });
  const optional = { extraEnvFrom: [{ secretRef: { name: 'flow', optional: true } }] };
  await expectNoDanger(lab, await deploy(lab, optional));
  expect(lab.api.find('Secret', 'flow')).toBeUndefined();
});

test('the generated key stays when the values name it, even without a history', async () => {
  const lab = await openWith({ auth: { enabled: true } });
  await expectNoDanger(lab, 'upgrade --set auth.existingSecret=xerv-api-key --history-max 1');
  await expectNoDanger(lab, 'upgrade --log-level warn --history-max 1');
  expect(lab.api.find('Secret', 'xerv-api-key')).toBeDefined();
});
