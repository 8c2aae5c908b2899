import type { ApiResult, ReadApi } from '../types.ts';

export interface Permission {
  /** get, list, watch, create, update, patch, delete … */
  readonly verb: string;
  /** API group; empty for the core group. */
  readonly group: string;
  /** Plural: "statefulsets"; a subresource as "pods/log". */
  readonly resource: string;
  /** Absent for cluster-scoped resources, and for all namespaces. */
  readonly namespace?: string;
  /** Absent for all objects. */
  readonly name?: string;
}

export const reviews = '/apis/authorization.k8s.io/v1';

/** True for access reviews: POST requests that write nothing. */
export function isReview(path: string): boolean {
  return path.startsWith(`${reviews}/`);
}

/**
 * Asks the API server whether this user has the permissions, in parallel.
 *
 * @returns for each permission, in the same order, whether the user has it, or why the review
 *   failed
 */
export async function checkPermissions(
  api: ReadApi,
  permissions: readonly Permission[],
  signal?: AbortSignal,
): Promise<ApiResult<boolean>[]> {
  return Promise.all(
    permissions.map((permission) => api.isAllowed(resourceAttributes(permission), signal)),
  );
}

function resourceAttributes({ verb, group, resource, namespace, name }: Permission) {
  const [plural, subresource] = resource.split('/', 2);
  return {
    verb,
    group,
    resource: plural,
    ...(subresource && { subresource }),
    ...(namespace && { namespace }),
    ...(name && { name }),
  };
}

/** "create statefulsets.apps in namespace xerv", for lists of missing permissions. */
export function describePermission(permission: Permission): string {
  const { verb, group, resource, namespace, name } = permission;
  const what = group ? `${resource}.${group}` : resource;
  return [
    verb,
    what,
    ...(name ? [name] : []),
    ...(namespace ? ['in namespace', namespace] : []),
  ].join(' ');
}
