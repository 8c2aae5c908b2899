import { runChecks } from '../checks/run.ts';
import { readFactsFile } from '../cluster/facts-file.ts';
import { parseManifest } from '../cluster/manifest.ts';
import { apis } from '../cluster/reads/apis.ts';
import { server } from '../cluster/reads/server.ts';
import { type Cluster, savedCluster } from '../cluster/reads.ts';
import type { CommandContext } from '../command-context.ts';
import { commandTarget } from '../command-text.ts';
import { typedValuesFor } from '../deploy/chart.ts';
import { describeChart } from '../deploy/draft.ts';
import { checksFor } from '../deploy/judge.ts';
import { openOfflineHelm, renderValues } from '../deploy/render.ts';
import type { Request } from '../deploy/request.ts';
import { skipFindings } from '../deploy/skips.ts';
import type { ExitCode } from '../exit-codes.ts';
import { userValues } from '../values/layers.ts';
import { coalesce } from '../values/merge.ts';
import { extractSecrets } from '../values/secrets.ts';
import { reportFindings } from './report-findings.ts';

/**
 * `check --facts`: judges values against the saved facts of a cluster, without connecting to one.
 * @throws DeployError if the file holds no facts, helm is missing, or the chart refuses the values
 */
export async function checkOffline(
  context: CommandContext,
  { chart, layers, skips }: Request,
): Promise<ExitCode> {
  const { flags, signal, stdin } = context;
  const helm = openOfflineHelm(context);
  const saved = await readFactsFile(flags.text('facts') ?? '-', { stdin });
  const cluster = savedCluster(saved.facts);
  const target = { ...saved.target, ...commandTarget(context.invocation, saved.target) };
  const [{ defaults }, version] = await Promise.all([
    describeChart(helm, chart, signal),
    helm.version({ signal }),
  ]);
  const given = userValues(
    extractSecrets(layers, (backend) => `${target.release}-${backend}`).layers,
  );
  const manifest = await renderValues(helm, given, {
    chart,
    release: target.release,
    namespace: target.namespace,
    ...(await renderedFor(cluster)),
    signal,
  });
  const effective = coalesce(defaults, given);
  const findings = await runChecks(
    checksFor(chart),
    {
      target,
      action: undefined,
      values: typedValuesFor(chart, effective),
      effective,
      given,
      live: undefined,
      helm: version.ok ? version.value.version : '',
      objects: parseManifest(manifest),
    },
    cluster,
  );
  const { takenAt } = saved;
  return reportFindings(context, skipFindings(findings, skips), { target, takenAt });
}

async function renderedFor(cluster: Cluster) {
  const [version, apiVersions = []] = await Promise.all([
    cluster.ifKnown(server),
    cluster.ifKnown(apis),
  ]);
  return { ...(version ? { kubeVersion: version.gitVersion } : {}), apiVersions };
}
