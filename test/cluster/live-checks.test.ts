import { expect, test } from 'vitest';
import { readTargetState } from '../../src/release/record/target-state.ts';
import type { Target } from '../../src/release/target.ts';
import type { Tree } from '../../src/values/tree.ts';
import { checkInput } from '../support/check-input.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { runLiveChecks } from '../support/live-checks.ts';
import { apply } from '../support/pods.ts';
import {
  type DependencyOptions,
  install,
  makePlan,
  openDependencies,
  type PlanOptions,
  runHelm,
  targetOf,
  upstreamChart,
} from '../support/release.ts';

describeCluster('checks that ask the API server', (cluster) => {
  /** All problems that an install or upgrade with these values would meet. */
  const check = async (
    target: Target,
    options: PlanOptions & DependencyOptions & { action?: 'install' | 'upgrade' } = {},
  ) => {
    const deps = await openDependencies(cluster, options);
    const state = await readTargetState(deps, target);
    // Rendered as a user with read access, although rendering itself needs none.
    const admin = await openDependencies(cluster);
    const change = await makePlan(admin, target, options);
    const { values = {}, action } = options;
    const input = checkInput({ values, objects: change.manifest.objects });
    const found = await runLiveChecks(deps, state, { ...input, target }, action);
    return found.filter(({ status }) => status !== 'pass');
  };

  test('names releases in other namespaces if there is nothing to upgrade', async () => {
    const deps = await openDependencies(cluster);
    const here = targetOf(cluster, await makeNamespace(cluster));
    const there = targetOf(cluster, await makeNamespace(cluster));
    await install(deps, there);

    const problems = await check(here, { action: 'upgrade' });

    expect(problems[0]?.message).toContain('Nothing is installed');
    expect(problems[0]?.remedies?.[0]?.text).toContain(
      `create-xerv-deploy upgrade --context ${cluster.context} -n ${there.namespace}`,
    );
  });

  test('names objects that helm would not take over', async () => {
    const namespace = await makeNamespace(cluster);
    await runHelm(cluster, 'helm4', [
      ...['install', 'other', upstreamChart, '-n', namespace],
      ...['--set', 'persistence.enabled=false'],
    ]);
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'mine' },
      spec: { ports: [{ port: 80 }] },
    };
    await apply(cluster, namespace, service);

    const others = await check(targetOf(cluster, namespace), {
      values: { fullnameOverride: 'other-xerv' },
    });
    const mine = await check(targetOf(cluster, namespace), {
      values: { fullnameOverride: 'mine' },
    });

    expect(others.map(({ message }) => message)).toContain(
      `Service other-xerv exists in namespace ${namespace} and belongs to helm release other in namespace ${namespace}.`,
    );
    expect(mine.map(({ message }) => message)).toEqual([
      `Service mine exists in namespace ${namespace} and was not created by helm.`,
    ]);
    const kubectlHere = `kubectl --context ${cluster.context} -n ${namespace}`;
    expect(mine[0]?.remedies?.[0]?.text?.split('\n')).toEqual([
      'Choose another release name (--release) or fullnameOverride.',
      `Or, if it is not needed: ${kubectlHere} delete service mine`,
      'Or give it to this release:',
      `  ${kubectlHere} label service mine app.kubernetes.io/managed-by=Helm --overwrite`,
      `  ${kubectlHere} annotate service mine meta.helm.sh/release-name=xerv meta.helm.sh/release-namespace=${namespace} --overwrite`,
    ]);
  });

  test('says that the namespace has to be created before its Secrets', async () => {
    const target = targetOf(cluster, 'not-there-yet');
    const values: Tree = { extraEnvFrom: [{ secretRef: { name: 'login' } }] };
    const problems = await check(target, { values });
    expect(problems).toMatchObject([
      {
        check: 'XV-202',
        message: expect.stringContaining('namespace not-there-yet does not exist yet'),
        remedies: [
          { text: expect.stringContaining('create namespace not-there-yet') },
          { flags: '--skip-check XV-202=later' },
        ],
      },
    ]);
  });
});
