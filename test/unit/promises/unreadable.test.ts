// An object that the program cannot read never counts as absent.

import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../scripts/setup.mjs';
import { describeUnreadableObjects } from '../../../src/checks/cluster/unreadable-objects.ts';
import { keyOf, parseManifest, toObjects } from '../../../src/cluster/objects/manifest.ts';
import { findUnreadable, nameUnreadable } from '../../../src/facts/unreadable.ts';
import { maskManifest } from '../../../src/values/masked-manifest.ts';
import { checkInput, runCheck, statusesOf } from '../../support/check-input.ts';
import { identified } from '../../support/identified.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';

test('an upgrade with an unreadable workload writes nothing, and names the field and its value', async () => {
  const lab = await openLab('install');
  const volumes = '[{"name":"a","projected":{"sources":[null]}}]';
  const { code, text, writes } = await lab.run(`upgrade --set-json extraVolumes=${volumes} --yes`);
  expect({ code, writes }).toEqual({ code: 3, writes: [] });
  expect(text).toMatch(/volumes\[\d\]\.projected\.sources\[0\] of Deployment\/xerv/);
  expect(text).toContain('Correct extraVolumes[0].projected.sources[0]');
});

test.for([
  ['refused', 0],
  ['accepted', 1],
  ['unknown', 1],
] as const)('an unreadable Service whose dry run is %s adds %i failures', ([outcome, count]) => {
  const objects = toObjects({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'a' },
    spec: 1,
  });
  const answer = {
    ...identified('Service/a'),
    outcome,
    reason: '',
    message: '',
    warnings: [],
    elsewhere: false,
  };
  expect(describeUnreadableObjects([answer], checkInput({ objects }))).toHaveLength(count);
});

test.for(['status', 'rollback --dry-run', 'upgrade --log-level error --yes', 'uninstall --yes'])(
  'an unreadable workload in helm’s record does not stop %s, which names it',
  { tags: 'slow' },
  async (line) => {
    const lab = await openLab('install', 'upgrade --log-level warn');
    for (const revision of [1, 2])
      editRecord(lab.api, revision, (record) => {
        record.manifest = record.manifest.replace(
          /^( +)containers:$/m,
          '$1tolerations: [null]\n$&',
        );
      });
    const { code, text } = await lab.run(line);
    expect(code, text).toBe(0);
    expect(text).toContain('Could not read spec.template.spec.tolerations[0] of Deployment/xerv');
  },
);

test('a check is unknown if it cannot read an object of the release', async () => {
  const objects = [
    { kind: 'Ingress', spec: {} },
    { kind: 'IngressClass', spec: { controller: 1 } },
  ].flatMap((one) =>
    toObjects({ apiVersion: 'networking.k8s.io/v1', metadata: { name: 'a' }, ...one }),
  );
  const values = { ingress: { enabled: true, className: 'a' } };
  expect(await statusesOf('XV-702', { values, objects, facts: { ingressClasses: [] } })).toEqual([
    'unknown',
  ]);
});

const annotated = (kind: string, note: string): string =>
  `---\napiVersion: v1\nkind: ${kind}\nmetadata:\n  name: a\n  annotations:\n    note: ${note}\n`;
const unindented = `'{\n      "a": 1\n    }'`;

test.for([
  [unindented, ['metadata.annotations.note of Service/a']],
  ['"a\nb"', ['metadata.annotations.note of Service/a']],
  ['a\n  finalizers: [\n  a]', ['metadata.finalizers of Service/a']],
  [`'{\n      "a": 1\n     }'`, []],
  ['"a"# The parser objects to this comment, but loses nothing.', []],
] as const)('the annotation %j makes %j unreadable, and hides no later object', ([note, names]) => {
  const objects = parseManifest(annotated('Service', note) + annotated('ConfigMap', 'a'));
  expect(objects.map(keyOf)).toEqual(['Service/a', 'ConfigMap/a']);
  expect(findUnreadable(objects).map(nameUnreadable)).toEqual(names);
});

test('XV-102 ignores the dry run of an object that is cut short, and says what to indent', async () => {
  const objects = parseManifest(annotated('Service', unindented));
  const refusal = {
    ...identified('Service/a'),
    outcome: 'refused' as const,
    reason: 'invalid' as const,
    message: 'spec.ports: Required value',
    warnings: [],
    elsewhere: false,
  };
  expect(await runCheck('XV-102', { objects, facts: { dryRun: [refusal] } })).toMatchObject([
    { status: 'fail', remedies: [{ text: expect.stringContaining('Indent') }] },
  ]);

  const rollback = { ...checkInput({ objects }), isRollback: true };
  expect(describeUnreadableObjects([], rollback)).toMatchObject([{ status: 'unknown' }]);
});

test.for([
  ['Secret', 'stringData:\n  a: hunter2'],
  ['ConfigMap', 'data:\n  password: hunter2'],
  ['ConfigMap', 'data:\n  url: redis://:hunter2@redis'],
  ['ConfigMap', 'data:\n  jobs: |\n    */5 * * * * curl https://a:hunter2@b'],
  ['Pod', 'spec:\n  containers:\n  - env:\n    - name: DB_PASSWORD\n      value: hunter2'],
  ['Pod', 'spec:\n  containers:\n  - env:\n    - value: hunter2\n      name: DB_PASS'],
  ['Pod', 'spec:\n  containers:\n  - args:\n    - --password\n    - hunter2'],
] as const)('a %s that is cut short before %j shows no password', ([kind, rest]) => {
  const masked = maskManifest(`${annotated(kind, unindented)}${rest}\n`);
  expect(masked).toContain(`kind: ${kind}`);
  expect(masked).toContain('# Incomplete');
  expect(masked).not.toContain('hunter2');
});

test('an object that is cut short is printed whole if it holds no password', () => {
  const manifest = `${annotated('ConfigMap', unindented)}data:\n  hosts: |\n    *.example.com\n`;
  expect(maskManifest(manifest)).toBe(manifest);
});

test('an install with an object that is cut short writes nothing', async () => {
  const lab = await openLab();
  const path = join(lab.directory, 'values.yaml');
  await writeFile(path, JSON.stringify({ extraObjects: [annotated('Service', unindented)] }));
  const { code, text, writes } = await lab.run(`install -f ${path} --yes`);
  expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
  expect(text).toContain('Could not read metadata.annotations.note of Service/a');
});

test('a List that is cut short is unreadable', () => {
  const list = 'kind: List\nitems:\n- kind: Service\n  metadata:\n    name: a\n  spec: {\n}\n';
  expect(findUnreadable(parseManifest(list)).map(nameUnreadable)).toEqual(['spec of Service/a']);
});

const cutData = `data:\n  config.json: '{\n    "a": 1\n  }'\n`;

test('a ConfigMap that is cut short only warns, and a change behind the cut is applied', {
  tags: 'slow',
}, async () => {
  const { run, directory } = await openLab();
  const chart = join(directory, 'fork');
  await cp(join(root, 'charts/xerv'), chart, { recursive: true });
  const header = `${annotated('ConfigMap', 'a')}  labels: { app.kubernetes.io/managed-by: Helm }\n`;
  const deploy = async (colour: string) => {
    await writeFile(join(chart, 'templates/a.yaml'), `${header}${cutData}  colour: ${colour}\n`);
    const { code, text, writes } = await run(`install --chart ${chart} --yes`);
    expect(code, text).toBe(0);
    return { text, runsHelm: writes.includes('helm upgrade xerv') };
  };
  await deploy('red');
  expect(await deploy('green')).toEqual({
    text: expect.stringContaining('XV-102'),
    runsHelm: true,
  });
  expect(await deploy('green')).toMatchObject({ runsHelm: false });
});

test.for([
  ['its kind', `apiVersion: v1\nmetadata: { name: a }\n${cutData}kind: ConfigMap\n`],
  ['its name', `apiVersion: v1\nkind: ConfigMap\n${cutData}metadata: { name: a }\n`],
  ['a part of its name', 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: "abc\\\nd"\n'],
  [
    'the rest of a List',
    `kind: List\nitems:\n- kind: ConfigMap\n  metadata: { name: a }\n  data:\n    a: ${unindented}\n- kind: Service\n`,
  ],
] as const)('a ConfigMap fails if the cut hides %s', ([, manifest]) => {
  const input = checkInput({ objects: parseManifest(manifest) });
  expect(describeUnreadableObjects([], input)).toMatchObject([{ status: 'fail' }]);
});
