import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  readUpstreamReadme,
  readValuesBlocks,
  type YamlBlock,
} from '../chart/support/upstream-readme.ts';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import { bundledChart, runHelm } from '../support/release.ts';

const examples = readValuesBlocks(await readUpstreamReadme());
/** The kinds that the chart can create, except claims and Kubernetes' per-namespace objects. */
const kinds = [
  ...['deployment', 'statefulset', 'service', 'configmap', 'secret', 'serviceaccount', 'pod'],
  ...['poddisruptionbudget', 'horizontalpodautoscaler', 'networkpolicy', 'ingress'],
  ...['scaledobject', 'triggerauthentication', 'verticalpodautoscaler', 'servicemonitor'],
  ...['prometheusrule', 'destinationrule', 'virtualservice', 'peerauthentication'],
  ...['serviceprofile.linkerd.io'],
].join(',');

describeCluster('the examples of the README', (cluster) => {
  /** A release in a namespace of its own, changed with helm alone. */
  async function openRelease() {
    const namespace = await makeNamespace(cluster);
    const directory = await mkdtemp(join(tmpdir(), 'xerv-example-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const file = join(directory, 'values.yaml');
    const helm = (...args: string[]) => runHelm(cluster, 'helm4', [...args, '-n', namespace]);
    return {
      names: async (what: string) => {
        const { items } = await kubectlJson<{
          items: { kind: string; metadata: { name: string } }[];
        }>(cluster, ['get', what, '-n', namespace]);
        return items.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
      },
      upgrade: async ({ text }: YamlBlock) => {
        await writeFile(file, text);
        // helm reads every revision that it keeps, each with the whole chart in it.
        const args = ['--install', 'xerv', bundledChart, '-f', file, '--history-max=2'];
        await helm('upgrade', ...args);
      },
      /** The objects that an upgrade would apply. */
      render: async ({ text }: YamlBlock) => {
        await writeFile(file, text);
        const args = ['template', 'xerv', bundledChart, '-f', file, '--is-upgrade', '--no-hooks'];
        return (await helm(...args)).split(/^---\n/m);
      },
      /** Why the API server refuses to change the live objects into these, as helm 4 applies them. */
      refusals: async (objects: readonly string[]) => {
        const args = ['apply', '--server-side', '--force-conflicts', '--dry-run=server'];
        const { stderr } = await kubectl(
          cluster,
          [...args, '--field-manager=helm', '-n', namespace, '-f', '-'],
          { input: objects.join('---\n') },
        );
        return stderr;
      },
      // Uses one watching process: polling would cost more than helm itself.
      podsReady: async () => {
        const { code, stdout, stderr } = await kubectl(cluster, [
          ...['rollout', 'status', 'deployments,statefulsets', '-n', namespace, '--timeout=300s'],
        ]);
        const said = `${stdout}${stderr}`;
        if (code !== 0) throw new Error(said);
        const ready =
          said.match(/successfully rolled out|(rolling update|roll out) complete/g) ?? [];
        expect(ready, said).toHaveLength(1);
      },
      uninstall: () => helm('uninstall', 'xerv', '--wait'),
    };
  }

  test('each installs and upgrades to every other, and only volumes are left', {
    tags: 'extended',
  }, async () => {
    // Blocks that set only one thing differ too little to be worth their own run.
    const files = examples.filter(({ name }) => name.endsWith('.yaml'));
    const release = await openRelease();
    // helm runs through the examples once. For the other transitions, a dry run tries their objects.
    const objects = new Set<string>();
    for (const example of examples)
      for (const object of await release.render(example)) objects.add(object);
    for (const example of files) {
      await release.upgrade(example).catch((error: unknown) => {
        throw new Error(`to ${example.name}`, { cause: error });
      });
      await release.podsReady();
      const refusals = await release.refusals([...objects]);
      expect({ from: example.name, refusals }).toEqual({ from: example.name, refusals: '' });
    }
    const volumes = await release.names('pvc');
    await release.uninstall();
    // Pods may still be stopping, and Kubernetes puts the other two into each namespace.
    const left = (await release.names(`pvc,${kinds}`)).filter(
      (name) => !/^Pod\/|\/kube-root-ca.crt$|\/default$/.test(name),
    );
    expect(left).toEqual(volumes);
  });
});
