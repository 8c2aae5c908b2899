import { mapAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { amountsOf, type Container } from '../../facts/scheduling/pods.ts';
import { getNode } from '../../values/tree.ts';

export const testContainer = 'test';
export const testResources = ['tests', 'resources'];

/** The chart gives the container at least this CPU limit, unless the values set one: see _test.tpl. */
const leastCpuLimit = 0.1;

/**
 * The container of `helm test`, unless that is turned off. It comes from the values, because the rendered
 * objects leave out helm's hooks.
 */
export function testContainerOf({ effective }: CheckInput): Container | undefined {
  if (!getNode(effective, ['tests', 'enabled'])) return undefined;
  const resources = mapAt(effective, ...testResources);
  const requests = amountsOf(mapAt(resources, 'requests'));
  const limits = {
    ...(Object.keys(resources).length > 0 && { cpu: Math.max(leastCpuLimit, requests.cpu ?? 0) }),
    ...amountsOf(mapAt(resources, 'limits')),
  };
  return { name: testContainer, role: 'main', requests: { ...limits, ...requests }, limits };
}
