import { kubectl, type SharedCluster } from './cluster.ts';
import { render } from './render.ts';
import type { CommandResult } from './run-command.ts';

/**
 * Has the API server validate every rendered field, without creating anything.
 * @param values as from a values file: an object, or its text
 */
export async function tryChart(
  cluster: SharedCluster,
  values: object | string,
  namespace = 'default',
): Promise<CommandResult> {
  // The pod of `helm test` is refused until its ServiceAccount exists.
  const args = ['--set', 'tests.enabled=false'];
  const { text } = await render(values, { namespace, args });
  const strictly = ['--server-side', '--validate=strict', '--dry-run=server'];
  return kubectl(cluster, ['apply', '-n', namespace, ...strictly, '-f', '-'], { input: text });
}
