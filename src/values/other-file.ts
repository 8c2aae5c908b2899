import * as z from 'zod/mini';
import { type Command, cmd } from '../shell/command.ts';
import { readYaml } from './yaml.ts';

/** A file that is no values file, or not yet. */
export interface OtherFile {
  /** What it is; follows the file's name. */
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

/** Objects that hold values for a chart, and where. */
const holders: Readonly<Record<string, string>> = {
  HelmRelease: '.spec.values',
  HelmChart: '.spec.valuesContent',
  Application: '.spec.source.helm.values}{.spec.source.helm.valuesObject',
};

/**
 * Recognizes what helm and kubectl print, and a chart's description.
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
  if (!/^\s*(?:\{\s*)?["']?apiVersion["']?:/m.test(text)) return undefined;
  return recognizeManifest(readYaml(text), file);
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
  const holder = kinds.find((kind) => Object.hasOwn(holders, kind));
  if (holder) {
    const path = `jsonpath={${holders[holder]}}`;
    return { what, print: cmd`kubectl create --dry-run=client -f ${file} -o ${path}` };
  }
  for (const { metadata } of objects) {
    const release = metadata?.annotations?.['meta.helm.sh/release-name'];
    const namespace = metadata?.annotations?.['meta.helm.sh/release-namespace'];
    if (isName(release) && isName(namespace)) return { what, print: getValues(release, namespace) };
  }
  return { what, next: `To apply them as they are: ${cmd`kubectl apply -f ${file}`}` };
}

function getValues(release: string, namespace: string): Command {
  return cmd`helm get values ${release} -n ${namespace}`;
}

function isName(text: unknown): text is string {
  return typeof text === 'string' && /^[a-z\d][a-z\d.-]*$/.test(text);
}
