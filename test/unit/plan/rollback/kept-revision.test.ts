import { existsSync, readdirSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { CommandContext } from '../../../../src/command-context.ts';
import * as checkDraft from '../../../../src/plan/check-draft.ts';
import type { Draft } from '../../../../src/plan/draft.ts';
import { keepInRevision } from '../../../../src/plan/rollback/kept-revision.ts';
import { expectMode } from '../../../support/file-mode.ts';
import { storeRelease } from '../../apply/stored-release.ts';

test('the chart of a revision goes into a private folder, which is removed even after a failure', async () => {
  const { deps, readHistory } = await storeRelease();
  const render = vi.spyOn(checkDraft, 'renderDraft').mockRejectedValue(new Error('helm failed.'));
  onTestFinished(() => render.mockRestore());
  const context = { cleanup: deps.cleanup } as CommandContext;
  const session: Partial<Draft['session']> = { releases: deps.releases };
  const { newest } = await readHistory();
  await expect(
    keepInRevision(context, { session } as Draft, newest, { replicaCount: 2 }),
  ).rejects.toThrow('helm');
  const folder = render.mock.lastCall?.[0].chart.reference ?? '';
  expect(readdirSync(folder).sort()).toEqual(['Chart.yaml', 'values.yaml']);
  expectMode(folder, 0o700);
  deps.cleanup.run();
  expect(existsSync(folder)).toBe(false);
});
