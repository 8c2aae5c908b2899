import { opensWizard } from '../../cli/opens-wizard.ts';
import type { CommandContext } from '../../command-context.ts';
import type { ReleaseClaim } from '../../release/volumes/claims.ts';
import { originOf } from '../../values/layers.ts';
import { getNode } from '../../values/tree.ts';
import { isApiKeyByDefault } from '../values/default-api-key.ts';
import { hasKeptFile } from '../values-file/kept-values.ts';
import type { Planned } from './planned.ts';

/** Warns of guesses on kept data, unless the uninstall's note or its saved values say what ran there. */
export async function warnOfKeptData(context: CommandContext, planned: Planned): Promise<string[]> {
  const { draft, request, compared } = planned;
  const { keptData } = draft.state;
  const kept = (keptData?.ok ? keptData.value : []).filter(({ volume }) => volume.kind !== 'none');
  const mounted = kept.filter(({ name }) =>
    compared.preview.data.some(({ claim, fate }) => claim === name && fate === 'used'),
  );
  if (mounted.length === 0) return [];

  const warnings = [
    ...(mounted.some((claim) => claim.notedVersion) ? [] : warnOfVersion(context, planned)),
    ...(mounted.some(isOfMember) ? warnOfMembers(planned, kept.filter(isOfMember).length) : []),
  ];
  const isKnown =
    warnings.length === 0 || (await hasKeptFile(context, draft.session.target, request.input));
  return [...(isKnown ? [] : warnings), ...warnOfApiKey(context, planned)];
}

/** The volumes do not say whether their release required the key, but they show that it may have callers. */
function warnOfApiKey({ invocation, terminal }: CommandContext, { draft }: Planned): string[] {
  if (!isApiKeyByDefault(draft.layers)) return [];
  const advice = opensWizard(invocation, terminal)
    ? 'edit “Any value” and set auth.enabled to false'
    : 'pass --no-require-api-key';
  return [
    `This reinstall adds an API key, so callers without it are refused. If XERV ran without one and should stay so, ${advice}.`,
  ];
}

const isOfMember = ({ owner }: ReleaseClaim): boolean => owner === 'stateful-set';

function warnOfVersion({ invocation, terminal }: CommandContext, { draft }: Planned): string[] {
  if (['tag', 'digest'].some((key) => getNode(draft.values, ['image', key]))) return [];
  const advice = opensWizard(invocation, terminal)
    ? 'If you know that version, edit “Any value” and set image.tag to it.'
    : 'Give that version with --xerv-version, or use the values file that the uninstall saved, if it saved one.';
  return [
    `The version that last ran on the kept data is unknown, and XERV ${draft.appVersion} may not read the data of a newer one. ${advice}`,
  ];
}

/** A removed member leaves its volume behind, so the volumes give only the largest number that ever ran. */
function warnOfMembers({ request }: Planned, volumes: number): string[] {
  const origin = originOf(request.layers ?? [], ['replicaCount']);
  if (volumes < 2 || (origin && origin.kind !== 'preset')) return [];
  return [
    `The number of Raft members that last ran is unknown. ${volumes} volumes are kept, but some may belong to members that were removed, and hold outdated data. Run as many replicas as before the uninstall.`,
  ];
}
