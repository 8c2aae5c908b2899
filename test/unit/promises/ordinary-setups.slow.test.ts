// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Finding } from '../../../src/checks/types.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';

interface Setup {
  readonly name: string;
  readonly values: object;
  readonly warnings?: readonly string[];
}

const table = new URL('../../fixtures/ordinary-setups.yaml', import.meta.url);
const setups: readonly Setup[] = parse(await readFile(table, 'utf8'));

const secret = (name: string, type: string, stringData: object) => ({
  kind: 'Secret',
  type,
  metadata: { name },
  stringData,
});
const existing = [
  secret('billing', 'Opaque', { password: 'hunter22' }),
  secret('registry', 'kubernetes.io/dockerconfigjson', { '.dockerconfigjson': '{}' }),
  secret('tls', 'kubernetes.io/tls', { 'tls.crt': 'PEM', 'tls.key': 'PEM' }),
  {
    kind: 'SecretProviderClass',
    metadata: { name: 'vault' },
    spec: { secretObjects: [{ secretName: 'synced' }] },
  },
];

/** Deploys as a CI job does. Returns the ids of the checks that warn, and the texts of all other warnings. */
async function deploy({ run }: Lab, tag: string): Promise<string[]> {
  const flags = `-f team.yaml --set image.tag=${tag} -o json`;
  const findings: Finding[] = JSON.parse((await run(`plan ${flags}`)).stdout).findings;
  const isOpen = findings.some(({ check, status }) => check === 'XV-701' && status === 'warn');
  const consent = isOpen ? '--confirm=xerv:access' : '--yes';
  const { code, stdout, stderr, text } = await run(`install ${flags} ${consent}`);
  expect(code, text).toBe(0);

  const events = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const alarms = findings.filter(({ status }) => status === 'warn' || status === 'unknown');
  const notices = events.filter(({ level }) => level === 'warning').map(({ message }) => message);
  return [
    ...alarms.map(({ check }) => check),
    ...notices.filter((notice) => !alarms.some(({ check }) => notice.includes(check))),
    ...stderr.split('\n').filter(Boolean),
  ];
}

test.each(setups)('$name gets only its listed warnings', async ({ values, warnings = [] }) => {
  const lab = await openLab();
  for (const object of existing) lab.api.put(object);
  await writeFile(join(lab.directory, 'team.yaml'), JSON.stringify(values));

  for (const tag of ['0.1.0', '0.1.1']) expect(await deploy(lab, tag), tag).toEqual(warnings);
});
