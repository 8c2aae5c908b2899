import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { createHelm } from '../cluster/helm/helm.ts';
import { type Hook, mayHaveHooks, parseHooks } from '../cluster/helm/hooks.ts';
import { createExec } from '../cluster/process/exec.ts';
import { findProgram } from '../cluster/process/find-program.ts';
import type { HelmReader, TemplateOptions } from '../cluster/types.ts';
import type { CommandContext } from '../command-context.ts';
import type { Chart } from '../release/types.ts';
import { isApiKeyEnabled } from '../values/api-key.ts';
import { notePasswords } from '../values/redact.ts';
import type { Tree } from '../values/tree.ts';
import { findMissingServer } from '../values/validate.ts';
import { helmJson } from '../values/yaml.ts';

export type RenderOptions = Omit<TemplateOptions, 'values' | 'chart'> & { readonly chart: Chart };

const withoutKey = 'To run XERV without the API key, add --no-require-api-key.';

/**
 * Renders the chart with `helm template`.
 * @throws DeployError (2) with helm's message if the chart refuses the values
 */
export async function renderValues(
  helm: HelmReader,
  values: Tree,
  options: RenderOptions,
): Promise<string> {
  const missing = options.chart.bundled ? findMissingServer(values) : undefined;
  if (missing) throw new DeployError(exitCodes.usage, missing);
  notePasswords(values);
  const rendered = await helm.template({ ...options, values: helmJson(values) });
  if (rendered.ok) return rendered.value;
  const { message, detail, next } = rendered.failure;
  // The user may never have asked for the key that the chart's refusal is about.
  const isAboutKey =
    isApiKeyEnabled(values) && /API key|container auth\b/.test(`${message} ${detail}`);
  const advice = isAboutKey ? [next, withoutKey].filter(Boolean).join('\n') : next;
  throw new DeployError(exitCodes.usage, { message, why: detail, next: advice });
}

/**
 * Finds the hooks with a second render, if there may be any. Hooks are never a reason to refuse a change.
 * @returns undefined if helm fails
 */
export async function renderHooks(
  helm: HelmReader,
  values: Tree,
  options: RenderOptions,
): Promise<readonly Hook[] | undefined> {
  if (!mayHaveHooks(values, options.chart)) return [];
  const rendered = await helm.template({ ...options, values: helmJson(values), withHooks: true });
  return rendered.ok ? parseHooks(rendered.value) : undefined;
}

export const unknownHooks =
  'helm could not list the hooks, so there may be some that are not named here.';

const noCluster = {
  kubeconfig: undefined,
  context: undefined,
  server: undefined,
  impersonateUser: undefined,
  impersonateGroups: [],
  requestTimeoutMilliseconds: 0,
};

/**
 * Opens helm without a cluster, to render and to read charts.
 * @throws DeployError (3) if helm is not installed
 */
export function openOfflineHelm({ env, debug }: Pick<CommandContext, 'env' | 'debug'>): HelmReader {
  const program = findProgram('helm', env);
  if (!program.found) throw new DeployError(exitCodes.notReady, program.problem);
  return createHelm({ path: program.path, exec: createExec(debug), access: noCluster, env });
}
