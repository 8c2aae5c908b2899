// @module-tag slow
import {
  appendFile,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { editRecord } from '../../../support/memory/helm.ts';
import { openLab, unpullable } from '../../../support/memory/lab.ts';
import { dropVersionNotes } from '../../../support/memory/others.ts';
import type { Seen } from '../../../support/memory/user.ts';

const savedFile = 'xerv-values.yaml';
const second = 'xerv-values-kind-kind.yaml';
const third = 'xerv-values-kind-kind-9b3607.yaml';
const fileRow = `Install ./${savedFile}`;
const install = 'install --image xerv:0.1.0 --memory 3Gi';

const rows = (screen: Seen | undefined) => screen?.options?.map(({ label }) => label) ?? [];

/** Installs XERV from a folder, and then replaces the cluster with an empty one of the same name. */
async function openRecreated(context = 'kind-kind', line = install) {
  const lab = await openLab();
  const { KUBECONFIG = '' } = lab.env;
  const kubeconfig = JSON.parse(await readFile(KUBECONFIG, 'utf8'));
  const contexts = [{ ...kubeconfig.contexts[0], name: context }];
  await writeFile(
    KUBECONFIG,
    JSON.stringify({ ...kubeconfig, contexts, 'current-context': context }),
  );

  const empty = structuredClone(lab.api.objects);
  const recreate = () => {
    lab.api.load(empty);
    lab.api.remove('Namespace', 'kube-system');
    lab.api.put({ kind: 'Namespace', metadata: { name: 'kube-system' } });
  };
  const succeed = async (command: string) => {
    const result = await lab.run(`${command} --yes`);
    expect(result.code, result.text).toBe(0);
    return result.text;
  };
  const path = (name: string) => join(lab.directory, name);
  await succeed(line);
  recreate();
  return {
    ...lab,
    recreate,
    succeed,
    path,
    read: (name: string) => readFile(path(name), 'utf8'),
    files: async () => (await readdir(lab.directory)).filter((name) => name.startsWith('xerv-')),
    container: () => lab.api.find('Deployment', 'xerv')?.spec.template.spec.containers[0],
  };
}

describe('commands', () => {
  test.each(['kind-kind', 'minikube', 'docker-desktop'])(
    'keep one file for every cluster called %s',
    async (context) => {
      const lab = await openRecreated(context);
      expect(await lab.succeed(`install -f ${savedFile}`)).not.toContain('another');
      lab.recreate();
      await lab.succeed(`install -f ${savedFile}`);
      await lab.succeed('upgrade --memory 4Gi');
      expect(await lab.files()).toEqual([savedFile]);
      expect(await lab.read(savedFile)).toContain('4Gi');
    },
  );

  test.each(['', '--memory 4Gi'])('take the file again after helm failed %s', async (flags) => {
    const lab = await openRecreated();
    const line = `install -f ${savedFile} ${flags}`;
    lab.api.onRequest = (request) => /^helm (?!dry-run)/.test(request) && 'unclear with lock';
    expect((await lab.run(`${line} --yes`)).code).toBe(4);
    lab.api.onRequest = () => undefined;

    expect((await lab.wizard([], `-f ${savedFile}`)).last?.title).not.toMatch(/^Which release/);
    await lab.succeed(line);
    await lab.succeed(`upgrade -f ${savedFile} --memory 5Gi`);
    expect(await lab.read(savedFile)).toContain('5Gi');
  });

  test('do not call the repair of a failed edit older than the release', async () => {
    const lab = await openRecreated();
    await appendFile(lab.path(savedFile), 'podLabels: {team: shpo}\n');
    lab.api.onRequest = (request) => /^helm (?!dry-run)/.test(request) && 'unclear with lock';
    expect((await lab.run(`install -f ${savedFile} --yes`)).code).toBe(4);
    lab.api.onRequest = () => undefined;

    await writeFile(lab.path(savedFile), (await lab.read(savedFile)).replace('shpo', 'shop'));
    expect(await lab.succeed(`install -f ${savedFile}`)).not.toContain('undoes a hotfix');
  });

  test('take over a file that is one of several, so that it gets the next hotfix', async () => {
    const lab = await openRecreated();
    await writeFile(lab.path('more.yaml'), 'podLabels: {team: shop}\n');
    await lab.succeed(`install -f ${savedFile} -f more.yaml`);
    expect(await lab.succeed('upgrade --memory 4Gi')).not.toContain('lacks');
    expect(await lab.read(savedFile)).toContain('4Gi');
    expect(await lab.read(savedFile)).not.toContain('shop');
    await lab.succeed(`install -f ${savedFile} -f more.yaml`);
  });

  test('write no second file if the first is one of several', async () => {
    const lab = await openRecreated();
    await writeFile(lab.path('more.yaml'), 'podLabels: {team: shop}\n');
    await lab.succeed(`install -f ${savedFile} -f more.yaml`);
    await writeFile(lab.path('more.yaml'), 'podLabels: {team: bank}\n');
    await lab.succeed(`install -f ${savedFile} -f more.yaml --context kind-kind`);
    expect(await lab.files()).toEqual([savedFile]);
  });

  test('write a second file if the first is broken', async () => {
    const lab = await openRecreated();
    await appendFile(lab.path(savedFile), 'a: [\n');
    await lab.succeed('install --memory 5Gi');
    expect(await lab.read(second)).toContain('5Gi');
  });

  test('stop if the old file in another folder undoes a hotfix', async () => {
    const lab = await openRecreated();
    await mkdir(lab.path('deploy'));
    await rename(lab.path(savedFile), lab.path(`deploy/${savedFile}`));
    await lab.succeed(`install -f deploy/${savedFile}`);
    await lab.succeed('upgrade --memory 4Gi');

    const { code, text } = await lab.run(
      `install -f deploy/${savedFile} --context kind-kind --yes`,
    );

    expect([code, text]).toEqual([2, expect.stringMatching(/undoes a hotfix.*: resources/)]);
  });

  test('refuse a plan that was saved for the previous cluster', async () => {
    const lab = await openRecreated();
    await lab.run(`plan -f ${savedFile} --out plan.json`);
    lab.recreate();
    const { code, text, writes } = await lab.run('install --plan plan.json --yes');
    expect({ code, writes }).toEqual({ code: 3, writes: [] });
    expect(text).toContain('cluster');
  });
});

describe('a second file, as versions up to 0.21.0 wrote it,', () => {
  async function withSecondFile(name: string) {
    const lab = await openRecreated();
    const first = await lab.read(savedFile);
    await rm(lab.path(savedFile));
    await lab.succeed(`install --memory 5Gi --values-out ${name}`);
    await writeFile(lab.path(savedFile), first);
    const touch = (file: string) => utimes(lab.path(file), new Date(), new Date(Date.now() + 9000));
    return { ...lab, first, touch };
  }

  test.each([second, third])('is updated if %s names today’s cluster', async (name) => {
    const lab = await withSecondFile(name);
    await lab.touch(savedFile);
    await lab.succeed(`upgrade -f ${savedFile} --memory 4Gi --context kind-kind`);
    expect(await lab.read(name)).toContain('4Gi');
    expect(await lab.read(savedFile)).toBe(lab.first);
  });

  test.each([second, third])('goes on to the next cluster if %s is the newest', async (name) => {
    const lab = await withSecondFile(name);
    await lab.touch(name);
    lab.recreate();
    expect((await lab.wizard([`Install ./${name}`, 'y'])).code).toBe(0);
    await lab.touch(savedFile);
    await lab.succeed('upgrade --memory 4Gi');
    expect(await lab.read(name)).toContain('4Gi');
    expect(await lab.read(savedFile)).toBe(lab.first);
  });

  test('stays as it is if the user installs the older file', async () => {
    const lab = await withSecondFile(second);
    await lab.touch(second);
    const before = await lab.read(second);
    lab.recreate();
    await lab.succeed(`install -f ${savedFile}`);
    await lab.succeed('upgrade --memory 4Gi');
    expect(await lab.read(savedFile)).toContain('4Gi');
    expect(await lab.read(second)).toBe(before);
  });

  test('is not replaced by the older file in a deploy', async () => {
    const lab = await withSecondFile(second);
    const { code, text } = await lab.run(`install -f ${savedFile} --context kind-kind --yes`);
    expect([code, text]).toEqual([2, expect.stringContaining(`The last deploy used ${second}`)]);
  });

  test('is a usual start for another release', async () => {
    const lab = await withSecondFile(third);
    const text = await lab.succeed(`install -f ${third} --release other`);
    expect(text).toContain('Starts from');
  });
});

describe('the wizard', () => {
  test('offers the file first, with its image', async () => {
    const lab = await openRecreated();
    const { screens, code } = await lab.wizard(['enter', 'y']);
    expect(screens[0]?.cursor).toBe(fileRow);
    expect(screens[0]?.options?.[0]?.hint).toBe('From the previous cluster, with xerv:0.1.0.');
    expect(screens[1]?.text).toContain('This install takes it over.');
    expect(code).toBe(0);
    expect(lab.container().image).toBe('xerv:0.1.0');
    expect(await lab.files()).toEqual([savedFile]);
  });

  test('does not offer the file of another cluster called default', async () => {
    const lab = await openRecreated('default');
    expect(rows((await lab.wizard([])).last)).not.toContain(fileRow);
  });

  test('leads to the file’s release', async () => {
    const lab = await openRecreated('kind-kind', `${install} --release demo`);
    const { screens, last } = await lab.wizard(['enter']);
    expect(screens[0]?.cursor).toBe('demo in namespace xerv on kind-kind');
    expect(last?.cursor).toBe(fileRow);
  });

  test('does not ask whose file it is', async () => {
    const lab = await openRecreated();
    expect((await lab.wizard([], `-f ${savedFile}`)).last?.verb).toBe('install');
  });
});

describe('a start from a preset names the copy that keeps the old values', () => {
  test('in the wizard', async () => {
    const lab = await openRecreated();
    const before = await lab.read(savedFile);
    const { screens, code } = await lab.wizard(['Evaluation', 'y']);
    expect(screens[1]?.text).toContain(`${savedFile}.1`);
    expect(code).toBe(0);
    expect(await lab.read(`${savedFile}.1`)).toBe(before);
  });

  test('in a command', async () => {
    const lab = await openRecreated();
    const before = await lab.read(savedFile);
    expect((await lab.run('install --preset evaluation', ['n'])).text).toContain(`${savedFile}.1`);
    await lab.succeed('install --preset evaluation');
    expect(await lab.read(`${savedFile}.1`)).toBe(before);
  });
});

describe('a release that someone installed without the file', () => {
  test('leaves it alone, because the other cluster may still run', async () => {
    const lab = await openRecreated();
    const before = await lab.read(savedFile);
    await lab.succeed('install --memory 5Gi --values-out /dev/null');
    expect((await lab.run('status')).text).not.toContain(savedFile);
    expect((await lab.run('install')).text).toMatch(/drops these values(?!.*saved file)/s);

    expect(await lab.succeed('upgrade --memory 6Gi')).toMatch(/needs this change.*memory: 6Gi/s);

    expect(await lab.files()).toEqual([savedFile]);
    expect(await lab.read(savedFile)).toBe(before);
  });

  test('makes the wizard ask whose file it is', async () => {
    const lab = await openRecreated();
    await lab.succeed('install --memory 5Gi --values-out /dev/null');
    expect((await lab.wizard([], `-f ${savedFile}`)).last?.title).toMatch(/^Which release/);
  });

  test('is not overwritten if helm calls its install failed', async () => {
    const lab = await openRecreated();
    await lab.run(`install ${unpullable} --values-out /dev/null --yes`);
    editRecord(lab.api, 1, ({ info }) => Object.assign(info, { status: 'failed' }));

    const { code, writes } = await lab.run(`install -f ${savedFile} --yes`);
    expect({ code, writes }).toEqual({ code: 2, writes: [] });
  });

  test('leaves it alone if an upgrade only merges it', async () => {
    const lab = await openRecreated();
    const before = await lab.read(savedFile);
    await lab.succeed('install --set podLabels.team=shop --values-out /dev/null');

    const text = await lab.succeed(`upgrade -f ${savedFile} --context kind-kind`);

    expect(text).toContain('another cluster called kind-kind');
    expect(text).not.toContain('undoes a hotfix');
    expect(await lab.read(savedFile)).toBe(before);
    expect(await lab.files()).toEqual([savedFile]);
  });

  test('takes it over if it has the file’s values', async () => {
    const lab = await openRecreated();
    await lab.succeed(`install -f ${savedFile} --values-out /dev/null`);

    await lab.succeed('upgrade --set podLabels.team=shop');
    await lab.succeed('upgrade --memory 4Gi');

    expect(await lab.files()).toEqual([savedFile]);
    expect(await lab.read(savedFile)).toMatch(/4Gi/);
  });
});

test('the previous cluster’s files do not describe data that this cluster keeps', async () => {
  const lab = await openRecreated('kind-kind', 'install --backend raft --replicas 3');
  await lab.succeed('install --backend raft --replicas 3 --values-out /dev/null');
  await lab.succeed('uninstall');
  dropVersionNotes(lab.api);
  await rm(lab.path('xerv-private/xerv-values-kind-kind-xerv-xerv-kept.yaml'));
  expect((await lab.wizard([])).last?.options?.[0]).toMatchObject({
    label: 'Reinstall',
    hint: 'Use that data. Its values file is not here.',
  });
  const { text } = await lab.run(`plan -f ${savedFile} --set image.tag=null`);
  expect(text).toContain('The version that last ran on the kept data is unknown');
});
