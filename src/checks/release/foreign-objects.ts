import { locateObjects } from '../../cluster/api/address.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { objectsNotIn } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { anyObject, type Metadata } from '../../cluster/objects/objects.ts';
import { mayTakeOver, type Unrecorded } from '../../cluster/objects/owner.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { runningXerv } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { unanswered } from '../results.ts';
import type { CheckResult } from '../types.ts';

/** An object that helm would create, but that exists. */
export interface ExistingObject {
  readonly object: ManifestObject;
  readonly existing: Metadata;
}

interface ForeignObjects {
  /** The objects that belong to someone else. */
  readonly refused: readonly ExistingObject[];
  /** The objects that an install takes over. */
  readonly taken: readonly ExistingObject[];
  readonly unrecorded: Unrecorded | undefined;
  readonly unseen: readonly CheckResult[];
}

const sameNames = 'existing objects of the same names';

/**
 * Finds objects that do not belong to this release. helm notices them only after it has recorded a new
 * revision ("invalid ownership metadata"). It goes by its annotations, and those outlast its record.
 */
export async function findForeignObjects(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<ForeignObjects> {
  const { target, record } = input;
  const live = record?.status === 'uninstalled' ? undefined : record;
  const created = objectsNotIn(input.objects, live?.manifest.objects ?? [], target.namespace);
  const { found, unseen } = await cluster.ask(sameNames, (api) =>
    findExisting(api, target, created),
  );
  const unrecorded = live ? undefined : (await cluster.ifKnown(runningXerv))?.unrecorded;
  const taker = { ...target, isUnrecorded: unrecorded !== undefined };
  const foreign = found.filter(({ existing }) => unrecorded || !isOwn(existing, target));
  const taken = foreign.filter(({ existing }) => mayTakeOver(existing, taker));
  return { refused: foreign.filter((one) => !taken.includes(one)), taken, unrecorded, unseen };
}

async function findExisting(
  api: ReadApi,
  target: CommandTarget,
  objects: readonly ManifestObject[],
): Promise<{ readonly found: ExistingObject[]; readonly unseen: CheckResult[] }> {
  const { located, failed } = await locateObjects(api, target.namespace, objects);
  const answers = await Promise.all(
    located.map(async ({ object, path }) => ({
      object,
      answer: await optional(api.get(path, anyObject)),
    })),
  );
  return {
    found: answers.flatMap(({ object, answer }) =>
      answer.ok && answer.value ? [{ object, existing: answer.value.metadata }] : [],
    ),
    unseen: unanswered(sameNames, [...failed, ...answers.map(({ answer }) => answer)]),
  };
}

/** helm's rule (pkg/action/validate.go). */
function isOwn({ labels, annotations }: Metadata, { release, namespace }: CommandTarget): boolean {
  return (
    labels['app.kubernetes.io/managed-by'] === 'Helm' &&
    annotations[helmAnnotations.release] === release &&
    annotations[helmAnnotations.namespace] === namespace
  );
}
