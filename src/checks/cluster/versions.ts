import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { isInRange, isNewer, oldestKubernetes } from '../../base/versions.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { chartLabel } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { release } from '../../facts/reads/release.ts';
import { server } from '../../facts/reads/server.ts';
import { fail, pass, unknown, warn } from '../results.ts';
import type { Check } from '../types.ts';

const oldestMinor = Number(oldestKubernetes.split('.')[1]);

/** Without a record, the workload's label names its chart. A label has `_` for the `+` of a version. */
const labelledVersion = ({ current }: CheckInput): string | undefined =>
  workloadsOf(current?.running ?? [])[0]?.object.metadata.labels[chartLabel]?.replace(
    /^xerv-|_.*/g,
    '',
  );

/** An old copy of this program must not downgrade a release without asking. */
export const chartVersionCheck: Check = {
  id: 'XV-904',
  category: 'release',
  title: 'You do not downgrade the chart',
  why: 'An older chart may lack settings that your release uses, and may bring an older XERV. Your copy of this program may be old if you have pinned its version, or installed it globally or in a project.',
  fix: 'Use the newest version of this program, or name your fork with --chart.',
  reads: "the chart version in helm's release record",
  danger: { name: 'downgrade' },
  applies: (input) => input.action !== 'install' || labelledVersion(input) !== undefined,
  run: async (input, cluster) => {
    const record = await cluster.read(release, "helm's release record");
    const chartVersion = record.installed ? record.chartVersion : labelledVersion(input);
    if (chartVersion === undefined) return pass('Nothing is installed.');
    if (chartVersion === '') return unknown("helm's release record names no chart version.");
    if (!isNewer(chartVersion, bundledChartVersion))
      return pass(`The release has chart ${chartVersion}.`);
    const advice = input.record?.chartNote
      ? 'To keep your chart, name it with --chart.'
      : 'Use the newest version of this program.';
    return warn(
      `The release has chart ${chartVersion}; this program would take it back to chart ${bundledChartVersion}. ${advice}`,
    );
  },
};

/** Versions of Kubernetes, helm and the chart. */
export const versionChecks: readonly Check[] = [
  {
    id: 'XV-106',
    category: 'cluster',
    title: 'Kubernetes is new enough',
    why: `Kubernetes before ${oldestKubernetes} lacks kinds and fields that the chart uses.`,
    fix: `Upgrade the cluster to Kubernetes ${oldestKubernetes} or newer.`,
    reads: 'the version of the API server',
    applies: () => true,
    run: async (_, cluster) => {
      const { gitVersion, minor } = await cluster.read(server);
      if (minor >= oldestMinor) return pass(`It is ${gitVersion}.`);
      return fail(`Kubernetes ${gitVersion} is older than ${oldestKubernetes}.`, {
        evidence: [`server: ${gitVersion}`],
        remedies: [{ text: `Upgrade the cluster to ${oldestKubernetes} or newer.` }],
      });
    },
  },
  {
    id: 'XV-108',
    category: 'cluster',
    title: 'helm itself is maintained',
    why: 'helm 3 gets only security fixes, until 10 February 2027, and no support for new Kubernetes versions. helm 4 takes over releases made with helm 3. helm 4.0.0 to 4.1.0 delete an object when an upgrade changes its API version.',
    fix: 'Install helm 4.1.1 or newer.',
    reads: 'the helm version in use',
    anyChart: true,
    applies: () => true,
    // Source: helm.sh/blog/helm-v3-end-of-life. The program refuses helm before `oldestHelm` earlier.
    run: ({ helm }) => {
      if (helm === '') return unknown('helm did not report its version.');
      // Source: github.com/helm/helm/issues/31768.
      if (isInRange(helm, '>=4.0.0 <4.1.1'))
        return warn(`helm ${helm} deletes an object when an upgrade changes its API version.`, {
          evidence: [`helm version: ${helm}`],
          remedies: [{ text: 'Install helm 4.1.1 or newer: https://helm.sh/docs/intro/install/' }],
        });
      if (!helm.startsWith('3.')) return pass(`It is ${helm}.`);
      return warn(`helm ${helm} reaches its end of life in February 2027.`, {
        evidence: [`helm version: ${helm}`],
        remedies: [{ text: 'Install helm 4: https://helm.sh/docs/intro/install/' }],
      });
    },
  },
  chartVersionCheck,
];
