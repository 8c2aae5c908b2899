import { expect, test, vi } from 'vitest';
import { concludeRollout } from '../../../src/apply/conclude-rollout.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';
import { run } from '../../support/release.ts';
import { storeRelease } from './stored-release.ts';

const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n';

test.each<{ when: string; ranHelm: boolean; act?: (api: MemoryApi) => void; noted: number[] }>([
  { when: 'the change succeeds', ranHelm: true, noted: [1] },
  { when: 'there was nothing to change', ranHelm: false, noted: [] },
  { when: 'a colleague has upgraded since', ranHelm: true, act: upgradeAsColleague, noted: [] },
  {
    when: 'an object is missing',
    ranHelm: true,
    act: (api) => api.remove('ConfigMap', 'settings'),
    noted: [],
  },
])('if $when, the pods’ inputs are noted on revisions $noted', async ({ ranHelm, act, noted }) => {
  const { api, deps, attempt, progress } = await storeRelease([manifest]);
  if (ranHelm) Object.assign(progress, { startedHelm: true, createdRevision: { revision: 1 } });
  const noteInputs = vi.spyOn(deps.releases, 'noteInputs');
  act?.(api);
  await run(concludeRollout(attempt));
  expect(noteInputs.mock.calls.map(([{ revision }]) => revision)).toEqual(noted);
});
