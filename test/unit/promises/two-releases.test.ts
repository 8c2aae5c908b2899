// Two releases share a cluster, a kubeconfig or a folder. No command takes one for the other.

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const defaultName = 'xerv-values.yaml';
const slow = { tags: ['slow'] };

async function succeed(lab: Lab, line: string): Promise<string> {
  const { code, text } = await lab.run(line);
  expect(code, text).toBe(0);
  return text;
}

async function refuse(lab: Lab, line: string): Promise<string> {
  const { code, text, writes } = await lab.run(line);
  expect({ code, writes }, text).toEqual({ code: 2, writes: [] });
  return text;
}

/** Returns the arguments of the command that follows these words. */
function commandAfter(words: string, text: string): string {
  const line = text.split('\n').find((one) => one.includes(words));
  expect(line, text).toContain(': create-xerv-deploy ');
  return line?.replace(/^.*?: create-xerv-deploy /, '') ?? '';
}

async function editKubeconfig({ env }: Lab, from: string, to: string): Promise<void> {
  const path = env.KUBECONFIG ?? '';
  await writeFile(path, (await readFile(path, 'utf8')).replaceAll(from, to));
}

const useStaging = (lab: Lab) =>
  editKubeconfig(lab, '"cluster":"memory"', '"namespace":"staging","cluster":"memory"');
const read = ({ directory }: Lab, name: string) => readFile(join(directory, name), 'utf8');

/** A lab holds one release of each name, so a second lab answers for the namespace `staging`. */
async function addStaging({ api }: Lab, ...history: readonly string[]): Promise<void> {
  const staging = (await openLab(...history)).api;
  const send = api.send.bind(api);
  api.send = (request) => {
    const path = request.path.replace('/namespaces/staging', '/namespaces/xerv');
    return path === request.path ? send(request) : staging.send({ ...request, path });
  };
  staging.onRequest = (request) => api.onRequest(request, 'staging');
}

async function openBoth(...ofStaging: readonly string[]): Promise<Lab> {
  const lab = await openLab('install');
  await addStaging(lab, ...(ofStaging.length > 0 ? ofStaging : ['install']));
  return lab;
}

/** Staging's file has the default name. Production's cluster is empty, and its context is `prod`. */
async function openTwoClusters(flags = '') {
  const staging = await openLab();
  await succeed(staging, `install ${flags} --yes`);
  const production = await openLab();
  production.moveTo(staging.directory);
  await editKubeconfig(production, '"current-context":"lab"', '"current-context":"prod"');
  return { staging, production };
}

describe('without -n, a change does not guess', () => {
  const signs = {
    'the context': useStaging,
    'helm’s variable': async ({ env }: Lab) =>
      void Object.assign(env, { HELM_NAMESPACE: 'staging' }),
    'the folder': async (lab: Lab) => {
      await succeed(lab, `upgrade --memory 3Gi --values-out ${defaultName} --yes`);
      const text = (await read(lab, defaultName)).replace('namespace: xerv', 'namespace: staging');
      await writeFile(join(lab.directory, defaultName), text);
    },
  };

  test.each(Object.entries(signs))('if %s points to another release', async (_, point) => {
    const lab = await openBoth();
    await point(lab);

    const text = await refuse(lab, 'uninstall --confirm=xerv');

    expect(text).not.toContain('--confirm');
    expect(commandAfter('namespace staging on lab:', text)).toBe(
      'uninstall --context lab -n staging',
    );
    await succeed(lab, `${commandAfter('namespace xerv on lab:', text)} --yes`);
    expect(lab.api.names('Deployment')).toEqual([]);
  });

  test.each([
    'install --yes',
    'upgrade --memory 3Gi --dry-run',
    'plan',
    'rollback --yes',
    'restart --yes',
    'hand-over --yes',
  ])('in %s', async (line) => {
    const lab = await openBoth();
    await useStaging(lab);

    expect(await refuse(lab, line)).toContain('The namespace of your context is staging.');
  });

  test('but helm’s variable may overrule the context', async () => {
    const lab = await openBoth();
    await useStaging(lab);

    lab.env.HELM_NAMESPACE = 'xerv';
    await succeed(lab, `upgrade --memory 3Gi --values-out ${defaultName} --yes`);
  });

  test('and the wizard asks', async () => {
    const lab = await openBoth();
    await useStaging(lab);

    expect((await lab.wizard([])).last?.title).toBe('Which namespace?');
  });

  test('even if only the other release exists', slow, async () => {
    const lab = await openLab();
    await succeed(lab, 'install --release shop --yes');

    await refuse(lab, 'install --yes');
    const text = await refuse(lab, 'uninstall --ignore-not-found --yes');

    await succeed(lab, `${commandAfter('For shop', text)} --yes`);
    expect(lab.api.names('Deployment')).toEqual([]);
    await succeed(lab, 'install --yes');
  });

  test('or if the cluster cannot say what is installed', async () => {
    const lab = await openBoth('install', 'uninstall');
    await useStaging(lab);
    lab.api.onRequest = (_, namespace) => (namespace === 'staging' ? 500 : undefined);

    expect(await lab.run('restart --yes')).toMatchObject({ code: 3, writes: [] });
  });

  test('between a release and the volumes that another has left', async () => {
    const lab = await openBoth('install --persistence', 'uninstall');
    await useStaging(lab);

    await refuse(lab, 'uninstall --delete-data --confirm=xerv');
    await succeed(lab, 'restart --yes');
  });

  test('between two clusters, if the folder has only the other one’s file', async () => {
    const { production } = await openTwoClusters();
    await succeed(production, 'install --values-out /dev/null --yes');

    const text = await refuse(production, 'uninstall --delete-data --confirm=xerv');

    expect(commandAfter('on lab:', text)).toBe('uninstall --delete-data --context lab -n xerv');
    const saving = '--values-out xerv-values-prod.yaml';
    await succeed(production, `upgrade --memory 3Gi --context prod ${saving} --yes`);
    await succeed(production, 'upgrade --memory 4Gi --yes');
  });

  test('but a file with the release’s header names it, as in a CI job', async () => {
    const lab = await openBoth();
    await succeed(lab, `upgrade --memory 3Gi --values-out ${defaultName} --yes`);
    await useStaging(lab);

    await succeed(lab, `install -f ${defaultName} --yes`);
  });

  test('and a second file does not outweigh the one with the default name', slow, async () => {
    const lab = await openBoth();
    await succeed(lab, `upgrade --memory 3Gi --values-out ${defaultName} --yes`);
    await succeed(lab, 'install --release two --yes');

    await succeed(lab, 'restart --yes');
  });

  test('and a release that the user may not see does not count', async () => {
    const lab = await openBoth();
    await useStaging(lab);
    lab.api.onRequest = (_, namespace) => (namespace === 'staging' ? 403 : undefined);

    await succeed(lab, 'restart --yes');
  });
});

describe('with -n, a change does not guess the name', () => {
  async function openShop(...history: readonly string[]): Promise<Lab> {
    const lab = await openLab(...history);
    await succeed(lab, 'install --release shop --yes');
    return lab;
  }

  test('if the folder has only the file of another release in that namespace', async () => {
    const lab = await openShop('install --persistence');

    const text = await refuse(lab, 'uninstall -n xerv --delete-data --confirm=xerv');

    expect(commandAfter('For shop', text)).toContain('--release shop');
    // A correction must keep the name, or it would lead back to the question.
    const misspelt = await refuse(lab, 'upgrade -n xerv --release xerv --set replicas=1');
    expect(commandAfter('Run this instead', misspelt)).toContain('--release xerv');
    await succeed(lab, `${commandAfter('For xerv', text)} --confirm=xerv`);
    expect(lab.api.names('Deployment')).toEqual(['shop-xerv']);
  });

  test('but its saved file there settles it, and so does a removed release', slow, async () => {
    const lab = await openShop();
    await succeed(lab, 'install --release xerv --yes');
    await succeed(lab, 'restart -n xerv --yes');

    const other = await openShop('install');
    await succeed(other, 'uninstall --release shop --yes');
    await succeed(other, 'restart -n xerv --yes');
  });
});

describe('another release’s file', () => {
  test('does not change a release, and the correction names its saved file', async () => {
    const { production } = await openTwoClusters();
    const first = `install -f ${defaultName} --memory 3Gi --context prod --yes`;
    await succeed(production, first);
    await succeed(production, first);

    const text = await refuse(
      production,
      `install -f ${defaultName} --context prod --confirm=xerv:data`,
    );

    expect(text).not.toMatch(/create-xerv-deploy .*xerv-values\.yaml/);
    const correction = commandAfter('For xerv in namespace xerv on prod', text);
    expect(correction).toContain('xerv-values-prod.yaml');
    expect(await succeed(production, `${correction} --yes`)).not.toContain('The last deploy');
  });

  test(
    'is the only mistake that the command names, since the others follow from it',
    slow,
    async () => {
      const { production } = await openTwoClusters('--log-level warn');
      await succeed(production, 'install --memory 3Gi --yes');

      expect(await refuse(production, `plan -f ${defaultName} --context prod`)).not.toContain(
        '--reset-values',
      );
    },
  );

  test('may correct a first install that has not run', slow, async () => {
    const { production } = await openTwoClusters();
    const install = `install -f ${defaultName} --context prod --yes`;
    const failed = await production.run(`${install} --image registry.example/unpullable:1`);
    expect(failed.code).toBe(4);

    await succeed(production, install);
  });

  test('gives a new release no host, unless the user names it', async () => {
    const { production } = await openTwoClusters('--ingress-host a.example.test --require-api-key');

    const text = await refuse(production, `install -f ${defaultName} --context prod --yes`);

    await succeed(
      production,
      commandAfter('Name the host', text).replace('HOST', 'a.example.test'),
    );
  });

  test('restores its host on a new cluster of the same name', slow, async () => {
    const { production } = await openTwoClusters('--ingress-host a.example.test --require-api-key');
    const restore = `install -f ${defaultName} --context lab --yes`;

    expect(await succeed(production, restore)).toContain('The host a.example.test comes from');
    await succeed(production, restore);
  });

  test('gives a new release no server', slow, async () => {
    const { production } = await openTwoClusters(
      '--backend redis --redis-url redis://a.example.test',
    );

    const text = await refuse(production, `install -f ${defaultName} --context prod --yes`);

    const url = 'redis://b.example.test';
    await succeed(production, commandAfter('Name the server', text).replace('URL', url));
  });

  test('may name a Service, which is another one on another cluster', slow, async () => {
    const flags = '--backend redis --redis-url redis://redis.data.svc --skip-check XV-201=later';
    const { production } = await openTwoClusters(flags);

    await succeed(
      production,
      `install -f ${defaultName} --skip-check XV-201=later --context prod --yes`,
    );
  });
});

describe('one release has one file', () => {
  test('whatever a colleague calls the context', async () => {
    const { staging, production } = await openTwoClusters();
    await succeed(production, 'install --yes');
    await editKubeconfig(production, '"prod"', '"eu"');

    await succeed(production, 'upgrade --memory 3Gi --yes');

    expect(await readdir(staging.directory)).toEqual([
      'home',
      'xerv-values-prod.yaml',
      defaultName,
    ]);
    expect(await read(staging, 'xerv-values-prod.yaml')).toContain('3Gi');
  });

  test('and its header reveals production', slow, async () => {
    const lab = await openLab();
    await succeed(lab, 'install --context prod --yes');

    const declined = await lab.run('upgrade --memory 3Gi', ['y']);
    expect(declined.asked).toContain('type the context of its values file (prod)');
    expect(declined.writes).toEqual([]);
    expect((await lab.run('upgrade --memory 3Gi', ['prod'])).code).toBe(0);
  });

  test('which the wizard’s list repeats', slow, async () => {
    const lab = await openLab();
    await succeed(lab, 'install --release two --yes');
    await succeed(lab, 'install -n xerv --release xerv --context prod --yes');

    const { last } = await lab.wizard([]);

    expect(last?.options?.map(({ label }) => label)).toContain('xerv in namespace xerv on prod');
  });
});
