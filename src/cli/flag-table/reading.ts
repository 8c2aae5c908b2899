import type { Flag } from '../flag.ts';

/** Flags of `status`, `list`, `get` and `logs`, named as in helm and kubectl where those have them. */
export const readingFlags = [
  {
    name: 'probe',
    kind: 'boolean',
    group: 'probe',
    help: 'also ask the outside address from this machine, without credentials',
  },
  {
    name: 'all-namespaces',
    short: 'A',
    kind: 'boolean',
    group: 'all-namespaces',
    help: 'look in all namespaces (the default, unless --namespace names one)',
  },
  {
    name: 'revision',
    kind: 'text',
    placeholder: 'NUMBER',
    group: 'get-output',
    help: 'a revision that history lists (default: the newest)',
  },
  {
    name: 'all',
    short: 'a',
    kind: 'boolean',
    group: 'get-output',
    help: "with values: the chart's defaults too",
  },
  {
    name: 'output',
    short: 'o',
    kind: 'text',
    placeholder: 'yaml|json',
    // XERV_DEPLOY_OUTPUT may say text, the default of the other commands.
    choices: ['yaml', 'json', 'text'],
    group: 'get-output',
    help: 'json: one document; for the manifest, a List',
  },
  {
    name: 'follow',
    short: 'f',
    kind: 'boolean',
    group: 'logs',
    help: 'keep printing new lines until Ctrl+C, including those of new pods',
  },
  {
    name: 'since',
    kind: 'text',
    placeholder: 'DURATION',
    group: 'logs',
    help: 'only lines newer than this, such as 90s or 2h',
  },
  {
    name: 'tail',
    kind: 'text',
    placeholder: 'LINES',
    group: 'logs',
    help: 'only the last lines of each pod (default: all)',
  },
  {
    name: 'previous',
    short: 'p',
    kind: 'boolean',
    group: 'logs',
    help: 'the lines from before the last restart; without -c, of the container that crashed',
  },
  {
    name: 'container',
    short: 'c',
    kind: 'text',
    placeholder: 'NAME',
    group: 'logs',
    help: 'another container of the release, such as a sidecar (default: xerv)',
  },
] as const satisfies readonly Flag[];
