import { randomBytes } from 'node:crypto';
import { isOurs } from '../../apply/secrets.ts';
import { serverOf, servers } from '../../base/backends.ts';
import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import type { QuestionId } from '../../base/question-id.ts';
import { ownCommand, suggestedCommand } from '../../cli/own-command.ts';
import { readSecret } from '../../cluster/api/read-secret.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { apiKeySecretIn } from '../../values/api-key.ts';
import { SecretMaterial } from '../../values/secret-material.ts';
import {
  type GeneratedSecret,
  generatedSecrets,
  type PlannedSecret,
} from '../../values/secrets.ts';
import type { Tree } from '../../values/tree.ts';

/**
 * Plans the bundled server's password and the API key, if their Secrets are missing.
 * @param newApiKey whether to replace an existing API key. No other Secret is ever replaced.
 * @throws DeployError if there is no generated key to replace
 */
export async function planGeneratedSecrets(
  api: ReadApi,
  target: CommandTarget,
  values: Tree,
  signal: AbortSignal,
  newApiKey = false,
): Promise<PlannedSecret[]> {
  if (newApiKey) refuseWithoutGeneratedKey(target, values);
  const planned = generatedSecrets(values, target.release).map(async (generated) => {
    const { name } = generated;
    const found = await readSecret(api, target.namespace, name, signal);
    if (!found.ok && found.failure.kind === 'not-found') return [generate(generated)];
    // XV-202 reports a Secret that cannot be read.
    if (!newApiKey || generated.backend !== 'api-key') return [];
    if (!found.ok)
      throw new DeployError(exitCodes.notReady, {
        message: `Could not read Secret ${name} to replace the API key.`,
        why: found.failure.message,
        next: 'Run the command again when you can read that Secret.',
      });
    if (!isOurs(found.value.metadata, target.release))
      throw new DeployError(exitCodes.notReady, notOurKey(target, name));
    return [{ ...generate(generated), exists: true, isReplaced: true } as const];
  });
  return (await Promise.all(planned)).flat();
}

function generate(generated: GeneratedSecret): PlannedSecret {
  const material = new SecretMaterial(randomBytes(24).toString('hex'));
  return {
    name: generated.name,
    pending: { ...generated, material, isGenerated: true },
    exists: false,
  };
}

function refuseWithoutGeneratedKey(target: CommandTarget, values: Tree): void {
  const source = apiKeySecretIn(values, target.release);
  if (source?.isGenerated) return;
  if (source) throw new DeployError(exitCodes.usage, notOurKey(target, source.name));
  const turnOn = suggestedCommand(target, {
    'new-api-key': [],
    ['require-api-key' satisfies QuestionId]: [true],
  });
  throw new DeployError(exitCodes.usage, {
    message: 'There is no API key to replace: with these values, the API asks for none.',
    next: `To require one: ${turnOn}`,
    where: '--new-api-key',
  });
}

const notOurKey = (target: CommandTarget, name: string): Problem => ({
  message: `The API key is in your own Secret ${name}, which this program does not change.`,
  next: `Put a new key into that Secret, then restart the pods: ${ownCommand(target, 'restart')}`,
  where: '--new-api-key',
});

/** Describes the new password or key for a Secret that is missing while pods still run. */
export function describeRegenerated({ pending, name }: PlannedSecret): string {
  const server = serverOf(pending.backend);
  if (!server)
    return `Secret ${name} is missing, so the API gets a new key. Callers need the new one.`;
  const { product } = servers[server];
  return `Secret ${name} is missing, so ${product} gets a new password. ${product} and XERV restart to use it.`;
}
