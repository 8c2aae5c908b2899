// @module-tag slow
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Flux.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { chart, helms, type KubernetesObject, type Rendering, render } from '../support/render.ts';

const substitute = 'kustomize.toolkit.fluxcd.io/substitute';
const prune = 'kustomize.toolkit.fluxcd.io/prune';
const syncOptions = 'argocd.argoproj.io/sync-options';

const namesWhere = ({ objects }: Rendering, matches: (object: KubernetesObject) => boolean) =>
  objects
    .filter(matches)
    .map(({ kind, metadata }) => `${kind}/${metadata.name}`)
    .sort();

const optedOut = (rendering: Rendering) =>
  namesWhere(rendering, ({ metadata }) => metadata.annotations?.[substitute] === 'disabled');

/** Flux expands `${…}` and turns `$$` into `$`. Source: fluxcd/pkg, envsubst/parse/scan.go. */
const alteredByFlux = (rendering: Rendering) =>
  namesWhere(rendering, (object) => /\$[{$]/.test(JSON.stringify(object)));

const raft = { dispatch: { backend: 'raft' } };
const auth = { auth: { enabled: true } };
const pipeline = { pipeline: { existingSecret: 'pipeline' } };
const bundled = (backend: string) => ({
  dispatch: { backend, [backend]: { bundled: { enabled: true } } },
});
const withCanary = {
  serviceMesh: { enabled: true, provider: 'linkerd', linkerd: { trafficSplit: { enabled: true } } },
};
const monitoring = {
  metrics: { enabled: true, serviceMonitor: { enabled: true } },
  monitoring: { alerts: { enabled: true }, dashboards: { enabled: true } },
};

const [stable, canary, dashboard, testPod] = [
  'Deployment/xerv',
  'Deployment/xerv-canary',
  'ConfigMap/xerv-dashboard',
  'Pod/xerv-test-connection',
];
const everything = { ...auth, ...pipeline, ...bundled('redis'), ...withCanary, ...monitoring };

const presets = join(chart, '../../presets');
const presetFiles = await readdir(presets);

describe('Flux’s variable substitution', () => {
  test.concurrent.each(presetFiles)('alters no object of preset %s', async (file) => {
    const rendering = await render(await readFile(join(presets, file), 'utf8'));
    expect(optedOut(rendering)).toEqual(alteredByFlux(rendering));
  });

  test.concurrent.each<[string, object, string[]]>([
    ['the defaults', {}, []],
    ['raft', raft, ['StatefulSet/xerv']],
    ['raft with a command of the user', { ...raft, command: ['xerv'] }, []],
    ['the API key', auth, [stable]],
    ['a pipeline', pipeline, [stable]],
    ['a bundled Redis', bundled('redis'), []],
    ['a bundled NATS', bundled('nats'), []],
    ['alerts and the dashboard', monitoring, [dashboard]],
    ['a canary with everything', everything, [dashboard, stable, canary]],
  ])('only objects with the chart’s own variables opt out: %s', async (_, values, names) => {
    const rendering = await render(values);
    expect(optedOut(rendering)).toEqual([...names, testPod].sort());
    expect(alteredByFlux(rendering)).toEqual(optedOut(rendering));
  });

  const alone = { auth: {}, serviceMesh: {} };
  const annotated = { dashboards: { enabled: true, annotations: { team: '${TEAM}' } } };
  test.concurrent.each<[string, object, string[]]>([
    ['a toleration', { tolerations: [{ key: 'pool', value: '${POOL}' }] }, [dashboard]],
    ['extraEnv', { extraEnv: [{ name: 'A', value: '${A}' }] }, [dashboard, testPod]],
    ['a pod’s annotation, escaped', { podAnnotations: { a: '$${A}' } }, [dashboard, testPod]],
    ['an annotation of every object', { commonAnnotations: { a: '${A}' } }, []],
    ['the dashboard’s annotation', { monitoring: annotated }, [stable, canary, testPod]],
    [
      'a hook, with a line of the chart’s script',
      { lifecycle: { postStart: { exec: { command: ['sh', '-c', 'key=${API_KEY:-}'] } } } },
      [dashboard, testPod],
    ],
    ['raft’s arguments', { ...raft, ...alone, args: ['${A}'] }, [dashboard, testPod]],
  ])('an object with a variable of the user does not opt out: %s', async (_, values, names) => {
    expect(optedOut(await render({ ...everything, ...values }))).toEqual(names.sort());
  });

  test.concurrent.each(helms)('the user’s annotations win (%s)', async (helm) => {
    const own = { dashboards: { enabled: true, annotations: { [substitute]: 'own' } } };
    const values = { ...raft, monitoring: own, commonAnnotations: { [substitute]: 'enabled' } };
    const rendering = await render(values, { helm });
    expect(optedOut(rendering)).toEqual([]);
    expect(rendering.workload.metadata.annotations).toEqual({ [substitute]: 'enabled' });
    expect(rendering.get('ConfigMap', 'xerv-dashboard').metadata.annotations).toMatchObject({
      [substitute]: 'own',
    });
  });
});

describe('pruning', () => {
  const annotationsOf = async (values: object) =>
    (await render(values)).get('PersistentVolumeClaim').metadata.annotations;

  test.concurrent.each(['ReadWriteOnce', 'ReadWriteMany'])('keeps a %s PVC', async (accessMode) => {
    const replicaCount = accessMode === 'ReadWriteMany' ? 2 : 1;
    const persistence = { enabled: true, accessMode };
    expect(await annotationsOf({ ...bundled('redis'), replicaCount, persistence })).toEqual({
      'helm.sh/resource-policy': 'keep',
      [prune]: 'disabled',
      [syncOptions]: 'Prune=false',
    });
  });

  test.concurrent('the user’s annotations win, and those of the PVC first', async () => {
    const annotations = await annotationsOf({
      commonAnnotations: { [prune]: 'enabled', [syncOptions]: 'ServerSideApply=true' },
      persistence: { enabled: true, annotations: { [syncOptions]: 'Prune=confirm' } },
    });
    expect(annotations).toMatchObject({ [prune]: 'enabled', [syncOptions]: 'Prune=confirm' });
  });
});
