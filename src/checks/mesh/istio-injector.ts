import { type istio, requestedRevision } from '../../facts/reads/istio.ts';
import type { ValueOf } from '../../facts/reads.ts';
import type { Values } from '../../values/schema/index.ts';

type Istio = ValueOf<typeof istio>;

interface Injection {
  /** The label or value that decides, with its content. */
  readonly source: string;
  /** Whether the namespace's labels override those of the pods. */
  readonly byNamespace: boolean;
  /** Requested revision or tag; undefined if the namespace disables injection. */
  readonly wanted: string | undefined;
  /** Revision that would inject the sidecar; undefined if none would. */
  readonly revision: Istio['revisions'][number] | undefined;
}

/** The revision that the pods ask for, and where that is set. It is empty for the default one. */
export interface PodRevision {
  readonly revision: string;
  readonly source: string;
}

export function revisionInValues(values: Values): PodRevision {
  const { revision } = values.serviceMesh.istio.injection;
  return { revision, source: `serviceMesh.istio.injection.revision: ${revision || 'not set'}` };
}

/**
 * Finds the control plane that would inject the sidecar. Labels of the namespace take precedence
 * over those of the pods, and istio-injection over istio.io/rev.
 * Source: istio.io, "Installing the Sidecar", and the selectors of istiod's webhooks.
 */
export function injectionOf(
  values: Values,
  labels: Readonly<Record<string, string>>,
  istio: Istio,
  ofPods = revisionInValues(values),
): Injection {
  const find = (name: string) => {
    const revision = istio.tags[name] ?? name;
    return istio.revisions.find((one) => one.revision === revision);
  };
  const label = ['istio-injection', 'istio.io/rev'].find((key) => labels[key] !== undefined);
  if (label) {
    // An empty label names no revision, and still overrides the labels of the pods.
    const wanted = requestedRevision(labels) || undefined;
    return {
      source: `label ${label}=${labels[label]} of the namespace`,
      byNamespace: true,
      wanted,
      revision: wanted === undefined ? undefined : find(wanted),
    };
  }
  const wanted = ofPods.revision || 'default';
  return { source: ofPods.source, byNamespace: false, wanted, revision: find(wanted) };
}

/** All revisions, and all tags with their revision. */
export function revisionsText({ revisions, tags }: Istio): string {
  const all = [
    ...revisions.map(({ revision }) => revision),
    ...Object.entries(tags).map(([tag, revision]) => `${tag} (tag of ${revision})`),
  ];
  return all.length === 0 ? 'none' : all.join(', ');
}
