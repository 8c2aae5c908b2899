import type { Problem } from '../../base/errors.ts';
import { type CommandTarget, ocCommand } from '../../shell/cluster-commands.ts';
import { apiGroups } from '../objects/objects.ts';
import type { ReadApi } from '../types.ts';

/**
 * Adds OpenShift's way to a problem with a namespace that may be missing. A developer there may
 * neither create a namespace nor see whether it exists, but may usually ask for a project.
 */
export async function withNewProject(
  problem: Problem,
  api: ReadApi,
  target: CommandTarget,
): Promise<Problem> {
  const read = await api.get('/apis', apiGroups);
  const groups = read.ok ? read.value.groups.map(({ name }) => name) : [];
  if (!groups.includes('project.openshift.io') && !groups.includes('config.openshift.io'))
    return problem;
  const command = ocCommand(target, 'new-project', target.namespace);
  const advice = `On OpenShift, you can usually create a missing project yourself:\n${command}`;
  return { ...problem, next: problem.next ? `${advice}\nOtherwise: ${problem.next}` : advice };
}
