// A tool reverts what our commands change, and without helm's record they refuse. So advice names
// the change in the tool's source instead.

import { questionFlag } from '../../base/question-id.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import { passwordCommand } from '../../cluster/secret-command.ts';
import { pack, replaceCommands, startedAs, unpack } from '../../shell/command.ts';
import { apiKeySecretIn } from '../../values/api-key.ts';
import type { LocatedRelease } from './context-namespace.ts';

/** The values behind the flags of `upgrade` that advice uses. */
const valuesOfFlags: ReadonlyMap<string, string> = new Map(
  Object.entries({
    [questionFlag('image')]: 'image.repository and image.tag',
    [questionFlag('image-pull-secret')]: 'imagePullSecrets',
    [questionFlag('network-policy')]: 'networkPolicy.enabled=true',
    '--pipeline': 'pipeline.existingSecret',
    [questionFlag('replicas')]: 'replicaCount',
    [questionFlag('require-api-key')]: 'auth.enabled=true',
  }),
);

/** Returns a function that rewrites a text's advice to fit whoever manages the release. */
export function adviceFor({ target, state }: LocatedRelease): (text: string) => string {
  const { owner, unrecorded } = state;
  if (!owner && !unrecorded) return (text) => text;
  const [start] = unpack(startedAs(target.program)).calls;
  // Unlike our uninstall, a tool obeys this policy.
  const deletesClaims = workloadsOf(state.workloads.ok ? state.workloads.value : []).some(
    ({ object }) => object.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete',
  );
  return (text) =>
    replaceCommands(text, (calls) => {
      const [call] = calls;
      if (call?.underTool) return pack(call.underTool);
      const words = call?.args.slice(start?.args.length) ?? [];
      const inSource = call?.program === start?.program && describeInSource(words, owner);
      if (!inSource) return pack(calls);
      if (deletesClaims && words.includes('--keep-data'))
        return `set storage.retentionPolicy.whenDeleted=Retain, apply that, and only then ${inSource}`;
      const key = apiKeySecretIn(
        { auth: { enabled: words.includes(questionFlag('require-api-key')) } },
        target.release,
      );
      if (key) return `${inSource}. Create its Secret first: ${passwordCommand(target, key)}`;
      return owner?.mayHaveGone && !unrecorded
        ? `${inSource}. If ${owner.name} has gone: ${pack(calls)}`
        : inSource;
    });
}

/** @returns undefined for a command that still works */
function describeInSource(
  [command, ...args]: readonly string[],
  owner: Owner | undefined,
): string | undefined {
  const tool = owner?.gitTool ? 'its Git repository' : owner?.name;
  const place = `in ${tool ?? 'the source of its manifests'}`;
  if (command === 'rollback') return `revert the change ${place}`;
  if (command === 'uninstall') return `remove XERV ${place}`;
  if (command === 'install') return `change the values ${place}`;
  if (command !== 'upgrade') return undefined;
  const values = args.flatMap((word, index) =>
    word.startsWith('--set') ? (args[index + 1] ?? []) : (valuesOfFlags.get(word) ?? []),
  );
  if (values.length > 0) return `set ${values.join(', ')} ${place}`;
  return owner ? `let ${owner.gitTool ?? owner.name} apply it again` : 'apply its manifests again';
}
