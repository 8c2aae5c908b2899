import pMap from 'p-map';
import type { Answers } from '../../base/question-id.ts';
import { counted } from '../../base/text.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { byLabels } from '../../cluster/api/paths.ts';
import { persistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { listWorkloads, releaseLabel } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiResult, ObjectMetadata } from '../../cluster/types.ts';
import { getNode } from '../../values/tree.ts';
import { isInstalled } from '../record/release-state.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { findReleaseClaims, type ReleaseClaim } from './claims.ts';

/** The volumes that an uninstalled release has left. */
export interface KeptData {
  readonly namespace: string;
  /** The name of that release. */
  readonly name: string;
  readonly volumes: readonly Pick<
    ReleaseClaim,
    'name' | 'size' | 'storageClass' | 'notedVersion'
  >[];
}

const parallelReads = 8;

/** Lists the kept data of a namespace, or of all. */
export async function listKeptData(
  { api, releases }: Pick<ReleaseReader, 'api' | 'releases'>,
  scope: string | undefined,
  signal: AbortSignal,
): Promise<ApiResult<KeptData[]>> {
  const query = byLabels('app.kubernetes.io/name=xerv');
  const path = `/api/v1${scope ? `/namespaces/${scope}` : ''}/persistentvolumeclaims${query}`;
  const claims = await api.list(path, persistentVolumeClaim, signal);
  if (!claims.ok) return claims;
  if (claims.value.length === 0) return { ok: true, value: [] };

  const workloads = await listWorkloads(scope, (one) => api.listMetadata(one + query, signal));
  if (!workloads.ok) return workloads;
  const running = workloads.value.map(keyOf);
  const keys = [...new Set(claims.value.map(({ metadata }) => keyOf(metadata)))].sort();
  const idle = keys.filter((key) => !running.includes(key));

  const found = await pMap(
    idle,
    async (key): Promise<KeptData[]> => {
      const [namespace = '', name = ''] = key.split('/');
      const volumes = findReleaseClaims({
        release: name,
        claims: claims.value.filter(({ metadata }) => keyOf(metadata) === key),
        manifest: undefined,
        pods: undefined,
        volumes: new Map(),
      })
        .filter(({ owner, volume }) => owner !== 'user' && volume.kind !== 'none')
        .map(({ name, size, storageClass, notedVersion: version }) => ({
          name,
          size,
          storageClass,
          ...(version && { notedVersion: version }),
        }));
      if (volumes.length === 0) return [];

      // A release can lack its workload, as in the middle of a change.
      const history = await releases.history({ namespace, name }, signal);
      return history.ok && isInstalled(history.value) ? [] : [{ namespace, name, volumes }];
    },
    { concurrency: parallelReads },
  );
  return { ok: true, value: found.flat() };
}

function keyOf({ namespace, labels }: Pick<ObjectMetadata, 'namespace' | 'labels'>): string {
  return `${namespace}/${labels?.[releaseLabel] ?? ''}`;
}

/** Such as `3 volumes of 50Gi`. */
export function describeVolumes({ volumes }: KeptData): string {
  const sizes = new Set(volumes.map(({ size }) => size));
  return `${counted(volumes.length, 'volume')} of ${[...sizes].join(' and ')}`;
}

/**
 * Returns the answers that make these values mount the kept volumes, by question.
 * @returns none if they already do, and undefined if the volumes have other names than the values give
 */
export function answersToMount(
  { name: release, volumes }: Pick<KeptData, 'name' | 'volumes'>,
  values: unknown,
): Answers | undefined {
  const read = (path: string) => getNode(values, path.split('.'));
  // The chart builds the names of its objects in the same way, and shortens long ones.
  const chart = String(read('nameOverride') || 'xerv');
  const fullName = String(
    read('fullnameOverride') || (release.includes(chart) ? release : `${release}-${chart}`),
  );

  const named = (pattern: RegExp) =>
    volumes.filter(({ name }) => pattern.exec(name)?.[1]?.slice(0, 40) === fullName.slice(0, 40));
  const members = named(/^data-(.+)-\d+$/);
  const [member] = members;
  const [single] = named(/^(.+)-data$/);
  const isRaft = read('dispatch.backend') === 'raft';
  if (isRaft ? member : single && read('persistence.enabled')) return {};

  const hasAutoscaler = read('autoscaling.enabled') || read('keda.enabled');
  const unscaled: Answers = hasAutoscaler ? { autoscaling: 'none' } : {};
  if (member)
    return {
      backend: 'raft',
      replicas: String(members.length),
      'storage-class': member.storageClass,
      'storage-size': member.size,
      ...unscaled,
    };
  return (
    single && {
      ...(isRaft && ({ backend: 'memory' } satisfies Answers)),
      ...(Number(read('replicaCount')) > 1 && ({ replicas: '1' } satisfies Answers)),
      persistence: 'true',
      'persistence-class': single.storageClass,
      'persistence-size': single.size,
      ...unscaled,
    }
  );
}

/** The files for an install on kept volumes, as the user sees their paths. */
interface ReinstallFiles {
  readonly files?: readonly string[] | undefined;
  readonly pipeline?: string | undefined;
}

/**
 * Says how to install on the kept volumes.
 * @param answers the result of {@link answersToMount}
 */
export function adviseReinstall(
  target: Target,
  answers: Answers | undefined,
  { files, pipeline }: ReinstallFiles,
  goal = 'Install again on the kept data',
): string {
  if (!answers) return 'To use the kept data, install with the values that made these volumes.';
  const flags = [
    ...(files ?? ['FILE']).flatMap((file) => ['-f', file]),
    ...Object.entries(answers).flatMap(([flag, answer]) =>
      answer === 'true' ? `--${flag}` : [`--${flag}`, answer],
    ),
    ...(pipeline ? ['--pipeline', pipeline] : []),
  ];
  return `${goal}${files ? '' : ', from your values FILE'}: ${ownCommand(target, 'install', ...flags)}`;
}
