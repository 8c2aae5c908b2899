import { advise, ownCommand } from '../../../cli/own-command.ts';
import type { ContainerStatus, Pod } from '../../../cluster/objects/objects.ts';
import { apiKeySourceOf, authContainer } from '../../../cluster/objects/xerv-workloads.ts';
import { passwordCommand } from '../../../cluster/secret-command.ts';
import { beyondSync } from '../../../shell/command.ts';
import { apiKeySecretName } from '../../../values/api-key.ts';
import { type CauseContext, oneLine, type PossibleCause } from './possible-cause.ts';

/** Adds what the API key has to do with a failure of the container that asks for it. */
export function explainAuthFailure(
  found: PossibleCause,
  pod: Pod,
  { state, lastState }: ContainerStatus,
  { target }: CauseContext,
): PossibleCause {
  const source = apiKeySourceOf(pod.spec);
  const { diagnosis } = found;
  const change = (changes: Partial<PossibleCause['diagnosis']>): PossibleCause => ({
    // The key is in a Secret, so no value is at fault.
    ...found,
    suspect: undefined,
    diagnosis: { ...diagnosis, ...changes },
  });
  const isGenerated = source?.name === apiKeySecretName(target.release);
  if (isGenerated && state.waiting?.message?.includes(`"${source.name}" not found`))
    return change({
      next: advise(
        'That Secret held the API key. Restore it, or generate a key that all callers then need',
        beyondSync(ownCommand(target, 'upgrade'), passwordCommand(target, source)),
      ),
    });
  if (!source || diagnosis.cause !== 'crash-loop') return found;
  // The message is the end of its log, which names what is wrong with a key.
  const log = (state.terminated ?? lastState.terminated)?.message ?? '';
  const said = oneLine(log.trim().split('\n').at(-1)).replace(/\.$/, '');
  return change({
    message: `${pod.metadata.name} serves no requests: its container ${authContainer}, which asks for the API key, keeps stopping${said && `. ${said}`}`,
    next: `It reads the key from "${source.key}" in Secret ${source.name} at each start.\n${diagnosis.next}`,
  });
}
