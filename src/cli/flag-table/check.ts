import type { Flag } from '../flag.ts';

/** What the checks read, and how results are printed. */
export const checkFlags = [
  {
    name: 'skip-check',
    kind: 'list',
    placeholder: 'ID=REASON',
    group: 'checks',
    help: 'skip a failed check, with a reason; may be repeated',
  },
  {
    name: 'manual-changes',
    kind: 'text',
    placeholder: 'keep|overwrite',
    choices: ['keep', 'overwrite'],
    group: 'checks',
    help: 'what happens to changes made with kubectl: keep them as values, or overwrite them',
  },
  {
    name: 'facts',
    kind: 'text',
    placeholder: 'FILE',
    group: 'facts-and-fixes',
    help: 'check what --facts-out saved, without a cluster',
  },
  {
    name: 'facts-out',
    kind: 'text',
    placeholder: 'FILE',
    group: 'facts-and-fixes',
    help: 'save what most checks read from the cluster, without secrets; checks of the release itself or of a dry run need the cluster',
  },
  {
    name: 'fix',
    kind: 'boolean',
    group: 'facts-and-fixes',
    help: 'write values that fix the failures to the values file, after showing them',
  },
  {
    name: 'dry-run',
    kind: 'boolean',
    group: 'facts-and-fixes',
    help: 'with --fix: show the fixes, and write no file',
  },
  {
    name: 'verbose',
    kind: 'boolean',
    group: 'check-output',
    help: 'show passed checks too',
  },
  {
    name: 'output',
    short: 'o',
    kind: 'text',
    placeholder: 'text|json|junit',
    choices: ['text', 'json', 'junit'],
    group: 'check-output',
    help: 'json: one document; junit: a report for CI',
  },
] as const satisfies readonly Flag[];
