import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { toTerminal, widthOf } from '../base/printable.ts';
import { shortenCommits } from '../base/short-names.ts';
import { ownCommand } from '../cli/own-command.ts';
import type { ListedRelease } from '../cluster/helm/list-releases.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { toJson } from '../plain/json.ts';
import { formatTable } from '../plain/table.ts';
import { findReleases } from '../plan/target/find-releases.ts';
import type { Target } from '../release/target.ts';
import { describeVolumes, type KeptData } from '../release/volumes/kept-data.ts';
import { imageVersion } from '../values/image-name.ts';
import { withSession } from './with-session.ts';

/** `list`: the XERV releases that the user may see, and the data that uninstalled ones have left. */
export async function list(context: CommandContext): Promise<ExitCode> {
  const { flags, print, showOnStderr } = context;
  return withSession(context, context.invocation.problems, async (session) => {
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

    if (releases.length > 0) print(formatReleases(releases, context));
    else {
      const scope = `${only ? ` named ${only}` : ''}${namespace ? ` in namespace ${namespace}` : ''}`;
      showOnStderr(`Found no XERV release${scope} on ${target.context}.\n`);
    }
    // Not in the table: scripts take each of its rows for a release.
    for (const kept of keptData) showOnStderr(describeKept(kept, target));
    for (const notice of notices) showOnStderr(`${notice}\n`);
    return exitCodes.done;
  });
}

function describeKept(kept: KeptData, target: Target): string {
  const { namespace, name: release } = kept;
  const command = ownCommand({ ...target, namespace, release }, 'uninstall', '--delete-data');
  return `Kept data: ${release} in namespace ${namespace} left ${describeVolumes(kept)}. To delete it: ${command}\n`;
}

/** On a terminal, commits are short. If the table is still too wide, it shows only the version of each image. */
function formatReleases(
  releases: readonly ListedRelease[],
  { palette, stdout: { columns } }: CommandContext,
): string {
  const tableWith = (
    revisionTitle: string,
    imageTitle: string,
    show: (image: string) => string,
  ) => {
    const heading = ['NAMESPACE', 'NAME', 'BACKEND', 'READY', revisionTitle, 'STATE', imageTitle];
    const rows = releases.map(
      ({ namespace, name, backend, ready, wanted, revision, state, image }) =>
        [namespace, name, backend, `${ready}/${wanted}`, revision, state, image && show(image)].map(
          (cell) => String(cell ?? '-'),
        ),
    );
    return formatTable(heading, rows, palette);
  };
  if (!columns) return tableWith('REVISION', 'IMAGE', (image) => image);

  const images = releases.map(({ image }) => image ?? '');
  const table = tableWith('REVISION', 'IMAGE', (image) => shortenCommits(image, images));
  const fits = toTerminal(table)
    .split('\n')
    .every((row) => widthOf(row) <= columns);
  return fits
    ? table
    : tableWith('REV', 'VERSION', (image) => shortenCommits(imageVersion(image), images));
}
