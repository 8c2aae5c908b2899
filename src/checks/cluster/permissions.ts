import type { Problem } from '../../base/errors.ts';
import { joinWithAnd, unique } from '../../base/text.ts';
import {
  checkPermissions,
  describePermission,
  type Permission,
} from '../../cluster/api/permissions.ts';
import { discoverResources, groupOf, kindKey } from '../../cluster/api/resources.ts';
import { objectsNotIn } from '../../cluster/objects/identity.ts';
import { isKeptOnUninstall, type ManifestObject } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { getNode, type Path } from '../../values/tree.ts';
import { orElse, orPass, report, skip, unanswered } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';

/** Objects that helm handles alike, and the permissions that it needs for them. */
interface ObjectOperation {
  readonly objects: readonly ManifestObject[];
  readonly verbs: readonly string[];
}

/** helm 4 creates objects by applying them on the server, which is a patch as well. */
const creating = (serverSide: boolean) => ['get', 'create', ...(serverSide ? ['patch'] : [])];
const changing = ['get', 'patch'];
const deleting = ['get', 'delete'];

/** Permissions that helm and we need besides: for helm's record, our Secrets, pods and PVCs. */
function ownPermissions(namespace: string): Permission[] {
  return [
    ...['get', 'list', 'create', 'update', 'delete'].map((verb) => ({
      verb,
      group: '',
      resource: 'secrets',
      namespace,
    })),
    { verb: 'list', group: '', resource: 'pods', namespace },
    { verb: 'list', group: '', resource: 'persistentvolumeclaims', namespace },
  ];
}

interface MissingPermissions {
  readonly problem: Problem;
  readonly missing: readonly Permission[];
}

interface PermissionInput {
  readonly namespace: string;
  readonly action: 'install' | 'upgrade' | 'uninstall';
  readonly work: readonly ObjectOperation[];
}

/**
 * Lists the missing permissions in one problem for each namespace. Asks first whether the user may
 * do everything there.
 */
async function permissionProblems(
  api: ReadApi,
  { namespace, action, work }: PermissionInput,
  signal?: AbortSignal,
): Promise<{ readonly problems: MissingPermissions[]; readonly unseen: CheckResult[] }> {
  const allObjects = work.flatMap(({ objects }) => objects);
  const namespaceOf = ({ metadata }: ManifestObject) => metadata.namespace || namespace;
  const namespaces = [...new Set([namespace, ...allObjects.map(namespaceOf)])];
  const everything = namespaces.map((one) => ({
    verb: '*',
    group: '*',
    resource: '*',
    namespace: one,
  }));
  const answers = await checkPermissions(api, everything, signal);
  if (answers.every((answer) => answer.ok && answer.value)) return { problems: [], unseen: [] };

  const { found: resources, failed } = await discoverResources(api, allObjects, signal);
  const permissionsFor = ({ objects, verbs }: ObjectOperation) =>
    objects.flatMap((object): Permission[] => {
      const resource = resources.get(kindKey(object));
      if (!resource) return [];
      // A shared namespace may grant each team only its own objects. A plain create has no name to grant, but an apply does.
      const isElsewhere = resource.namespaced && namespaceOf(object) !== namespace;
      const hasName = (verb: string) => verb !== 'create' || verbs.includes('patch');
      return verbs.map((verb) => ({
        verb,
        group: groupOf(object.apiVersion),
        resource: resource.plural,
        ...(resource.namespaced ? { namespace: namespaceOf(object) } : {}),
        ...(isElsewhere && hasName(verb) ? { name: object.metadata.name } : {}),
      }));
    });
  const needed = uniquePermissions([...work.flatMap(permissionsFor), ...ownPermissions(namespace)]);

  const granted = await checkPermissions(api, needed, signal);
  const missing = needed.filter((_, index) => {
    const answer = granted[index];
    return answer?.ok && !answer.value;
  });
  const unseen = unanswered('your permissions', [...failed, ...granted]);
  const problems = namespaces.flatMap((one) => {
    const there = missing.filter((permission) => (permission.namespace ?? namespace) === one);
    if (there.length === 0) return [];
    const problem = {
      message: `You lack ${there.length === 1 ? 'a permission' : 'permissions'} that this ${action} needs in namespace ${one}.`,
      why: `Not allowed: ${there.map((permission) => describePermission({ ...permission, namespace: '' })).join(', ')}.`,
      next: adviseOn(there, one === namespace),
    };
    return { problem, missing: there };
  });
  return { problems, unseen };
}

/** Most clusters do not add these groups to the roles “admin” and “edit”. */
const isOfAddOn = ({ group }: Permission): boolean =>
  group.includes('.') && (!group.endsWith('.k8s.io') || /^(?:gateway|autoscaling)\./.test(group));

function adviseOn(missing: readonly Permission[], isReleaseNamespace: boolean): string {
  if (missing.every(isOfAddOn)) {
    const kinds = unique(missing.map(({ resource, group }) => `${resource}.${group}`));
    return `Ask a cluster admin for a Role in this namespace that covers ${joinWithAnd(kinds)}.`;
  }
  const otherWay = isReleaseNamespace
    ? ' If you have a namespace of your own, name it with -n.'
    : '';
  return `Ask a cluster admin for the ClusterRole “admin” or “edit” in this namespace, or act as someone else with --as or --context.${otherWay}`;
}

/** What the chart leaves out without an add-on's kinds, and the value that turns it on. */
const features: readonly (readonly [kinds: RegExp, name: string, path: Path])[] = [
  [/\.(?:istio|linkerd|smi-spec)\.io$/, 'a mesh', ['serviceMesh', 'enabled']],
  [/\.keda\.sh$/, 'KEDA', ['keda', 'enabled']],
  [/^verticalpodautoscalers\./, 'the vertical autoscaler', ['vpa', 'enabled']],
  [/^(?:httproutes|healthcheckpolicies)\./, 'the HTTPRoute', ['httpRoute', 'enabled']],
  [/^servicemonitors\./, 'the ServiceMonitor', ['metrics', 'serviceMonitor', 'enabled']],
  [/^podmonitors\./, 'the PodMonitor', ['metrics', 'podMonitor', 'enabled']],
  [/^prometheusrules\./, 'the alerts', ['monitoring', 'alerts', 'enabled']],
];

/** Offers to turn off what needs the missing permissions, if that is all it takes. */
function withoutAddOns(missing: readonly Permission[], { values, record }: CheckInput): Remedy[] {
  // A feature that already runs cannot go without the permission to delete its objects.
  const isNew = (path: Path) => getNode(values, path) === true && !getNode(record?.values, path);
  const found = missing.map(({ resource, group }) =>
    features.find(([kinds, , path]) => kinds.test(`${resource}.${group}`) && isNew(path)),
  );
  if (found.includes(undefined)) return [];
  const needed = features.filter((feature) => found.includes(feature));
  return [
    {
      ...orElse(`go without ${joinWithAnd(needed.map(([, name]) => name))}.`),
      changes: needed.map(([, , path]) => ({ path, value: false })),
    },
  ];
}

/** Like {@link permissionProblems}, for the deletion of a release. */
export const uninstallPermissionProblems = (
  api: ReadApi,
  namespace: string,
  objects: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<Problem[]> =>
  permissionProblems(
    api,
    { namespace, action: 'uninstall', work: [{ objects, verbs: deleting }] },
    signal,
  ).then(({ problems }) => problems.map(({ problem }) => problem));

function uniquePermissions(permissions: readonly Permission[]): Permission[] {
  return [...new Map(permissions.map((item) => [describePermission(item), item])).values()];
}

async function judgePermissions(input: CheckInput, api: ReadApi): Promise<CheckResult[]> {
  const { objects, record, serverSide = false } = input;
  const { namespace } = input.target;
  if (objects.length === 0) return [skip('There are no rendered objects to check.')];
  const live = record?.status === 'uninstalled' ? undefined : record;
  const former = live?.manifest.objects ?? [];
  const created = objectsNotIn(objects, former, namespace);
  const work = [
    { objects: created, verbs: creating(serverSide) },
    { objects: objects.filter((one) => !created.includes(one)), verbs: changing },
    // helm 3 reports success even if it may not delete them.
    {
      objects: objectsNotIn(former, objects, namespace).filter((one) => !isKeptOnUninstall(one)),
      verbs: deleting,
    },
  ];
  const action = live ? 'upgrade' : 'install';
  const { problems, unseen } = await permissionProblems(api, { namespace, action, work });
  const failures = problems.map(({ problem, missing }) =>
    report('fail', problem, withoutAddOns(missing, input)),
  );
  return [...failures, ...unseen];
}

export const permissionCheck: Check = {
  id: 'XV-105',
  category: 'cluster',
  title: 'You have the permissions that the change needs',
  why: 'helm would stop at the first object you may not create, with half of the release created.',
  fix: 'Ask a cluster admin for the listed permissions, or choose a namespace in which you have them with -n.',
  reads:
    'whether you may do what this helm does with each object: get, create, patch or delete; and read Secrets, pods and PVCs',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const found = await cluster.ask('your permissions', (api) => judgePermissions(input, api));
    return orPass(found, 'You have the permissions that the change needs.');
  },
};
