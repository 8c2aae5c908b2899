import { ownAnnotations } from '../../base/labels.ts';
import { paths } from '../../cluster/api/paths.ts';
import { anyObject } from '../../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { ownFields } from '../field-manager.ts';
import type { UninstallChoices } from './messages.ts';
import type { UninstallPlan } from './uninstall-plan.ts';

/** Notes on the kept PVCs which XERV has used them, because helm's record goes. A failure stops no uninstall. */
export async function* noteVersion(
  { api }: ReleaseWriter,
  { target, versionNote }: UninstallPlan,
  { deleteData }: UninstallChoices,
): AsyncGenerator<ReleaseEvent, void> {
  if (!versionNote || deleteData) return;
  const { version, claims } = versionNote;
  const body = { metadata: { annotations: { [ownAnnotations.xervVersion]: version } } };
  const answers = await Promise.all(
    claims.map((name) =>
      api.patch(ownFields(`${paths.claims(target.namespace)}/${name}`), body, anyObject),
    ),
  );
  if (answers.some(({ ok }) => !ok))
    yield notice(
      `Could not note XERV ${version} on the volumes. Install no older version on them.`,
      'warning',
    );
}
