import * as z from 'zod/mini';
import type { Problem } from '../base/errors.ts';
import { maskUrl } from '../base/url-credentials.ts';
import { type Command, cmd } from '../shell/command.ts';
import { printPath } from './path.ts';
import { getNode, type Path } from './tree.ts';
import { readYaml } from './yaml.ts';

/** A file that is not a values file, or that another tool must process first. */
export interface OtherFile {
  /** The end of a sentence that begins with the file's name and says what the file is. */
  readonly what: string;
  /** A command that prints the values. */
  readonly print?: Command;
  /** What to do if there is no such command. */
  readonly next?: string;
}

const manifestObject = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.optional(
    z.looseObject({ annotations: z.optional(z.nullable(z.record(z.string(), z.unknown()))) }),
  ),
  items: z.optional(z.array(z.unknown())),
});

/** An object that holds values for a chart. */
interface ValuesSource {
  /** The paths at which the object may hold values, the strongest first. */
  readonly inline: readonly Path[];
  /** The paths at which the object refers to further values. */
  readonly further?: readonly Path[];
}

const argoSources = [['source'], ...[0, 1, 2].map((index) => ['sources', index])];
const inArgo = (...keys: string[]): Path[] =>
  argoSources.flatMap((source) => keys.map((key) => ['spec', ...source, 'helm', key]));

const holders: Readonly<Record<string, ValuesSource>> = {
  HelmRelease: {
    inline: [['spec', 'values']],
    further: [
      ['spec', 'valuesFrom'],
      ['spec', 'chart', 'spec', 'valuesFiles'],
    ],
  },
  HelmChart: {
    inline: [['spec', 'valuesContent']],
    further: [
      ['spec', 'set'],
      ['spec', 'valuesSecrets'],
    ],
  },
  Application: {
    inline: inArgo('valuesObject', 'values'),
    further: inArgo('valueFiles', 'parameters'),
  },
  Kustomization: {
    inline: [['helmCharts', 0, 'valuesInline']],
    further: [['helmCharts', 0, 'valuesFile']],
  },
  ConfigMap: { inline: [['data', 'values.yaml']] },
  Secret: { inline: [['stringData', 'values.yaml']] },
};

export const fromHelmfile = `Have helmfile write the values, and name that file with -f: ${cmd`helmfile write-values`}`;

/**
 * Recognizes what helm and kubectl print, and the files of other tools.
 * @param file the file's path
 */
export function recognizeOutput(text: string, file: string): OtherFile | undefined {
  const [, release, namespace] =
    /^NAME: (\S+)\r?\n(?:[A-Z ]+: .*\r?\n)*?NAMESPACE: (\S+)/.exec(text) ?? [];
  if (release && namespace)
    return {
      what: 'is what helm says about a release, not its values.',
      print: getValues(release, namespace),
    };
  if (/^releases:\s*(?:#.*\r?\n\s*)*- /m.test(text) && !/^xerv:/m.test(text))
    return { what: 'is a helmfile, not values.', next: fromHelmfile };
  if (text.startsWith('$ANSIBLE_VAULT;'))
    return { what: 'is encrypted with Ansible Vault.', print: cmd`ansible-vault view ${file}` };
  if (!/^\s*(?:\{\s*)?["']?apiVersion["']?:/m.test(text)) return undefined;
  return recognizeManifest(readYaml(text), file);
}

/** Recognizes what a server sends in place of a file: its page on a Git host, a login or a redirect. */
export function recognizeWebPage(text: string): OtherFile | undefined {
  const beginsWithTag = /^\s*<[!?a-z]/i.test(text);
  if (!beginsWithTag || !/<(?:!doctype html|html|head|body|a href)\b/i.test(text)) return undefined;
  return {
    what: 'is a web page, not values.',
    next: 'Download the file itself, and name it with -f. On a Git host, the button Raw leads to it. If you used that address, the server may need a login.',
  };
}

/** Recognizes an address in place of a file, which helm or one of its plugins would read. */
export function recognizeAddress(path: string): OtherFile | undefined {
  // helm-secrets may name a key before the file.
  const [, secret] = /^secrets(?:\+[\w-]+)?:\/\/(?:[^?]*\?)?(.+)$/.exec(path) ?? [];
  if (secret) return { what: 'is for the plugin helm-secrets.', print: cmd`sops -d ${secret}` };
  if (!/^[a-z][\w+.-]+:\/\//.test(path)) return undefined;
  const what = 'is an address, and this program reads only files.';
  return /^https?:/.test(path)
    ? { what, print: cmd`curl -fsSL ${maskUrl(path)}` }
    : { what, next: 'Download it, and name the file.' };
}

/**
 * Describes a file that holds no usable values, and how to get them.
 * @param through builds the command that passes another command's output to this program
 */
export function describeOtherFile(
  name: string,
  { what, print, next }: OtherFile,
  through: (line: Command) => Command,
): Problem {
  const help = print === undefined ? next : `To use it: ${through(print)}`;
  return { message: `${name} ${what}`, where: name, ...(help && { next: help }) };
}

function recognizeManifest(documents: readonly unknown[], file: string): OtherFile | undefined {
  const objects = documents.flatMap((document) => {
    const { data } = manifestObject.safeParse(document);
    return data
      ? [data, ...(data.items ?? []).flatMap((item) => manifestObject.safeParse(item).data ?? [])]
      : [];
  });
  const kinds = [...new Set(objects.map(({ kind }) => kind))].filter((kind) => kind !== 'List');
  if (kinds.length === 0) {
    const chart = z.looseObject({ apiVersion: z.string(), name: z.string(), version: z.string() });
    if (!chart.safeParse(documents[0]).success) return undefined;
    return { what: 'describes a chart.', next: 'The values are in the values.yaml beside it.' };
  }

  const shown = `${kinds.slice(0, 3).join(', ')}${kinds.length > 3 ? ', …' : ''}`;
  const what = `holds Kubernetes objects (${shown}), not values.`;
  const [holder, ...moreHolders] = objects.flatMap(
    (object) => describeHolder(object, what, file) ?? [],
  );
  if (holder)
    return moreHolders.length === 0
      ? holder
      : { what, next: "Copy XERV's values into a file of their own." };

  for (const { metadata } of objects) {
    const release = metadata?.annotations?.['meta.helm.sh/release-name'];
    const namespace = metadata?.annotations?.['meta.helm.sh/release-namespace'];
    if (isName(release) && isName(namespace)) return { what, print: getValues(release, namespace) };
  }
  return { what, next: `To apply them as they are: ${cmd`kubectl apply -f ${file}`}` };
}

function describeHolder(
  object: { kind: string },
  what: string,
  file: string,
): OtherFile | undefined {
  const holder = Object.hasOwn(holders, object.kind) ? holders[object.kind] : undefined;
  const present = (paths: readonly Path[] = []) => paths.filter((path) => getNode(object, path));
  const [inline] = present(holder?.inline);
  const further = present(holder?.further).map(printPath).join(' and ');
  if (!inline)
    return further
      ? { what, next: `Give the values that ${further} names with -f or --set.` }
      : undefined;
  const path = `jsonpath={.${printPath(inline)}}`;
  return {
    what: further ? `${what} The line below lacks the values of ${further}: add those.` : what,
    // With --local, kubectl needs neither a cluster nor the CRD.
    print: cmd`kubectl patch --local -f ${file} --type merge -p ${'{}'} -o ${path}`,
  };
}

function getValues(release: string, namespace: string): Command {
  return cmd`helm get values ${release} -n ${namespace}`;
}

function isName(text: unknown): text is string {
  return typeof text === 'string' && /^[a-z\d][a-z\d.-]*$/.test(text);
}
