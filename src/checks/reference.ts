import { joinWithAnd } from '../base/text.ts';
import { catalogue } from './catalogue.ts';
import { type Check, categories } from './types.ts';

/** Headings of docs/checks.md. */
const categoryTitles: Readonly<Record<(typeof categories)[number], string>> = {
  cluster: 'Cluster and permissions',
  release: 'Release',
  backend: 'Dispatch backend',
  pods: 'Pods',
  storage: 'Storage',
  scaling: 'Autoscaling',
  mesh: 'Service mesh',
  observability: 'Observability',
  network: 'Network',
};

/** The page `docs/checks.md`, written by `npm run generate`. */
export function checksPage(): string {
  return [
    '# Checks',
    '',
    'Made from the catalogue in `src/checks` by `npm run generate`. `create-xerv-deploy explain ID`',
    'also lists what a check reads. An id never changes its meaning.',
    '',
    'A check passes, warns, fails, or reports that it could not tell (unknown). A failure stops an',
    'install and an upgrade with exit code 3, unless you skip the check: `--skip-check ID=REASON`.',
    '',
    `${joinWithAnd(catalogue.filter(({ nextPod }) => nextPod).map(({ id }) => id))} tell whether the next pod can start.`,
    'They also run [before a rollback or restart](rollbacks.md#whether-the-next-pod-can-start).',
    '',
    'The checks count what the release itself creates, `extraObjects` included. If a controller may create',
    'a missing object for the release, such as the Secret of an ExternalSecret, they only warn.',
    '',
    ...categories.flatMap((category) => {
      const checks = catalogue.filter((check) => check.category === category);
      return checks.length === 0
        ? []
        : [`## ${categoryTitles[category]}`, '', ...checks.flatMap(section)];
    }),
  ].join('\n');
}

/** The description of a check, here and in `explain`. */
export function referenceOf(check: Check) {
  const { id, category, title, why, fix, reads } = check;
  const consent = consentText(check);
  return { id, category, title, why, fix, reads, ...(consent === undefined ? {} : { consent }) };
}

/** The consent that this check's finding requires; undefined if `--yes` is enough. */
function consentText({ danger }: Check): string | undefined {
  if (!danger) return undefined;
  const when = danger.onlyIfOpens ? ' for a new or changed outside address' : '';
  return `To continue, type the release's name or pass --confirm=RELEASE:${danger.name}. --yes is not enough${when}.`;
}

function section(check: Check): string[] {
  const { id, title, why, fix, consent } = referenceOf(check);
  return [
    `### ${id}: ${title}`,
    '',
    why,
    '',
    `Fix: ${fix}`,
    '',
    ...(consent === undefined ? [] : [consent, '']),
  ];
}
