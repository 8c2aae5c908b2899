import * as z from 'zod/mini';
import { advise } from '../../../cli/own-command.ts';
import type { ContainerStatus, Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import { upgradeWithFlag } from './container-values.ts';
import { adviseWritableData, findDataMount } from './data-mount.ts';
import { type CauseContext, finalRestarts, oneLine, type PossibleCause } from './possible-cause.ts';

/** Starts the termination message of the chart's files/load-pipeline.sh. */
const marker = 'Pipeline not loaded: ';

const xervError = z.object({
  error: z.object({ code: z.string(), message: z.string(), status: z.optional(z.number()) }),
});

/** The file of the typed `--pipeline`. A pipe is nothing to edit. */
function typedFile({ target }: CauseContext): string | undefined {
  const file = target.typed?.().flags.get('pipeline')?.at(-1)?.toString();
  return file === '-' || /^\/(?:dev|proc)\//.test(file ?? '') ? undefined : file;
}

/** Names what the user must edit after XERV has rejected the pipeline. */
export const nameDefinition = (context: CauseContext): string =>
  typedFile(context) ?? 'the pipeline’s definition';

/** Explains a container that was stopped because XERV did not load the release's pipeline. */
export function pipelineCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const { name, uid } = pod.metadata;
  const { target } = context;
  const ended = (status.state.terminated ?? status.lastState.terminated)?.message ?? '';
  const start = ended.indexOf(marker);
  if (status.ready || start === -1) return undefined;

  const answer = readAnswer(ended.slice(start + marker.length));
  const said = oneLine(answer.text);
  const data = findDataMount(pod, context);
  const isUnwritable =
    answer.text.startsWith('E601') &&
    (data?.isReadOnly || answer.text.includes('Permission denied'));

  // The new run may have loaded the pipeline, and only be slow to get ready.
  const mayRecover = status.state.running && status.restartCount <= finalRestarts;
  const whileRetrying = mayRecover ? 'never' : 'crash';

  const nextStep = () => {
    if (answer.isRejection)
      return advise(
        `Correct ${nameDefinition(context)}, then upgrade`,
        upgradeWithFlag(context, 'pipeline', typedFile(context) ?? 'FILE'),
      );
    return `See XERV's log: ${kubectlCommand(target, 'logs', name, '-c', status.name, '--previous')}`;
  };

  return {
    key: `${uid}/${status.name}/pipeline`,
    group: `pipeline ${said}`,
    settles: answer.isRejection || isUnwritable ? 'now' : whileRetrying,
    diagnosis: {
      cause: isUnwritable ? 'unwritable-data' : 'config',
      object: `Pod ${name}`,
      message: `${name} ${answer.isRejection ? 'rejected' : 'could not load'} the pipeline: ${said}`,
      evidence: [`container ${status.name} was stopped because its postStart hook failed`],
      ...(answer.isRejection && { rejectedPipeline: nameDefinition(context) }),
      ...(isUnwritable ? adviseWritableData(data, context) : { next: nextStep() }),
    },
  };
}

function readAnswer(text: string): { readonly text: string; readonly isRejection: boolean } {
  try {
    const { code, message, status } = z.parse(xervError, JSON.parse(text)).error;
    return {
      text: message.startsWith(code) ? message : `${code}: ${message}`,
      isRejection: status === 400 || status === 413,
    };
  } catch {
    // These are curl's words, or the hook has cut a long answer.
    return { text, isRejection: text.includes('"E801"') };
  }
}
