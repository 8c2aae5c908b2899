import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { ownCommand } from '../cli/own-command.ts';
import type { ListedRelease } from '../cluster/helm/list-releases.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { toJson } from '../plain/json.ts';
import { formatTable } from '../plain/table.ts';
import { openSession } from '../plan/session.ts';
import { findReleases } from '../plan/target/find-releases.ts';
import type { Target } from '../release/target.ts';
import { describeVolumes, type KeptData } from '../release/volumes/kept-data.ts';

/** `list`: the XERV releases that the user may see, and the data that uninstalled ones have left. */
export async function list(context: CommandContext): Promise<ExitCode> {
  const { flags, print, showOnStderr } = context;
  const session = await openSession(context, context.invocation.problems);
  try {
    const { target } = session;
    const namespace = flags.isOn('all-namespaces') ? undefined : flags.text('namespace');
    const { notices, ...found } = await findReleases(session, namespace, context.signal);
    const only = flags.text('release');
    const isMeant = ({ name }: { readonly name: string }) => only === undefined || name === only;
    const releases = found.releases
      .filter(isMeant)
      .map(({ chartVersion: _, managedBy: __, ...row }): ListedRelease => row);
    const keptData = found.keptData.filter(isMeant);

    if (wantsJson(context)) {
      print(toJson({ context: target.context, releases, keptData, notices }));
      return exitCodes.done;
    }

    if (releases.length > 0) print(formatTable(heading, releases.map(toCells), context.palette));
    else {
      const scope = `${only ? ` named ${only}` : ''}${namespace ? ` in namespace ${namespace}` : ''}`;
      showOnStderr(`Found no XERV release${scope} on ${target.context}.\n`);
    }
    // Not in the table: scripts take each of its rows for a release.
    for (const kept of keptData) showOnStderr(describeKept(kept, target));
    for (const notice of notices) showOnStderr(`${notice}\n`);
    return exitCodes.done;
  } finally {
    await session.close();
  }
}

function describeKept(kept: KeptData, target: Target): string {
  const { namespace, name: release } = kept;
  const command = ownCommand({ ...target, namespace, release }, 'uninstall', '--delete-data');
  return `Kept data: ${release} in namespace ${namespace} left ${describeVolumes(kept)}. To delete it: ${command}\n`;
}

const heading = ['NAMESPACE', 'NAME', 'BACKEND', 'READY', 'REVISION', 'STATE', 'IMAGE'];

function toCells(release: ListedRelease): readonly string[] {
  const { namespace, name, backend, ready, wanted, revision, state, image } = release;
  return [namespace, name, backend, `${ready}/${wanted}`, revision, state, image].map((cell) =>
    String(cell ?? '-'),
  );
}
