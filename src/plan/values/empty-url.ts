import { serverNames, servers } from '../../base/backends.ts';
import { environmentVariable } from '../../base/environment-variable.ts';
import { advise, typedCommand } from '../../cli/own-command.ts';
import type { CommandContext } from '../../command-context.ts';
import { withVariables } from '../../shell/command.ts';
import { bundledServerIn } from '../../values/bundled-server.ts';
import { backendOfSecret, connectionPaths } from '../../values/secrets.ts';
import { getNode } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import type { Warning } from '../summary/remark.ts';

/**
 * A CI job gets an empty variable for a secret that it lacks, and would then rotate no password. One job may serve
 * several environments, so this counts only if the release needs that URL, and neither a flag nor the user's own Secret gives it.
 */
export function findEmptyUrl(
  { env, flags }: CommandContext,
  { effective, session, live }: Pick<Draft, 'effective' | 'session' | 'live'>,
): Warning[] {
  const server = serverNames.find((name) => name === getNode(effective, ['dispatch', 'backend']));
  if (!server || bundledServerIn(effective)) return [];
  const variable = environmentVariable({ name: `${server}-url` });
  if (env[variable] !== '' || flags.text(`${server}-url`) || flags.text(`${server}-secret`))
    return [];
  const [wanted, running] = [effective, live?.values].map((values) =>
    String(getNode(values, connectionPaths(server).existingSecret) ?? ''),
  );
  if (wanted && !backendOfSecret(wanted) && !backendOfSecret(running ?? '')) return [];

  const command = withVariables({ [variable]: '...' }, typedCommand(session.target));
  const text = [
    `${variable} is empty, so it sets no ${servers[server].product} URL.`,
    advise('Unset it to use the URL that the values name, or give it the new one', command),
  ].join('\n');
  return [{ text, kind: 'values', level: 'mistake' }];
}
