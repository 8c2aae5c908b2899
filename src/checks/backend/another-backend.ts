import { serverNames, servers } from '../../base/backends.ts';
import { type ByQuestion, type QuestionId, questionFlag } from '../../base/question-id.ts';
import { suggestedCommand, typedCommand } from '../../cli/own-command.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { addressPaths, isBundled } from '../../values/bundled-server.ts';
import { originOf, presetNamesOf } from '../../values/layers.ts';
import type { Path } from '../../values/tree.ts';
import type { Remedy } from '../types.ts';

export type BackendInput = Pick<CheckInput, 'target' | 'values' | 'given' | 'layers' | 'live'>;

/**
 * Offers the typed command with a backend for several replicas. These fixes have no `changes`, because
 * `check --fix` must not choose a backend for the user.
 * @param request the value that asks for several replicas
 */
export function offerAnotherBackend(
  { target, given, layers = [], live }: BackendInput,
  request: Path,
): Remedy[] {
  const kindOf = (path: Path) => originOf(layers, path)?.kind;
  // The address in a preset is only an example.
  const named = serverNames.find(
    (name) =>
      isBundled(given, name) || addressPaths(given, name).some((path) => kindOf(path) !== 'preset'),
  );
  const server = named ?? 'redis';
  const { product } = servers[server];

  const { command, flags } = target.typed?.() ?? {};
  const typed = (name: string) => flags?.get(name) ?? [];
  const chosenBy = kindOf(['dispatch', 'backend']) ?? 'nobody';
  const presets = presetNamesOf(layers);
  const set = [...typed('set'), `dispatch.backend=${server}`];
  const byFlag =
    chosenBy === 'set' ? { set } : ({ backend: [server] } satisfies ByQuestion<unknown>);
  // On a release, the backend's preset would also replace settings such as the resources.
  const isAddition = !live && kindOf(request) === 'preset' && chosenBy === 'nobody';
  const changes = {
    // The backend's preset goes first, so that the user's presets override it.
    ...(isAddition ? { preset: [server, ...presets] } : byFlag),
    ...(!named && { [`${server}-bundled` satisfies QuestionId]: [true] }),
    ...(kindOf(request) === 'live' && command !== 'upgrade' && { 'reuse-values': [true] }),
  };

  const loss = live ? ' Queued work does not move to it.' : '';
  const own = {
    text: `For production, name your own ${product} in place of the bundled one.`,
    flags: `${questionFlag(`${server}-url`)} URL, or ${questionFlag(`${server}-secret`)} NAME`,
  };
  const text = `Use a backend for several replicas, such as ${product}.${loss}`;
  // On a release, another backend is a danger that the typed consent did not mean.
  const withBackend = live ? suggestedCommand(target, changes) : typedCommand(target, changes);
  const offer = { text, command: withBackend, suggestsBackend: server };
  return named ? [offer] : [offer, own];
}
