import { counted } from '../../base/text.ts';
import { asksForProxy, isProxyExpected } from '../../checks/shared/proxies.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { Target } from '../target.ts';

/**
 * Warns of pods that run without the mesh's proxy that they or the values ask for.
 * @param wanted the release's objects, once no rollout is under way
 * @param provider the mesh that the values select, or `none`; undefined without helm's record
 */
export function describeMissingProxies(
  xervPods: readonly Pod[],
  wanted: readonly ManifestObject[],
  provider: string | undefined,
  target: Target,
): string[] {
  const template = workloadsOf(wanted)[0]?.object.spec.template?.metadata;
  const pods = xervPods.filter(({ metadata }) => !metadata.deletionTimestamp);
  return Object.entries(asksForProxy).flatMap(([proxy, asks]) => {
    const without = pods.filter(
      ({ spec }) =>
        ![...spec.containers, ...spec.initContainers].some(({ name }) => name === proxy),
    );
    if (!isProxyExpected(proxy, provider, without.length < pods.length)) return [];

    const lacking = without.filter(
      ({ metadata }) => asks(metadata) || (template && asks(template)),
    );
    const [first, second] = lacking;
    if (!first) return [];
    const subject = second
      ? `${counted(lacking.length, 'pod')} have no ${proxy}, so they are`
      : `Pod ${first.metadata.name} has no ${proxy}, so it is`;
    const lines = [
      `${subject} outside the mesh.`,
      'The mesh’s policies do not apply there, and callers that require mTLS fail.',
      asks(first.metadata)
        ? advise('Once the mesh’s injector works, replace the pods', ownCommand(target, 'restart'))
        : advise(
            'Make the pods ask for the proxy, as the values do',
            ownCommand(target, 'upgrade', '--manual-changes', 'overwrite'),
          ),
    ];
    return lines.join('\n');
  });
}
