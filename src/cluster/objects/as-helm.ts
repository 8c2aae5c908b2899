import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { helmAnnotations } from './helm-fields.ts';
import { asWritten, type ManifestObject } from './manifest.ts';
import { mapAt } from './rendered.ts';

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
  // The API server must judge what helm sends, also a label that is null or a number.
  const written = (key: string) => mapAt(asWritten(object), 'metadata', key);
  return {
    ...object,
    metadata: {
      ...metadata,
      ...(namespaced ? { namespace: metadata.namespace ?? namespace } : {}),
      labels: { ...written('labels'), 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: {
        ...written('annotations'),
        [helmAnnotations.release]: release,
        [helmAnnotations.namespace]: namespace,
      },
    },
  };
}
