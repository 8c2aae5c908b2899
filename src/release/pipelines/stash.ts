import * as z from 'zod/mini';
import { ownCommand } from '../../cli/own-command.ts';
import { parseAnswer } from '../../cluster/api/api-answer.ts';
import { paths } from '../../cluster/api/paths.ts';
import { type Pod, pod as podSchema, secret } from '../../cluster/objects/objects.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { beyondSync } from '../../shell/command.ts';
import { hasEnded } from '../pods/leftovers.ts';
import type { ReleaseName } from '../target.ts';
import { defines } from './definition.ts';
import { listIds } from './forgotten.ts';

const savedPipeline = z.object({
  pod: z.string(),
  /** The XERV that had it: see {@link processOf}. */
  process: z.string(),
  /** Its id, such as `hello@v1`. */
  pipeline: z.string(),
  /** May hold passwords. */
  definition: z.string(),
});
export type SavedPipeline = z.infer<typeof savedPipeline>;

/**
 * The Secret in which pipelines wait while their pods restart. Files alone would not do: the next
 * command may run on another machine, and a cancelled CI job loses its folder.
 */
export const stashName = ({ release }: ReleaseName): string => `${release}-saved-pipelines`;

export const stashPath = (target: ReleaseName) =>
  `${paths.secrets(target.namespace)}/${stashName(target)}`;
export const stashType = 'xerv.io/saved-pipelines';

export interface Stash {
  /** The pipelines that an earlier command saved and did not deploy again. */
  readonly pipelines: readonly SavedPipeline[];
  /** Whether our Secret is there, and was read. */
  readonly exists: boolean;
  /** Why its content is unknown. It may hold pipelines then, so nothing may replace or delete it. */
  readonly unreadable?: string;
  readonly resourceVersion?: string | undefined;
}

export async function readStash(
  api: ReadApi,
  target: ReleaseName,
  signal?: AbortSignal,
): Promise<Stash> {
  const none = { pipelines: [], exists: false };
  const read = await api.get(stashPath(target), secret, signal);
  if (!read.ok)
    return read.failure.kind === 'not-found' ? none : { ...none, unreadable: read.failure.message };
  if (read.value.type !== stashType) return none;
  const text = Buffer.from(read.value.data.pipelines ?? '', 'base64').toString();
  const parsed = parseAnswer(text, z.array(savedPipeline), 'its content');
  if (!parsed.ok) return { ...none, unreadable: 'its content has an unknown format' };
  // Release 0.4.0 also stored the counters that the crate returns in place of a definition.
  const pipelines = parsed.value.filter(({ definition, pipeline }) =>
    defines(definition, pipeline),
  );
  return { pipelines, exists: true, resourceVersion: read.value.metadata.resourceVersion };
}

export function describeUnreadable(target: ReleaseName, { unreadable }: Stash): string[] {
  if (unreadable === undefined) return [];
  return [
    `Could not read Secret ${stashName(target)}: ${unreadable.replace(/\.$/, '')}. Any pipelines saved in it stay there.`,
  ];
}

/** Changes whenever XERV restarts in a pod of this name, which clears its pipelines. */
export function processOf(pod: Pod): string {
  const server = pod.status.containerStatuses.find(({ name }) => name === xervContainer);
  return `${pod.metadata.uid}/${server?.restartCount ?? 0}`;
}

/** Those whose XERV has stopped since. */
export async function findLost(
  api: ReadApi,
  namespace: string,
  pipelines: readonly SavedPipeline[],
  signal?: AbortSignal,
): Promise<SavedPipeline[]> {
  const lost = await Promise.all(
    pipelines.map(async (one) => {
      const read = await api.get(
        `${paths.pods(namespace)}/${encodeURIComponent(one.pod)}`,
        podSchema,
        signal,
      );
      const runs =
        read.ok &&
        !read.value.metadata.deletionTimestamp &&
        !hasEnded(read.value) &&
        processOf(read.value) === one.process;
      return runs ? [] : [one];
    }),
  );
  return lost.flat();
}

/** For `status`: the pipelines that an unfinished change has yet to deploy again. */
export async function describeWaitingPipelines(
  api: ReadApi,
  target: CommandTarget,
  signal?: AbortSignal,
): Promise<string[]> {
  const stash = await readStash(api, target, signal);
  const lost = await findLost(api, target.namespace, stash.pipelines, signal);
  if (lost.length === 0) return describeUnreadable(target, stash);
  return [
    `Saved before a restart, and not deployed again yet: ${listIds(lost)}.\nThe next upgrade, rollback or restart does that: ${beyondSync(ownCommand(target, 'upgrade'))}`,
  ];
}
