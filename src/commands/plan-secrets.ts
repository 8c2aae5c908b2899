import { hasSameContent } from '../apply/secrets.ts';
import { environmentVariable } from '../base/environment-variable.ts';
import type { Problem } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import type { QuestionId } from '../base/question-id.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { maskUrl } from '../base/url-credentials.ts';
import { paths } from '../cluster/api/paths.ts';
import { anyObject } from '../cluster/objects/objects.ts';
import type { CommandContext } from '../command-context.ts';
import { newPlanAdvice } from '../plan/plan-file/drift.ts';
import type { PlanFile } from '../plan/plan-file/schema.ts';
import type { Session } from '../plan/session.ts';
import { SecretMaterial } from '../values/secret-material.ts';
import { connectionPaths, type PlannedSecret } from '../values/secrets.ts';
import { encodeCredentials } from '../values/server-url.ts';
import { getNode, type Tree } from '../values/tree.ts';

type SavedSecret = PlanFile['secrets'][number];

/**
 * The Secrets that a saved plan creates. The plan holds no passwords, so the URL comes from its
 * environment variable or from the live values.
 * @throws DeployError (2) if a URL is missing or differs from the plan's by more than the password
 */
export async function plannedSecrets(
  context: CommandContext,
  { releases, target }: Session,
  saved: PlanFile,
): Promise<PlannedSecret[]> {
  // XV-202 checks Secrets that exist already.
  const missingSecrets = saved.secrets.filter(({ exists }) => !exists);
  if (missingSecrets.length === 0) return [];
  const { namespace, release: name } = target;
  const history = await releases.history({ namespace, name }, context.signal);
  const live = history.ok ? history.value?.newest.values : undefined;
  const problems: Problem[] = [];
  const planned = missingSecrets.flatMap((secret): PlannedSecret[] => {
    const url = findUrl(context, secret, live ?? {});
    if (url === undefined) {
      problems.push(missing(secret));
      return [];
    }
    const { name, backend, key } = secret;
    const pending = { backend, name, key, material: new SecretMaterial(url) };
    return [{ name, pending, exists: false }];
  });
  throwIfProblems(exitCodes.usage, problems);
  return planned;
}

/**
 * Uses the Secrets that a killed run of the same plan has left.
 * @throws DeployError (3) if a Secret has a planned name, but other content
 */
export async function reuseLeftSecrets(
  { signal }: CommandContext,
  { api, target }: Session,
  planned: readonly PlannedSecret[],
): Promise<PlannedSecret[]> {
  const problems: Problem[] = [];
  const secrets = await Promise.all(
    planned.map(async (secret) => {
      const { name, pending, exists } = secret;
      if (exists) return secret;
      const found = await api.get(`${paths.secrets(target.namespace)}/${name}`, anyObject, signal);
      if (!found.ok) return secret;
      if (!(await hasSameContent(api, target, name, pending, signal)))
        problems.push({
          message: `Secret/${name} did not exist; now it does, with other content.`,
          next: newPlanAdvice(target),
        });
      return { ...secret, exists: true };
    }),
  );
  throwIfProblems(exitCodes.notReady, problems);
  return secrets;
}

function findUrl(
  { flags, invocation }: CommandContext,
  { backend, url }: SavedSecret,
  live: Tree,
): string | undefined {
  const flag = `${backend}-url` satisfies QuestionId;
  const given = invocation.fromEnvironment.has(flag) ? flags.text(flag)?.trim() : undefined;
  const running = getNode(live, connectionPaths(backend).url);
  return [given, typeof running === 'string' ? running.trim() : undefined]
    .map((one) => one && encodeCredentials(one))
    .find((one) => one !== undefined && maskUrl(one) === url);
}

function missing({ backend, name, url }: SavedSecret): Problem {
  const variable = environmentVariable({ name: `${backend}-url` satisfies QuestionId });
  return {
    message: `The plan creates Secret ${name} with the ${backend} URL ${url}, and a plan file holds no passwords.`,
    next: `Give the URL again in the environment variable ${variable}.`,
    where: variable,
  };
}
