import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { helmAnnotations } from './helm-fields.ts';
import type { ManifestObject } from './manifest.ts';

/**
 * Adds the labels and annotations that helm adds (pkg/action/validate.go, setMetadataVisitor, in
 * helm 3 and 4). Without them, a dry run of server-side apply would remove them.
 */
export function withHelmMetadata(
  object: ManifestObject,
  { namespace, release }: Pick<CommandTarget, 'namespace' | 'release'>,
  namespaced: boolean,
): ManifestObject {
  const { metadata } = object;
  return {
    ...object,
    metadata: {
      ...metadata,
      ...(namespaced ? { namespace: metadata.namespace ?? namespace } : {}),
      labels: { ...metadata.labels, 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: {
        ...metadata.annotations,
        [helmAnnotations.release]: release,
        [helmAnnotations.namespace]: namespace,
      },
    },
  };
}
