import { servers } from '../../base/backends.ts';
import { workloadId } from '../../cluster/objects/identity.ts';
import { allWorkloadsOf } from '../../cluster/objects/manifest.ts';
import { apiKeySourceOf } from '../../cluster/objects/xerv-workloads.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { secretsIn } from '../../facts/read-scope.ts';
import { type RunningWorkload, wantedReplicas } from '../../release/rollout/snapshot.ts';
import { type ComparedInput, compareInputs } from '../../release/start-inputs/compare.ts';
import type { Change } from '../../release/types.ts';
import { apiKeySecretName } from '../../values/api-key.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { describeRegenerated } from '../values/generated-secrets.ts';
import { asWorkload } from './disruption.ts';
import type { WorkloadChange } from './stopping-pods.ts';

export interface PasswordRestarts {
  /** The workloads that helm would leave with the old password or API key. The bundled server is first. */
  readonly restarts: readonly RunningWorkload[];
  readonly remarks: readonly string[];
}

export interface ComparedChange extends Pick<Change, 'target' | 'live' | 'secrets'> {
  readonly manifest: Pick<Change['manifest'], 'objects'>;
}

/** A password or key that all pods must agree on. */
interface SharedSecret {
  readonly isReadBy: (use: ComparedInput) => boolean;
  /** Whether this change gives the Secret new content. */
  readonly isNew: boolean;
  /** Whether a change of the Secret after the pods started is a rotation, which needs a restart. */
  readonly isRotated: boolean;
  /** Returns the remarks, given the name of the Secret. */
  readonly describe: (name: string) => string[];
}

/**
 * Pods read a bundled server's password and the API key when they start. Once a pod has a new value,
 * all pods need it.
 * @param runsHelm whether helm runs, and so replaces the outdated pods
 */
export async function findPasswordRestarts(
  api: ReadApi,
  change: ComparedChange,
  compared: readonly WorkloadChange[],
  runsHelm: boolean,
  signal?: AbortSignal,
): Promise<PasswordRestarts> {
  const { target, manifest, live, secrets } = change;
  const shared = sharedSecrets(change);
  if (shared.length === 0 || !live) return { restarts: [], remarks: [] };

  const workloads = allWorkloadsOf(manifest.objects)
    .toReversed()
    .flatMap((wanted) => {
      const { kind, name, isExtra } = wanted;
      const workload = compared.find(({ id }) => id === workloadId(wanted, target.namespace));
      const { after, pods = [], outdated = [] } = workload ?? {};
      const live = asWorkload(after);
      const staying = pods.filter((pod) => !(runsHelm && outdated.includes(pod)));
      // Pods that cannot be read must not keep a replaced key.
      const hasUnknownPods =
        !workload?.pods && !bundledServerOf(live) && secrets.some(({ isReplaced }) => isReplaced);
      return live && wantedReplicas(live) > 0
        ? [{ kind, name, isExtra, live, pods, staying, hasUnknownPods }]
        : [];
    });

  const running = workloads.flatMap(({ pods }) => pods);
  const inputs = await compareInputs(api, target.namespace, running, live.inputDigests, signal);
  const startsPods =
    runsHelm && workloads.some(({ live, staying }) => staying.length < wantedReplicas(live));
  const found = shared.flatMap(({ isReadBy, isNew, isRotated, describe }) => {
    const uses = inputs.filter((use) => use.kind === 'Secret' && isReadBy(use));
    const stale = uses.filter(({ state }) => isNew || state === 'changed' || state === 'touched');
    const has = (wanted: string) => uses.some(({ state }) => state === wanted);
    const isDue = isNew || isRotated || startsPods || (has('changed') && has('current'));
    return stale[0] && isDue ? [{ stale, remarks: describe(stale[0].name) }] : [];
  });

  const stale = found.flatMap((secret) => secret.stale);
  return {
    restarts: workloads.filter(
      ({ staying, hasUnknownPods }) =>
        hasUnknownPods || stale.some(({ pod }) => staying.includes(pod)),
    ),
    remarks: found.flatMap(({ remarks }) => remarks),
  };
}

function sharedSecrets({ target, manifest, secrets }: ComparedChange): SharedSecret[] {
  const workloads = allWorkloadsOf(manifest.objects).map(({ object }) => object);
  const server = bundledServerOf(workloads.at(-1));
  const apiKey = apiKeySourceOf(workloads[0]?.spec.template?.spec);
  const isApiKey = ({ name, key }: ComparedInput) => name === apiKey?.name && key === apiKey.key;
  const generated = (backend: string) =>
    secrets.find(({ pending }) => pending.isGenerated && pending.backend === backend);

  const shared: SharedSecret[] = [];
  if (server) {
    const names = secretsIn([workloads.at(-1)]);
    const password = generated(server);
    shared.push({
      isReadBy: (use) => names.includes(use.name) && !isApiKey(use),
      isNew: password !== undefined,
      isRotated: false,
      describe: (name) => [
        password
          ? describeRegenerated(password)
          : `Secret ${name} changed after the pods started. ${servers[server].product} and XERV need the same password, so all pods with the old one restart.`,
      ],
    });
  }

  if (apiKey) {
    const isNew = generated('api-key') !== undefined;
    shared.push({
      isReadBy: isApiKey,
      isNew,
      isRotated: apiKey.name === apiKeySecretName(target.release),
      // `compareApiKey` announces a new key, even if no pod runs.
      describe: (name) =>
        isNew
          ? []
          : [`Secret ${name} changed after the pods started. Pods with the old API key restart.`],
    });
  }
  return shared;
}
