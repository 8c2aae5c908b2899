import { isInRange } from '../../base/versions.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { server } from '../../facts/reads/server.ts';
import { vpa } from '../../facts/reads/vpa.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import { cmd, inTurn } from '../../shell/command.ts';
import { getNode } from '../../values/tree.ts';
import { fail, orElse, pass, unknown, warn } from '../results.ts';
import { describeDown, describeUpgrade, restore } from '../shared/add-ons.ts';
import type { CheckResult, Remedy } from '../types.ts';

type Vpa = ValueOf<typeof vpa>;
type Mode = CheckInput['values']['vpa']['updateMode'];

const modePath = ['vpa', 'updateMode'] as const;

export const vpaName = 'the Vertical Pod Autoscaler';

export const installVpa: Remedy = {
  text: `Install ${vpaName}. Its authors do not recommend this chart for production yet.`,
  command: inTurn(
    cmd`helm repo add autoscalers https://kubernetes.github.io/autoscaler`,
    cmd`helm install vpa autoscalers/vertical-pod-autoscaler -n kube-system`,
  ),
};
export const vpaOff: Remedy = {
  ...orElse('turn vertical autoscaling off.'),
  changes: [{ path: ['vpa', 'enabled'], value: false }],
};

/** Auto is the old name of Recreate. */
export const recreatesPods = (mode: Mode) => mode === 'Auto' || mode === 'Recreate';

/** Kubernetes resizes in place from 1.33 on. */
const inPlaceMinor = 33;
/** The first autoscaler with each mode. */
const inPlaceSince = { InPlaceOrRecreate: '1.5', InPlace: '1.7' } as const;

export const use = (mode: Mode, text: string): Remedy => ({
  text,
  changes: [{ path: modePath, value: mode }],
});

/** Modes that do not touch running pods. */
export const isPassive = (mode: Mode) => mode === 'Off' || mode === 'Initial';

/** Checks that the components that the mode needs are running. */
export function judgeComponents(
  found: Vpa,
  mode: Mode,
  distribution: string | undefined,
): CheckResult {
  const needed = (['recommender', 'admission', 'updater'] as const).filter(
    (part) =>
      part === 'recommender' || (mode !== 'Off' && (part === 'admission' || !isPassive(mode))),
  );
  const missing = needed.filter((part) => found[part] === null);
  const words = {
    recommender: 'recommender',
    admission: 'admission controller',
    updater: 'updater',
  };
  const evidence = [`vpa.updateMode: ${mode}`];

  if (missing.length > 0) {
    // GKE runs the autoscaler in its control plane, not in pods.
    if (distribution === 'gke') return pass('GKE runs it for you.');
    const names = missing.map((part) => words[part]).join(' and ');
    const details = { evidence, addOn: vpaName, remedies: [restore(vpaName), vpaOff] };
    return missing.length === needed.length
      ? fail('The Vertical Pod Autoscaler is not running (only its CRDs are installed).', details)
      : warn(`The Vertical Pod Autoscaler has no ${names}, which its mode ${mode} needs.`, details);
  }

  const down = needed.flatMap((part) => found[part] ?? []).filter(({ ready }) => ready === 0);
  if (down.length > 0)
    return warn(`${down.map(({ name }) => name).join(' and ')} is not ready.`, {
      ...describeDown(down),
      evidence,
    });
  return pass(`Version ${found.recommender?.version ?? ''} is ready.`);
}

/** Whether this cluster can resize pods in place; false if unknown. */
async function canResize(cluster: ClusterReader): Promise<boolean> {
  const [api, found] = await Promise.all([cluster.ifKnown(server), cluster.ifKnown(vpa)]);
  if (!api || api.minor < inPlaceMinor) return false;
  return (
    isInRange(found?.recommender?.version ?? '', `>=${inPlaceSince.InPlaceOrRecreate}`) === true
  );
}

/** Checks that the cluster and the autoscaler support the mode. */
export async function judgeMode(
  { values, given }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const mode = values.vpa.updateMode;
  const evidence = [`vpa.updateMode: ${mode}`];
  if (mode === 'Auto') {
    if (getNode(given, modePath) === undefined)
      return pass('It is not set; the chart uses Recreate.');
    return warn('Update mode Auto is deprecated; it means Recreate.', {
      evidence,
      remedies: [
        (await canResize(cluster))
          ? use('InPlaceOrRecreate', 'Resize pods in place where possible.')
          : use('Recreate', 'Use Recreate.'),
      ],
    });
  }

  if (mode !== 'InPlaceOrRecreate' && mode !== 'InPlace') return pass(`It is ${mode}.`);
  const [api, found] = await Promise.all([cluster.ifKnown(server), cluster.ifKnown(vpa)]);
  const version = found?.recommender?.version ?? '';
  const instead =
    mode === 'InPlace' ? await lessDisruptiveMode(cluster) : use('Recreate', 'Use Recreate.');

  if (isInRange(version, `>=${inPlaceSince[mode]}`) === false)
    return fail(`The Vertical Pod Autoscaler ${version} does not know ${mode}.`, {
      evidence,
      remedies: [instead, orElse(`upgrade ${describeUpgrade(vpaName, inPlaceSince[mode])}`)],
    });
  if (api && api.minor < inPlaceMinor) {
    const effect = mode === 'InPlace' ? 'running pods never change' : 'pods are recreated';
    return warn(`Kubernetes ${api.gitVersion} cannot resize in place, so ${effect}.`, {
      evidence,
      remedies: [instead],
    });
  }

  if (mode === 'InPlaceOrRecreate') return pass('Pods are resized in place where possible.');
  return unknown('Could not see whether the autoscaler’s feature gate InPlace is on.', {
    evidence,
    remedies: [
      {
        text: 'Start its updater and admission controller with --feature-gates=InPlace=true. Without it, the cluster refuses the mode (XV-102).',
      },
    ],
  });
}

/** A mode that does not recreate pods. */
export async function lessDisruptiveMode(cluster: ClusterReader): Promise<Remedy> {
  return (await canResize(cluster))
    ? use('InPlaceOrRecreate', 'Resize the pod in place where possible.')
    : use('Initial', 'Change pods only when they restart anyway.');
}
