import { ownCommand } from '../../cli/own-command.ts';
import { paths } from '../../cluster/api/paths.ts';
import { isBusy, retry } from '../../cluster/api/retry.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import { type OutcomeEvent, withAdvice } from '../../release/outcome.ts';
import type { PlannedSecret } from '../../values/secrets.ts';
import { ownFields } from '../field-manager.ts';
import { stepFailure } from './prepare.ts';
import type { Attempt, Step } from './step.ts';

/** One write replaces the key, so new pods always find one and no copy of the old key stays. */
export function replaceApiKey({ name, pending: { key, material } }: PlannedSecret): Step {
  return {
    kind: 'supporting',
    name: `replace the API key in Secret ${name}`,
    why: 'before the pods that read it',
    meanwhile: 'each pod accepts the old key until it restarts',
    writes: true,
    async run(attempt) {
      const { deps, change, progress } = attempt;
      const path = ownFields(`${paths.secrets(change.target.namespace)}/${name}`);
      const body = { data: { [key]: Buffer.from(material.reveal()).toString('base64') } };
      const patched = await retry(() => deps.api.patch(path, body, anyObject), isBusy);
      if (!patched.ok) return stepFailure(attempt, patched.failure, 'replace the API key');
      progress.replacedApiKey = true;
      return undefined;
    },
  };
}

/** However a change ends, the user must learn that callers need another key. */
export function withNewApiKey(
  event: OutcomeEvent,
  { change: { target }, progress }: Attempt,
): OutcomeEvent {
  if (!progress.replacedApiKey) return event;
  const isDone = event.outcome === 'done';
  const advice = [
    ...(isDone || event.rollback?.result === 'restored'
      ? []
      : [
          `Pods that have not restarted still accept the old API key. Restart them: ${ownCommand(target, 'restart')}`,
        ]),
    `${isDone ? 'Print the new API key' : 'The API key stays replaced. Print it'}: ${ownCommand(target, 'api-key')}`,
  ];
  return withAdvice(event, advice);
}
