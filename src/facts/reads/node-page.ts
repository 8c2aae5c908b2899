import type * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import type { ApiResult, Page, ReadApi } from '../../cluster/types.ts';

/** Nodes list their images, so 50 nodes are about 0.7 MB. */
const nodesPerPage = 50;

/**
 * Reads a page of nodes. Use the first page even for a single node: it is in the cache, because
 * other facts need it.
 * @param token absent for the first page
 */
export function readNodePage<T>(
  api: ReadApi,
  node: z.ZodMiniType<T>,
  token?: string,
): Promise<ApiResult<Page<T>>> {
  return api.page(paths.nodes, node, { limit: nodesPerPage, token });
}
