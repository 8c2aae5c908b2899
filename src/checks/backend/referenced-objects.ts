import * as z from 'zod/mini';
import { serverOf, servers } from '../../base/backends.ts';
import { environmentVariable } from '../../base/environment-variable.ts';
import type { Problem } from '../../base/errors.ts';
import type { QuestionId } from '../../base/question-id.ts';
import { paths } from '../../cluster/api/paths.ts';
import { type ManifestWorkload, workloadsOf } from '../../cluster/objects/manifest.ts';
import { mapOf } from '../../cluster/objects/parts.ts';
import type { ApiFailure, ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { pipelineSecretPath } from '../../values/pipeline.ts';
import { backendOfSecret, connectionPaths, isOwnSecretName } from '../../values/secrets.ts';
import { getNode } from '../../values/tree.ts';
import { orPass, report } from '../results.ts';
import { awaited, skipIfLater } from '../shared/coming-later.ts';
import { awaitedFromStore } from '../shared/secrets-store.ts';
import type { Check, CheckResult } from '../types.ts';
import { adviseUrlSecret } from './url-secret.ts';

/** Keeps only the keys, not the data. */
const dataHolder = z.object({ data: mapOf(z.unknown()), binaryData: mapOf(z.unknown()) });

const collections = { Secret: paths.secrets, ConfigMap: paths.configMaps } as const;

/**
 * Reports Secrets and ConfigMaps that the pods need but that are missing, lack a key or cannot be
 * read. Leaves out those that the manifest contains or that we are about to create.
 */
export async function referenceProblems(
  {
    target,
    objects,
    effective,
    namespaceState,
    plannedSecrets = [],
  }: Pick<CheckInput, 'target' | 'objects' | 'effective' | 'namespaceState' | 'plannedSecrets'>,
  api: ReadApi,
): Promise<CheckResult[]> {
  const { namespace } = target;
  const server = serverOf(getNode(effective, ['dispatch', 'backend']));
  const serverSecret = server && getNode(effective, connectionPaths(server).existingSecret);
  const own = new Set([
    ...plannedSecrets.map(({ name }) => `Secret ${name}`),
    ...objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`),
  ]);
  const needed = neededObjects(workloadsOf(objects)).filter(
    ({ kind, name }) => !own.has(`${kind} ${name}`),
  );

  const problems = await Promise.all(
    needed.map(async (one): Promise<CheckResult[]> => {
      const isPipeline =
        one.kind === 'Secret' && one.name === getNode(effective, pipelineSecretPath);
      const gone = (problem: Problem) =>
        awaited({ objects, target }, one) ??
        (isPipeline
          ? report('fail', { ...problem, next: missingPipelineAdvice })
          : report('fail', problem, [skipIfLater('XV-202')]));

      const isOfUser =
        one.kind === 'Secret' && !isOwnSecretName(one.name, effective, target.release);
      const fromStore = async (key?: string) =>
        isOfUser ? awaitedFromStore({ objects, target }, api, one.name, key) : undefined;

      if (namespaceState === 'absent') return [gone(withoutNamespace(one, target))];
      const path = `${collections[one.kind](namespace)}/${one.name}`;
      const found = await api.get(path, dataHolder);
      if (!found.ok) {
        if (found.failure.kind !== 'not-found')
          return [report('unknown', unseen(one, namespace, found.failure))];
        return [(await fromStore()) ?? gone(missing(one, namespace))];
      }

      const presentKeys = Object.keys({ ...found.value.data, ...found.value.binaryData });
      const missingKeys = [...one.keys].filter((key) => !presentKeys.includes(key));
      const isOfServer = one.kind === 'Secret' && one.name === serverSecret;
      return Promise.all(
        missingKeys.map(
          async (key) =>
            awaited(
              { objects, target },
              one,
              `${one.kind} ${one.name} has no key ${key} yet.`,
              'change',
            ) ??
            (await fromStore(key)) ??
            report('fail', {
              ...missingKey(one, namespace, key, presentKeys),
              ...(server && isOfServer
                ? await adviseUrlSecret(api, target, server, { name: one.name, key })
                : {}),
            }),
        ),
      );
    }),
  );
  return problems.flat();
}

const missingPipelineAdvice =
  'It is the Secret of the pipeline. Run the command again with --pipeline FILE to create a new Secret, or with --no-pipeline.';

/** Without the namespace, the object cannot exist. */
function withoutNamespace({ kind, name }: NeededObject, target: CommandTarget): Problem {
  const { namespace } = target;
  const create = kubectlCommand({ ...target, namespace: '' }, 'create', 'namespace', namespace);
  return {
    message: `${kind} ${name} does not exist, but the values name it: namespace ${namespace} does not exist yet.`,
    why: 'The install would create the namespace, but its pods could not start without it.',
    next:
      missingUrlAdvice(name) ??
      `Leave the reference out, or create the namespace and then the ${kind} in it: ${create}`,
  };
}

function unseen({ kind, name }: NeededObject, namespace: string, { message }: ApiFailure): Problem {
  return {
    message: `Could not see whether ${kind} ${name} exists in namespace ${namespace}.`,
    why: message,
    next: `Have someone with read access check: the pods cannot start without it.`,
  };
}

function missing({ kind, name }: NeededObject, namespace: string): Problem {
  return {
    message: `${kind} ${name} does not exist in namespace ${namespace}, but the values name it.`,
    why: 'The pods cannot start without it.',
    next: missingUrlAdvice(name) ?? 'Create it first, or name one that exists.',
  };
}

/** What to do about a missing Secret that this program creates for a URL with a password. */
function missingUrlAdvice(name: string): string | undefined {
  const backend = backendOfSecret(name);
  if (!backend) return undefined;
  const variable = environmentVariable({ name: `${backend}-url` satisfies QuestionId });
  return `It held the ${servers[backend].product} URL with its password. Set ${variable} to that URL, and the Secret is created again.`;
}

function missingKey(
  { kind, name }: NeededObject,
  namespace: string,
  key: string,
  keys: readonly string[],
): Problem {
  return {
    message: `${kind} ${name} in namespace ${namespace} has no key ${key}.`,
    why: keys.length > 0 ? `It has ${keys.join(', ')}.` : 'It is empty.',
    next: 'Name an existing key, or add this one.',
  };
}

/** A Secret or ConfigMap that pods need, and the keys that they use. */
interface NeededObject {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  readonly keys: ReadonlySet<string>;
}

/** The common shape of all references to Secrets and ConfigMaps. */
interface Reference {
  readonly name?: string | null | undefined;
  readonly optional?: boolean | null | undefined;
  readonly items?: readonly { readonly key: string }[] | undefined;
}

/**
 * Finds the Secrets and ConfigMaps without which containers do not start, from variables and
 * volumes. Leaves out optional ones and pull secrets, which a pod may lack.
 */
export function neededObjects(workloads: readonly ManifestWorkload[]): readonly NeededObject[] {
  const objects = new Map<string, NeededObject>();
  for (const { kind, reference, key } of workloads.flatMap(usesOf)) {
    if (!reference?.name || reference.optional) continue;
    const { name, items = [] } = reference;
    const id = `${kind} ${name}`;
    const keys = new Set(objects.get(id)?.keys);
    if (key !== undefined) keys.add(key);
    for (const item of items) keys.add(item.key);
    objects.set(id, { kind, name, keys });
  }
  return [...objects.values()];
}

/** A place in a pod that may refer to a Secret or ConfigMap. */
interface Use {
  readonly kind: NeededObject['kind'];
  readonly reference: Reference | undefined;
  /** The key that a variable reads. */
  readonly key?: string | undefined;
}

/** Lists where a workload's variables and volumes may refer to a Secret or ConfigMap. */
function usesOf({ object }: ManifestWorkload): Use[] {
  const spec = object.spec.template?.spec;
  const either = (secret: Reference | undefined, configMap: Reference | undefined): Use[] => [
    { kind: 'Secret', reference: secret },
    { kind: 'ConfigMap', reference: configMap },
  ];

  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  const variables = containers.flatMap(({ env, envFrom }) => [
    ...env.flatMap(({ valueFrom }): Use[] => {
      const { secretKeyRef, configMapKeyRef } = valueFrom ?? {};
      return [
        { kind: 'Secret', reference: secretKeyRef, key: secretKeyRef?.key },
        { kind: 'ConfigMap', reference: configMapKeyRef, key: configMapKeyRef?.key },
      ];
    }),
    ...envFrom.flatMap(({ secretRef, configMapRef }) => either(secretRef, configMapRef)),
  ]);
  const volumes = (spec?.volumes ?? []).flatMap(({ secret, configMap, projected }) => [
    ...either(secret && { ...secret, name: secret.secretName }, configMap),
    ...(projected?.sources ?? []).flatMap((source) => either(source.secret, source.configMap)),
  ]);
  return [...variables, ...volumes];
}

export const referenceCheck: Check = {
  id: 'XV-202',
  category: 'backend',
  title: 'The Secrets and ConfigMaps that the pods need exist',
  why: 'A container whose Secret, ConfigMap or key is missing does not start. If an object of the release may create it, such as an ExternalSecret or a Certificate in extraObjects, the check only warns. It also only warns if a pod mounts a Secrets Store volume whose SecretProviderClass names the Secret, or cannot be read.',
  fix: 'Create the missing object or key in the release’s namespace, or name one that exists.',
  reads:
    'names and keys of the Secrets and ConfigMaps that the rendered pods refer to; if a Secret is missing, the SecretProviderClasses that they mount',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const found = await cluster.ask('the Secrets and ConfigMaps', (api) =>
      referenceProblems(input, api),
    );
    return orPass(found, 'The Secrets and ConfigMaps that the pods need exist.');
  },
};
