import { paths } from '../../cluster/api/paths.ts';
import { checkPermissions } from '../../cluster/api/permissions.ts';
import { withNewProject } from '../../cluster/failures/new-project.ts';
import { findNamespaceHolders } from '../../cluster/objects/ending-namespace.ts';
import { namespaceObject } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { type CheckInput, useContextNamespace } from '../../facts/check-input.ts';
import { unwrapOptional } from '../../facts/reads.ts';
import { redact } from '../../values/redact.ts';
import { orPass, report, unanswered } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';

/** Reports a namespace that is being deleted, or that is missing and the user may not create. */
async function findProblems(
  { target, namespaceState, contextNamespace }: CheckInput,
  api: ReadApi,
): Promise<CheckResult[]> {
  const { namespace } = target;
  if (namespaceState === 'terminating') {
    const [held, holders] = await Promise.all([
      namespaceBlockers(api, namespace),
      findNamespaceHolders(api, target),
    ]);
    return [
      {
        message: `Namespace ${namespace} is being deleted.`,
        why: ['Nothing can be created in it any more.', ...held].join('\n'),
        next:
          held.length === 0
            ? 'Wait until it is gone, or choose another one.'
            : 'Remove what blocks its deletion, or choose another one.',
      },
      ...holders,
    ].map((problem) => report('fail', problem));
  }

  if (namespaceState === 'present') return [];
  // Asks again for the reason why the state is unknown.
  if (
    namespaceState !== 'absent' &&
    unwrapOptional(await api.get(paths.namespace(namespace), namespaceObject))
  )
    return [];

  const permission = { verb: 'create', group: '', resource: 'namespaces' };
  const answers = await checkPermissions(api, [permission]);
  if (!answers.some((answer) => answer.ok && !answer.value))
    return unanswered('your permission to create the namespace', answers);

  const problem = {
    message: `Namespace ${namespace} does not exist, and you may not create it.`,
    next: 'Ask a cluster admin to create it, or choose an existing one.',
    ...useContextNamespace({ contextNamespace }),
  };
  return [report('fail', await withNewProject(problem, api, target))];
}

/** What blocks the deletion of a namespace, in its controller's words. */
async function namespaceBlockers(api: ReadApi, name: string): Promise<string[]> {
  const found = await api.get(paths.namespace(name), namespaceObject);
  if (!found.ok) return [];
  return found.value.status.conditions
    .filter(({ type, status }) => status === 'True' && /Finalizers|Failure/.test(type))
    .map(({ message }) => redact(message ?? ''))
    .filter((message) => message !== '');
}

export const namespaceCheck: Check = {
  id: 'XV-101',
  category: 'cluster',
  title: 'The namespace exists or can be created',
  why: 'A namespace that is being deleted accepts nothing new, and installing into a missing one requires permission to create it.',
  fix: 'Choose an existing namespace with -n, or ask a cluster admin to create it. If it is being deleted, wait until it is gone.',
  reads: 'the namespace and its phase; whether you may create namespaces',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const found = await cluster.ask('the namespace', (api) => findProblems(input, api));
    return orPass(found, 'The namespace exists or can be created.');
  },
};
