import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import { allWorkloadsOf } from '../../cluster/objects/manifest.ts';
import { listOf, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { isInRelease, mountedSecretClasses, type OwnObjects } from '../../facts/own-objects.ts';
import { cmd } from '../../shell/command.ts';
import { warn } from '../results.ts';
import type { CheckResult } from '../types.ts';

const kind = 'SecretProviderClass';
const providerClass = z.object({
  spec: z.optional(
    z.object({
      secretObjects: listOf(z.object({ secretName: text, data: listOf(z.object({ key: text })) })),
    }),
  ),
});

/** The classes that the pods mount, without the release's own, which `awaited` covers. */
export function storeClasses(input: OwnObjects): string[] {
  return allWorkloadsOf(input.objects)
    .flatMap(({ object: { spec } }) =>
      spec.template ? mountedSecretClasses(spec.template.spec) : [],
    )
    .filter((name) => !isInRelease(input, { kind, name }));
}

/** A warning instead of a failure, if the Secrets Store CSI driver may create a missing Secret, or add a missing key. */
export async function awaitedFromStore(
  input: OwnObjects,
  api: ReadApi,
  secret: string,
  key?: string,
): Promise<CheckResult | undefined> {
  const { namespace } = input.target;
  for (const name of new Set(storeClasses(input))) {
    const path = `${paths.secretProviderClasses(namespace)}/${encodeURIComponent(name)}`;
    const found = await api.get(path, providerClass);
    const mayCreate = found.ok
      ? found.value.spec?.secretObjects.some(
          ({ secretName, data }) =>
            secretName === secret && (!key || data.some((one) => one.key === key)),
        )
      : found.failure.kind !== 'not-found';
    if (!mayCreate) continue;

    const maker = found.ok ? `${kind} ${name}` : `${kind} ${name}, which could not be read,`;
    const message = key
      ? `Secret ${secret} has no key ${key} yet. ${maker} may add it when a pod starts.`
      : `Secret ${secret} does not exist yet. ${maker} may create it when a pod starts.`;
    return warn(message, {
      evidence: found.ok ? [] : [found.failure.message],
      remedies: [
        {
          text: 'If that does not happen, check that the driver’s chart has syncSecret.enabled, and read the events:',
          command: cmd`kubectl -n ${namespace} get events`,
        },
      ],
    });
  }
  return undefined;
}
