// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { mergeTrees } from '../../src/values/merge.ts';
import type { Tree } from '../../src/values/tree.ts';
import { render } from '../support/render.ts';

const preset = async (name: string) =>
  parse(await readFile(join(import.meta.dirname, `../../presets/${name}.yaml`), 'utf8')) as Tree;

/** The largest possible combinations of presets. Together they cover every preset. */
const stacks = {
  raft: ['production-raft', 'istio', 'observability', 'network-secure'],
  redis: ['redis', 'linkerd', 'keda', 'observability'],
  nats: ['nats', 'vpa', 'network-secure'],
} as const;

/** APIs that a cluster with every add-on serves. */
const addOns = [
  ...['autoscaling.k8s.io/v1', 'gateway.networking.k8s.io/v1', 'keda.sh/v1alpha1'],
  ...['linkerd.io/v1alpha2', 'monitoring.coreos.com/v1', 'networking.istio.io/v1'],
  ...['security.istio.io/v1', 'split.smi-spec.io/v1alpha2'],
].map((api) => `--api-versions=${api}`);

// The templates only add to what they render as the version grows, so the two ends are enough.
test.each(Object.entries(stacks))(
  '%s has the same objects on the oldest Kubernetes as on the newest with every add-on',
  async (_, names) => {
    const values = (await Promise.all(names.map(preset))).reduce(mergeTrees, {});
    const [oldest, newest] = await Promise.all([
      render(values, { args: ['--kube-version', '1.25.0'] }),
      render(values, { args: ['--kube-version', '1.38.0', ...addOns] }),
    ]);
    // Only a canary's objects depend on the served APIs, and no preset has a canary.
    expect(oldest.names).toEqual(newest.names);
  },
);

test('refuses Kubernetes 1.24 with a clear message', async () => {
  await expect(render({}, { args: ['--kube-version', '1.24.9'] })).rejects.toThrow(
    /requires kubeVersion: >=1\.25\.0-0/,
  );
});
