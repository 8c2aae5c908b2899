import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownLabels } from '../../src/base/labels.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import {
  applyAsArgoCd,
  applyAsHelmRelease,
  applyAsKustomization,
  type InGit,
} from '../support/gitops.ts';
import { lastDeployOf } from '../support/last-deploy.ts';
import { type HelmName, openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';
import { runCommand } from '../support/run-command.ts';
import { packageRoot } from '../support/terminal.ts';

interface Listed {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly annotations?: object;
    readonly managedFields?: readonly { readonly manager: string }[];
  };
}

const kinds = 'deployments,statefulsets,services,serviceaccounts,configmaps,secrets,pvc';
const extraObjects = [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'extra' } }];
const variable = { extraEnv: [{ name: 'SOON_GONE', value: 'yes' }] };

describeCluster('hand-over', (cluster) => {
  async function open(helm: HelmName) {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace, { helm });
    const get = async (...args: string[]) => (await place.kubectl('get', ...args)).stdout;
    const namesOf = async (matches: (metadata: Listed['metadata']) => boolean) => {
      const items: Listed[] = JSON.parse(
        await get(kinds, '-o=json', '--show-managed-fields'),
      ).items;
      return items
        .filter(({ metadata }) => matches(metadata))
        .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    };
    return {
      ...place,
      get,
      /** Installs with plain helm, which waits for no pod. */
      async install(values: object, release = 'xerv', ...flags: string[]): Promise<InGit> {
        const sets = Object.entries(values).map(
          ([key, value]) => `--set-json=${key}=${JSON.stringify(value)}`,
        );
        const args = ['upgrade', '--install', release, bundledChart, ...sets, ...flags];
        await plainHelm(cluster, { helm, namespace }, args);
        return { namespace, values };
      },
      /** @returns all output, in one line */
      async handOver(code: number, ...args: string[]) {
        const { stdout, stderr, code: actual } = await place.run(['hand-over', ...args]);
        expect(actual, stdout + stderr).toBe(code);
        return (stdout + stderr).replace(/\s+/g, ' ');
      },
      heldByHelm: () =>
        namesOf(
          ({ name, managedFields = [] }) =>
            !name.startsWith('sh.helm.') && managedFields.some(({ manager }) => manager === 'helm'),
        ),
      annotated: () =>
        namesOf(({ annotations = {} }) => 'meta.helm.sh/release-name' in annotations),
      records: () =>
        namesOf(
          ({ name }) => name.startsWith('sh.helm.release.v1.xerv.') || name === lastDeployOf(),
        ),
    };
  }

  test('lets a Kustomization remove fields, and shuts out an old helm job', {
    tags: 'strict',
  }, async () => {
    const place = await open('helm4');
    const { namespace, run, get, handOver, heldByHelm, annotated, records } = place;
    const extraEnv = `--set-json=extraEnv=${JSON.stringify(variable.extraEnv)}`;
    const installed = await run(['install', '--require-api-key', '--persistence', extraEnv, '-y']);
    expect(installed).toMatchObject({ code: 0 });
    const values = JSON.parse((await run(['get', 'values', '-o=json'])).stdout);
    const survivors = () =>
      get(
        'pods,pvc,secrets',
        `-l=!owner,!${ownLabels.lastDeployOf}`,
        '-o=jsonpath={.items[*].metadata.uid}',
      );
    const before = await survivors();

    const early = await handOver(3, '--yes');
    expect(early).toContain('Neither Flux nor Argo CD has applied release xerv yet.');
    expect(early).toMatch(/flux .*reconcile kustomization NAME.*argocd app sync NAME/);

    await applyAsKustomization(cluster, { namespace, values });
    const review = await handOver(0, '--dry-run');
    expect(review).toContain('Hands over to Flux (Kustomization flux-system/xerv)');
    expect(review).toContain('Fields that you removed in Git earlier stay');
    expect(await handOver(2)).toContain('No terminal to ask on.');
    expect(await heldByHelm()).toContain('Deployment xerv');

    expect(await handOver(0, '--yes')).toContain('Handed release xerv over to Flux');
    expect([await heldByHelm(), await annotated(), await records()]).toEqual([[], [], []]);
    expect(await survivors()).toBe(before);
    expect(await handOver(0)).toContain('Nothing to do');
    await expect(place.install({})).rejects.toThrow('invalid ownership metadata');

    await applyAsKustomization(cluster, { namespace, values: { ...values, extraEnv: [] } });
    expect(await get('deployment/xerv', '-o=json')).not.toContain('SOON_GONE');
  });

  test('finds the objects without a record, names those that Argo CD lacks, and spares a neighbour', async () => {
    const place = await open('helm3');
    const { namespace, run, handOver, heldByHelm, annotated } = place;
    const elsewhere = await makeNamespace(cluster);
    const monitoring = { dashboards: { enabled: true, namespace: elsewhere } };
    await place.install({ extraObjects, monitoring });
    await place.install({}, 'xerv-two');
    await applyAsArgoCd(cluster, { namespace });
    await place.kubectl('delete', 'secret', '-l=owner=helm,name=xerv');

    const status = async () => (await run(['status'])).stdout.replace(/\s+/g, ' ');
    expect(await status()).toMatch(/helm still owns fields.* create-xerv-deploy hand-over/);

    const output = await handOver(0, '--yes');
    expect(output).toContain(
      `Argo CD has not applied ConfigMap extra, ConfigMap xerv-dashboard.${namespace} in namespace ${elsewhere}.`,
    );
    const left = [...(await heldByHelm()), ...(await annotated())];
    expect(left).toContain('Deployment xerv-two');
    expect(left.filter((name) => !name.includes('xerv-two'))).toEqual([]);
    const args = [
      'get',
      `configmap/xerv-dashboard.${namespace}`,
      '-o=json',
      '--show-managed-fields',
    ];
    const dashboard = await kubectl(cluster, ['-n', elsewhere, ...args]);
    expect(dashboard.stdout).toContain('xerv-dashboard');
    expect(dashboard.stdout).not.toMatch(/"manager": "helm"|meta\.helm\.sh/);
    expect(await status()).not.toContain('hand-over');
  });

  test('waits for every workload, and refuses under another tool', async () => {
    const { namespace, install, kubectl, handOver, heldByHelm, records } = await open('helm4');
    await install({ dispatch: { backend: 'redis', redis: { bundled: { enabled: true } } } });
    const held = await heldByHelm();

    await kubectl('label', 'deployment/xerv', 'team=a', '--field-manager=pulumi-kubernetes');
    expect(await handOver(3, '--yes')).toContain('Pulumi manages release xerv.');

    await applyAsArgoCd(cluster, { namespace, serverSide: true });
    const refusal = await handOver(3, '--yes');
    expect(refusal).toMatch(/Argo CD \(Application xerv\) has not applied \w+ xerv-\S*redis yet/);
    expect(refusal).toContain('argocd app sync xerv');
    expect(await heldByHelm()).toEqual(held);
    expect(await records()).toHaveLength(1);
  });

  test('keeps the record and the annotations that a HelmRelease uses', {
    tags: 'extended',
  }, async () => {
    const { namespace, install, run, get, heldByHelm, annotated, records } = await open('helm4');
    await applyAsHelmRelease(cluster, await install(variable));
    // An old CI job makes the newest revision one that is not Flux's.
    await install(variable, 'xerv', '--force-conflicts');
    const marked = await annotated();

    const done = await run(['hand-over', '--yes', '-o=json']);
    expect(outcomeOf(done)).toMatchObject({ outcome: 'done' });
    expect(done.stdout).toContain(
      '{"object":"Deployment/xerv","action":"changed","changes":[{"kind":"removed","path":"metadata.managedFields[helm]"}]}',
    );
    expect([await heldByHelm(), await annotated()]).toEqual([[], marked]);
    expect(await records()).toHaveLength(3);
    await applyAsHelmRelease(cluster, { namespace });
    expect(await get('deployment/xerv', '-o=json')).not.toContain('SOON_GONE');
  });

  test('deletes the record beside XERV if Flux keeps its own in another namespace', {
    tags: 'extended',
  }, async () => {
    const { namespace, install, get, handOver, heldByHelm, annotated } = await open('helm4');
    const recordNamespace = await makeNamespace(cluster);
    const release = `${namespace}-xerv`;
    await applyAsHelmRelease(cluster, { ...(await install({}, release)), recordNamespace });
    const marked = await annotated();

    await handOver(3, release, '-n', recordNamespace, '--yes');
    expect(await handOver(0, release, '--yes')).toContain('helm’s annotations, which the HelmRel');
    expect([await heldByHelm(), await annotated()]).toEqual([[], marked]);
    expect(await get('secrets', '-l=owner=helm', '-o=name')).toBe('');
    const ofFlux = await kubectl(cluster, ['get', 'secrets', '-n', recordNamespace, '-o=name']);
    expect(ofFlux.stdout).toContain(release);
    expect(await handOver(0, release)).toContain('Nothing to do');
  });

  test('needs only the manual’s Role, and says what it cannot reach', {
    tags: 'extended',
  }, async () => {
    const place = await open('helm3');
    const { namespace, directory, env, run, handOver, heldByHelm, records } = place;
    const inConfigMaps = { env: { ...env, HELM_DRIVER: 'configmap' } };
    const install = ['install', 'xerv', bundledChart, '-n', namespace];
    await runCommand(cluster.tools.helm3, install, inConfigMaps);
    await applyAsArgoCd(cluster, { namespace });
    const page = await readFile(join(packageRoot, 'docs/production.md'), 'utf8');
    const [, role = ''] = /^# role\.yaml\n([^`]*)/m.exec(page) ?? [];
    const grant = async (text: string) => {
      await writeFile(join(directory, 'role.yaml'), text);
      await place.kubectl('apply', '-f', join(directory, 'role.yaml'));
    };
    await place.kubectl('create', 'rolebinding', 'ci', '--role=xerv-deployer', '--user=deployer');

    await grant(role.replace('patch, delete', 'watch'));
    const refused = await run(['hand-over', '--as=deployer', '--yes'], inConfigMaps);
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('Deployment xerv') });
    expect(refused.stderr).toContain('no permission to delete helm’s record');

    await grant(role);
    const output = await handOver(0, '--as=deployer', '--yes');
    expect(output).toContain('Could not list these kinds: ConfigMap in other namespaces.');
    expect(output).toContain('Run hand-over with HELM_DRIVER=configmap.');
    expect([await heldByHelm(), await records()]).toEqual([[], [expect.any(String)]]);

    const finished = await run(['hand-over', '--as=deployer', '--yes'], inConfigMaps);
    expect(finished).toMatchObject({ code: 0 });
    expect(await records()).toEqual([]);
  });
});
