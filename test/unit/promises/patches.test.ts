// "Nothing else changes" never stands above the loss of a post-renderer's patch.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { bundledChartVersion } from '../../../src/base/bundled-chart.ts';
import { parseManifest } from '../../../src/cluster/objects/manifest.ts';
import * as render from '../../../src/plan/render.ts';
import type { Stored } from '../../support/memory/api.ts';
import { addRevision, editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const slow = { tags: 'slow' };

const blame = 'A post-renderer';
const allClear = 'Nothing else changes';
const upgrade = 'upgrade --memory 2Gi --dry-run';
const password = 'zq7-patched-4k2x';

type Patch = (objects: Stored[]) => unknown;

/** Makes revision 2 from revision 1, as another tool would. */
function upgradeWithTool({ api }: Lab, patch: Patch = () => {}): void {
  let record: Stored = {};
  editRecord(api, 1, (first) => {
    record = first;
  });
  const objects = structuredClone(parseManifest(record.manifest)) as Stored[];
  patch(objects);
  const manifest = objects.map((object) => `---\n${JSON.stringify(object)}\n`).join('');
  addRevision(api, { ...record, manifest });
}

async function open(patch?: Patch): Promise<Lab> {
  const lab = await openLab('install --backend memory');
  upgradeWithTool(lab, patch);
  return lab;
}

async function review({ run }: Lab, line = upgrade): Promise<string> {
  const { code, text } = await run(line);
  expect(code, text).toBe(0);
  return text.replace(/\s+/g, ' ');
}

const ofKind = (objects: Stored[], kind: string): Stored =>
  objects.find((object) => object.kind === kind) ?? {};
const podOf = (objects: Stored[]): Stored => ofKind(objects, 'Deployment').spec.template.spec;
const addAlias: Patch = (objects) => {
  podOf(objects).hostAliases = [{ ip: '10.0.0.7', hostnames: ['ledger'] }];
};
const lostAlias = 'spec.template.spec.hostAliases of Deployment/xerv';
const configMap = (name: string, data: object) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});

test('a command, plan and the wizard name the patched field, and no other', slow, async () => {
  const lab = await open(addAlias);
  const { last } = await lab.wizard(['Review my changes'], '--context lab --memory 2Gi');
  const texts = [
    await review(lab),
    await review(lab, 'plan --reuse-values --memory 2Gi'),
    last?.text.replace(/\s+/g, ' '),
  ];
  for (const text of texts) {
    expect(text).toContain(blame);
    expect(text).toContain(`may have set them: ${lostAlias} To keep them`);
    expect(text).not.toContain(allClear);
  }
});

test('--yes drops no patch, but upgrades a release without one', async () => {
  const line = 'upgrade --memory 2Gi --yes';
  expect((await (await open()).run(line)).code).toBe(0);

  const { run } = await open(addAlias);
  const refused = await run(line);
  expect(refused).toMatchObject({ code: 2, writes: [] });
  expect(refused.stderr).toContain('--confirm=xerv:patches');
  expect((await run(`${line} --confirm=xerv:patches`)).code).toBe(0);
});

test.each([
  ['helm.toolkit.fluxcd.io/name', false],
  ['example.com/team', true],
])('the label %s counts as a patch: %s', async (label, counts) => {
  const lab = await open((objects) => {
    ofKind(objects, 'Deployment').metadata.labels[label] = 'xerv';
  });
  expect((await review(lab)).includes(blame)).toBe(counts);
});

test.for<[string, Patch, string]>([
  [
    'a removed field',
    (objects) => delete podOf(objects).containers[0].livenessProbe,
    'containers[xerv].livenessProbe of Deployment/xerv',
  ],
  [
    'a password',
    (objects) => podOf(objects).containers[0].env.push({ name: 'WORD', value: password }),
    'containers[xerv].env[WORD] of Deployment/xerv',
  ],
  [
    'an added object',
    (objects) => objects.push({ ...configMap('added', { word: password }), kind: 'Secret' }),
    'all of Secret/added',
  ],
  [
    'a removed object',
    (objects) => objects.splice(objects.indexOf(ofKind(objects, 'ServiceAccount')), 1),
    'all of ServiceAccount/xerv',
  ],
])('the review names %s, and shows no value', async ([, patch, named]) => {
  const text = await review(await open(patch));
  expect(text).toContain(named);
  expectNoSecret(text, password);
});

test('a patch that the new values repeat is not lost', async () => {
  const lab = await open((objects) => {
    podOf(objects).nodeSelector = { 'kubernetes.io/os': 'linux' };
    ofKind(objects, 'Service').metadata.annotations = { team: 'a' };
  });
  const values = {
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    service: { annotations: { team: 'a', tier: 'gold' } },
  };
  await writeFile(join(lab.directory, 'own.yaml'), JSON.stringify(values));
  expect(await review(lab, `${upgrade} -f own.yaml`)).not.toContain(blame);
});

test('a release of plain helm gets no blame', async () => {
  const text = await review(await open());
  expect(text).not.toContain(blame);
  expect(text).toContain(allClear);
});

test('a newer Kubernetes gets no blame, and hides no patch', slow, async () => {
  const lab = await openLab(
    'install --backend memory --set podDisruptionBudget.enabled=true --set podDisruptionBudget.unhealthyPodEvictionPolicy=AlwaysAllow',
  );
  upgradeWithTool(lab, (objects) => {
    // The chart leaves this field out before Kubernetes 1.27.
    delete ofKind(objects, 'PodDisruptionBudget').spec.unhealthyPodEvictionPolicy;
    addAlias(objects);
  });
  expect(await review(lab)).toContain(`may have set them: ${lostAlias} To keep them`);
});

test('an API that the cluster has gained gets no blame', slow, async () => {
  const lab = await open();
  const { renderValues } = render;
  vi.spyOn(render, 'renderValues').mockImplementation((helm, values, options) => {
    const apiVersions = [...(options.apiVersions ?? [])];
    // Only the list of the cluster has APIs that the release does not use.
    if (apiVersions.includes('storage.k8s.io/v1')) apiVersions.push('security.openshift.io/v1');
    return renderValues(helm, values, { ...options, apiVersions });
  });
  const text = await review(lab, 'plan --reuse-values');
  expect(text).toContain('runAsUser');
  expect(text).not.toContain(blame);
});

test(
  'a revision of ours costs no render, unless it restores an earlier manifest',
  slow,
  async () => {
    const lab = await open(addAlias);
    await review(lab, 'upgrade --log-level warn --confirm=xerv:patches');
    const renders = vi.spyOn(render, 'renderValues');
    const limits = () => renders.mock.calls.map(([, values]) => JSON.stringify(values.resources));
    expect(await review(lab)).toContain(allClear);
    expect(limits()).toEqual([expect.stringContaining('2Gi')]);

    await review(lab, 'rollback 2 --yes');
    editRecord(lab.api, 4, ({ info }) => Object.assign(info, { description: 'Rollback to 2' }));
    expect(await review(lab)).toContain(lostAlias);
  },
);

test('a failed render blames nothing, promises nothing, and stops nothing', slow, async () => {
  const lab = await open(addAlias);
  editRecord(lab.api, 2, ({ config }) => Object.assign(config, { extraObjects: ['{{ fail }}'] }));
  const text = await review(lab, 'upgrade --reset-values --backend memory --dry-run');
  expect(text).not.toContain(blame);
  expect(text).not.toContain(allClear);
});

const templates = [
  '{{ dig `data` `word` `none` (lookup `v1` `Secret` .Release.Namespace `source`) }}',
  '{{ .Release.Revision }}',
  '{{ randAlpha 8 }}',
];

test.for(templates)(
  'an extra object with %s gets no blame, and hides no patch',
  slow,
  async (word) => {
    const lab = await open((objects) => {
      objects.push(configMap('copy', { word: 'earlier' }));
      addAlias(objects);
    });
    const extraObjects = [JSON.stringify(configMap('copy', { word }))];
    editRecord(lab.api, 2, ({ config }) => Object.assign(config, { extraObjects }));
    expect(await review(lab)).toContain(`may have set them: ${lostAlias} To keep them`);
  },
);

test('a container with the revision’s number gets no blame, and no promise', slow, async () => {
  const sidecar = (word: string) => ({ name: 'side', image: 'busybox:1.37', args: [word] });
  const lab = await open((objects) => podOf(objects).containers.push(sidecar('run-2')));
  const extraContainers = [sidecar('run-{{ .Release.Revision }}')];
  editRecord(lab.api, 2, ({ config }) => Object.assign(config, { extraContainers }));
  const text = await review(lab);
  expect(text).not.toContain(blame);
  expect(text).not.toContain(allClear);
});

/** Lets revision 2 come from an older chart with one more object, whose template is `source`. */
async function openOlder(source: string, patch?: Patch): Promise<Lab> {
  const lab = await open((objects) => {
    objects.push(configMap('older', { word: 'default' }));
    patch?.(objects);
  });
  const chart = join(root, 'charts/xerv');
  const names = await readdir(chart, { recursive: true });
  const readFolder = (folder: string) =>
    Promise.all(
      names
        .filter((name) => name.startsWith(folder) && extname(name))
        .map(async (name) => ({ name, data: await readFile(join(chart, name), 'base64') })),
    );
  const data = btoa(JSON.stringify(configMap('older', { word: source })));
  const templates = [...(await readFolder('templates')), { name: 'templates/older.yaml', data }];
  const files = await readFolder('files');
  editRecord(lab.api, 2, (record) => {
    Object.assign(record.chart, { templates, files });
    Object.assign(record.chart.metadata, { apiVersion: 'v2', version: '0.19.0' });
    record.manifest = record.manifest.replaceAll(`xerv-${bundledChartVersion}`, 'xerv-0.19.0');
  });
  return lab;
}

test('an older chart gets no blame, and hides no patch', slow, async () => {
  expect(await review(await openOlder('default'))).toContain(allClear);

  const lab = await openOlder('default', addAlias);
  const named = `may have set them: ${lostAlias} To keep them`;
  expect(await review(lab)).toContain(named);
  expect(await review(lab, `${upgrade} --chart ${join(root, 'charts/xerv')}`)).toContain(named);
});

test('an older chart that renders differently each time gets no blame, and no promise', async () => {
  const text = await review(await openOlder('{{ randAlpha 8 }}'));
  expect(text).not.toContain(blame);
  expect(text).not.toContain(allClear);
});

test(
  'the other tool’s revision does not become ours if helm fails before it makes a new one',
  slow,
  async () => {
    const lab = await open(addAlias);
    lab.api.refuse(/^helm upgrade/);
    expect((await lab.run('upgrade --log-level warn --confirm=xerv:patches')).code).toBe(4);
    expect(await review(lab)).toContain(lostAlias);
  },
);
