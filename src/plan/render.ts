import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { createHelm } from '../cluster/helm/helm.ts';
import { createExec } from '../cluster/process/exec.ts';
import { findProgram } from '../cluster/process/find-program.ts';
import type { HelmReader, TemplateOptions } from '../cluster/types.ts';
import type { CommandContext } from '../command-context.ts';
import type { Chart } from '../release/types.ts';
import { notePasswords } from '../values/redact.ts';
import type { Tree } from '../values/tree.ts';
import { findMissingServer } from '../values/validate.ts';
import { helmJson } from '../values/yaml.ts';

/**
 * Renders the chart with `helm template`.
 * @throws DeployError (2) with helm's message if the chart refuses the values
 */
export async function renderValues(
  helm: HelmReader,
  values: Tree,
  options: Omit<TemplateOptions, 'values' | 'chart'> & { readonly chart: Chart },
): Promise<string> {
  const missing = options.chart.bundled ? findMissingServer(values) : undefined;
  if (missing) throw new DeployError(exitCodes.usage, missing);
  notePasswords(values);
  const rendered = await helm.template({ ...options, values: helmJson(values) });
  if (rendered.ok) return rendered.value;
  const { message, detail, next } = rendered.failure;
  throw new DeployError(exitCodes.usage, { message, why: detail, next });
}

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
