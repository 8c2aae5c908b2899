import { parse } from 'yaml';
import type { Problem } from '../../base/errors.ts';
import { inParallel } from '../../base/in-parallel.ts';
import { hasFeature } from '../../base/xerv-features.ts';
import { paths } from '../../cluster/api/paths.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { secret } from '../../cluster/objects/objects.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { printCommands } from '../../shell/print.ts';
import { getNode } from '../../values/tree.ts';
import { askXervPatiently } from '../pods/ask-xerv.ts';
import {
  addressOf,
  localUrl,
  readFromXerv,
  serverOf,
  type XervAccess,
  type XervReply,
  xervPath,
} from '../pods/request-xerv.ts';
import { ordinalOfPod } from '../pods/running-pods.ts';
import type { Disruption, ForgottenPipelines } from '../preview.ts';

interface ForgottenInput {
  readonly target: CommandTarget;
  readonly wanted: readonly ManifestObject[];
  /** The pods that may stop; undefined if they cannot be read. */
  readonly pods: readonly Pod[] | undefined;
}

/**
 * Asks XERV in the pods that may stop for its pipelines: it keeps them in memory.
 * @returns undefined if nothing is forgotten
 */
export async function findForgotten(
  access: XervAccess,
  { target, wanted, pods }: ForgottenInput,
  signal?: AbortSignal,
): Promise<ForgottenPipelines | undefined> {
  if (!pods) return { pipelines: [], unsaved: [], unasked: [], isComplete: false };
  const { namespace } = target;
  const { held, unasked } = await listPipelines(access, namespace, pods, signal);
  if (held.length === 0 && unasked.length === 0) return undefined;
  const tried = await inParallel(held, 16, async (one) => ({
    ...one,
    reply: await readPipeline(access, namespace, one.pod, one.pipeline, signal),
  }));
  return {
    pipelines: tried.flatMap(({ reply, ...one }) =>
      reply.ok ? planSaving(target, one, reply.way, wanted) : [],
    ),
    unsaved: tried.flatMap(({ pod, pipeline, reply }) => {
      if (reply.ok) return [];
      // XERV never decodes a path, so it does not find names with a space or an accent.
      const why =
        reply.status === 404 ? 'XERV does not hand out a pipeline with such a name' : reply.why;
      return { pod: pod.metadata.name, pipeline, why };
    }),
    unasked,
    isComplete: unasked.length === 0,
  };
}

/** Finds a pipeline that was deployed after the review, which therefore did not name it. */
export async function findNewPipeline(
  access: XervAccess,
  namespace: string,
  pods: readonly Pod[],
  reviewed: ForgottenPipelines | undefined,
): Promise<Problem | undefined> {
  const { pipelines = [], unsaved = [], unasked = [] } = reviewed ?? {};
  const asked = pods.filter(({ metadata }) => !unasked.some(({ pod }) => pod === metadata.name));
  const { held } = await listPipelines(access, namespace, asked);
  const added = held.find(({ pod, pipeline }) =>
    [...pipelines, ...unsaved].every(
      (one) => one.pod !== pod.metadata.name || one.pipeline !== pipeline,
    ),
  );
  return (
    added && {
      message: `Pipeline ${added.pipeline} was deployed to ${added.pod.metadata.name} in the meantime.`,
      why: 'XERV forgets it when the pod stops.',
      next: 'Run this again: it saves the pipelines that XERV has now.',
    }
  );
}

interface HeldPipeline {
  readonly pod: Pod;
  readonly pipeline: string;
}

async function listPipelines(
  access: XervAccess,
  namespace: string,
  pods: readonly Pod[],
  signal?: AbortSignal,
) {
  const answers = await askXervPatiently(access, namespace, pods.filter(forgets), signal);
  const loaded = await inParallel(pods, 16, (pod) =>
    readLoadedName(access, namespace, pod, signal),
  );
  return {
    held: pods.flatMap((pod, index): HeldPipeline[] => {
      const answer = answers.find((one) => one.pod === pod.metadata.name);
      return answer?.answered
        ? answer.pipelines
            .filter((id) => id.replace(/@v\d+$/, '') !== loaded[index])
            .map((pipeline) => ({ pod, pipeline }))
        : [];
    }),
    unasked: answers.flatMap((one) => (one.answered ? [] : { pod: one.pod, why: one.why })),
  };
}

/** The name of the release's own pipeline, which a pod loads when it starts. */
async function readLoadedName(
  { api }: XervAccess,
  namespace: string,
  { spec }: Pod,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const source = spec.volumes.find(({ name }) => name === 'pipeline')?.secret;
  if (!source) return undefined;
  const read = await api.get(`${paths.secrets(namespace)}/${source.secretName}`, secret, signal);
  const encoded = read.ok && read.value.data[String(getNode(source, ['items', 0, 'key']))];
  return encoded
    ? getNode(parseDefinition(Buffer.from(encoded, 'base64').toString()), ['name'])?.toString()
    : undefined;
}

/** A definition as data; the text itself if it is no YAML. */
export function parseDefinition(text: string): unknown {
  try {
    return parse(text, { logLevel: 'error' });
  } catch {
    return text;
  }
}

/** The version that runs decides, not the one that is about to. */
function forgets(pod: Pod): boolean {
  const [, tag = 'latest'] = /^[^@]*:([^:@/]+)(?:@|$)/.exec(serverOf(pod)?.image ?? '') ?? [];
  return !hasFeature('keptPipelines', { tag });
}

/** Reads a pipeline's definition. */
export function readPipeline(
  access: XervAccess,
  namespace: string,
  pod: Pod,
  id: string,
  signal?: AbortSignal,
): Promise<XervReply> {
  return readFromXerv(access, namespace, pod, pipelinePath(id), signal);
}

/** XERV needs the `@` as it is. */
const pipelinePath = (id: string) =>
  `/pipelines/${encodeURI(id).replace(/[/?#]/g, encodeURIComponent)}`;

/** Where a pipeline is saved. */
export const fileOf = ({ pod, pipeline }: { readonly pod: string; readonly pipeline: string }) =>
  `./${`${pod}-${pipeline}.yaml`.replace(/[^\w@.-]/g, '-')}`;

/** The commands are only in JSON, for scripts that make the change with another tool. */
function planSaving(
  target: CommandTarget,
  { pod, pipeline }: HeldPipeline,
  way: 'proxy' | 'exec',
  wanted: readonly ManifestObject[],
): ForgottenPipelines['pipelines'][number] {
  const { name } = pod.metadata;
  const file = fileOf({ pod: name, pipeline });
  const path = `${xervPath(target.namespace, addressOf(pod))}${pipelinePath(pipeline)}`;
  const [main] = workloadsOf(wanted);
  const next = { ...pod, spec: main?.object.spec.template?.spec ?? pod.spec };
  // Only a StatefulSet's pods keep their names.
  const stays =
    main?.kind === 'StatefulSet' &&
    name === `${main.name}-${ordinalOfPod(pod)}` &&
    ordinalOfPod(pod) < (main.object.spec.replicas ?? Infinity);
  const service = `services/${main?.name ?? target.release}`;
  const raw = (verb: string, ...args: string[]) =>
    kubectlCommand({ ...target, namespace: '' }, verb, '--raw', ...args);
  const curl = (where: string, ...args: string[]) =>
    kubectlCommand(target, 'exec', '-i', where, '--', 'curl', '-fsS', ...args);
  const [read, deploy] =
    way === 'proxy'
      ? [
          raw('get', path),
          raw(
            'create',
            `${xervPath(target.namespace, stays ? addressOf(next) : `${service}:http`)}/pipelines`,
            '-f',
            file,
          ),
        ]
      : [
          curl(name, localUrl(pod, pipelinePath(pipeline))),
          `${curl(stays ? name : service, '--data-binary', '@-', localUrl(next, '/pipelines'))} < ${file}`,
        ];
  // Pasted after the restart, a plain `>` would empty the only copy.
  const save = `${read} > ${file}.new && mv ${file}.new ${file}`;
  return {
    pod: name,
    pipeline,
    path,
    file,
    save: printCommands(save),
    deploy: printCommands(deploy),
  };
}

/**
 * What the user should know before the pods stop.
 * @param saving what happens to the pipelines that can be saved
 */
export function describeForgotten(
  { pipelines, unsaved, unasked, isComplete }: ForgottenPipelines,
  disruption: readonly Disruption[] | 'all',
  saving = 'They are saved first, and deployed again when the pods are ready.',
): string {
  const names = pipelines.map(({ pod, pipeline }) => `${pipeline} in ${pod}`).join(', ');
  const forgets =
    disruption === 'all' || disruption.some(({ restarts }) => restarts > 0)
      ? 'This makes XERV forget'
      : 'If a pod must restart for its volume to grow, XERV forgets';
  const which = unasked[0]
    ? ` (${unasked.map(({ pod }) => pod).join(', ')}: ${unasked[0].why})`
    : '';
  return [
    `${forgets} its pipelines, the workflows that you gave it${names && `: ${names}`}.`,
    ...(names ? [saving] : []),
    ...unsaved.map(({ pod, pipeline, why }) => `${pipeline} in ${pod} cannot be saved: ${why}.`),
    ...(isComplete ? [] : [`Not all pods could be asked for theirs${which}. Those are not saved.`]),
  ].join(' ');
}
