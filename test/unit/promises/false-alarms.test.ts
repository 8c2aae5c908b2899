import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

test('references reach a saved plan and the values file without a warning', async () => {
  const { run, directory } = await openLab();
  const url = 'postgres://orders:$(DB_PASSWORD)@127.0.0.1:5432/orders';
  const template = 'postgres://{{ .Data.username }}:{{ .Data.password }}@db/orders';
  await writeFile(join(directory, 'team.yaml'), `podAnnotations: {template: "${template}"}`);

  const planned = await run(
    `plan -f team.yaml --set extraEnv[0].name=DB,extraEnv[0].value=${url} --out plan.json`,
  );
  const installed = await run('install --plan plan.json --values-out xerv-values.yaml --yes');

  for (const { code, text } of [planned, installed]) {
    expect(code, text).toBe(0);
    expect(text).not.toMatch(/XV-207|holds? a password/);
  }
  expect(await readFile(join(directory, 'xerv-values.yaml'), 'utf8')).toContain(url);
});

test('a volume that becomes the existingClaim stays in use, also on the way back', async () => {
  const { run } = await openLab();
  await run('install --set persistence.enabled=true --yes');

  const change = '--reuse-values --set persistence.existingClaim=xerv-data';
  for (const line of [`plan ${change}`, `upgrade ${change} --yes`, 'rollback --yes']) {
    const { code, text } = await run(line);
    expect(code, text).toBe(0);
    expect(text).not.toMatch(/no longer used|used again|already there|(?:removed|added): 10Gi/);
  }
});

test.each([
  { field: 'encryptedData', annotation: 'checksum/api-key', isWritten: true },
  { field: 'settings', annotation: 'checksum/api-key', isWritten: false },
  { field: 'encryptedData', annotation: 'example.com/api-key', isWritten: false },
])('$field and $annotation are written: $isWritten', async ({ field, annotation, isWritten }) => {
  const { run, directory } = await openLab();
  const sealed = {
    apiVersion: 'bitnami.com/v1alpha1',
    kind: 'SealedSecret',
    metadata: { name: 'db' },
    spec: { [field]: { password: 'AgBy3i4OJSWK' } },
  };
  const values = { podAnnotations: { [annotation]: '0a1b2c' }, extraObjects: [sealed] };
  await writeFile(join(directory, 'team.yaml'), JSON.stringify(values));

  const { text } = await run('render -f team.yaml --values-out out.yaml');
  expect(text.includes('is not written'), text).toBe(!isWritten);
});
