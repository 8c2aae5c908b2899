// @module-tag slow
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eksContext } from '../../../support/cloud-names.ts';
import { openLab } from '../../../support/memory/lab.ts';

const shortName = 'xerv-values-shop-xerv-two.yaml';
const longName = 'xerv-values-arn-aws-eks-eu-1-cluster-shop-xerv-two.yaml';

/** The file with the default name belongs to another release, and the kubeconfig has a namesake of the cluster. */
async function openFolder() {
  const lab = await openLab();
  const { KUBECONFIG = '' } = lab.env;
  const text = (await readFile(KUBECONFIG, 'utf8'))
    .replaceAll('"lab"', `"${eksContext('shop', 'eu', '1')}"`)
    .replace('"prod"', `"${eksContext('shop', 'us', '1')}"`);
  await writeFile(KUBECONFIG, text);
  await lab.run('install --yes');
  return {
    path: (name: string) => join(lab.directory, name),
    run: async (where: 'terminal' | 'script', line: string) => {
      Object.assign(lab.streams, { columns: where === 'terminal' ? 80 : undefined });
      const { code, text } = await lab.run(`${line} --release two --yes`);
      expect(code, text).toBe(0);
    },
    secondFiles: async () =>
      (await readdir(lab.directory)).filter((name) => name.startsWith('xerv-values-')),
  };
}

test.each([['terminal', shortName, 'script']] as const)(
  'a %s names the second file %s, and a %s updates it',
  async (first, name, later) => {
    const { run, secondFiles, path } = await openFolder();
    await run(first, 'install');
    await run(later, 'upgrade --memory 3Gi');
    expect(await secondFiles()).toEqual([name]);
    expect(await readFile(path(name), 'utf8')).toContain('3Gi');
  },
);

test('a file of the user that has the short name stays as it is', async () => {
  const { run, secondFiles, path } = await openFolder();
  await writeFile(path(shortName), 'replicaCount: 7\n');
  await run('terminal', 'install');
  expect(await secondFiles()).toEqual([longName, shortName]);
  expect(await readFile(path(shortName), 'utf8')).toBe('replicaCount: 7\n');
});

test('a file with the long name that has lost its header gets no twin', async () => {
  const { run, secondFiles, path } = await openFolder();
  await writeFile(path(longName), 'podLabels: { team: a }\n');
  await run('terminal', `install -f ${longName}`);
  expect(await secondFiles()).toEqual([longName]);
});
