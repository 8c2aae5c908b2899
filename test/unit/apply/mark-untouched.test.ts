import { expect, test } from 'vitest';
import { applyRelease } from '../../../src/apply/apply.ts';
import { markUntouched } from '../../../src/apply/mark-untouched.ts';
import {
  type Progress,
  type Step,
  type SteppedChange,
  stepFailed,
} from '../../../src/apply/steps/step.ts';
import { createApi } from '../../../src/cluster/api/api.ts';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import { createWrites, noteApiWrites } from '../../../src/cluster/writes.ts';
import { concludeFailed, holdOutcome } from '../../../src/release/outcome.ts';
import type { ReleaseWriter } from '../../../src/release/types.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';
import { run } from '../../support/release.ts';
import { fakeTransport } from '../cluster/fake-transport.ts';
import { recordName, storeRelease } from './stored-release.ts';

/** A step that deletes the pod of this name. The cluster refuses that for `guarded`. */
const deleting = (pod: string, more: Partial<Step> = {}): Step => ({
  kind: 'restart-pods',
  name: `delete ${pod}`,
  why: '',
  writes: true,
  stops: [pod],
  run: async ({ deps }) => void (await deps.api.delete(`/api/v1/namespaces/xerv/pods/${pod}`)),
  ...more,
});
const failing: Step = { ...deleting(''), run: async () => stepFailed({ message: 'No.' }) };

/** Runs a restart of a marked release, which fails after these steps. */
async function restart(stepsFor: (markAgain: Step) => readonly Step[]) {
  const live = { revision: 2, status: 'deployed' };
  let isUntouched = true;
  const transport = fakeTransport(({ path }) =>
    path.endsWith('guarded') ? { status: 403, json: { kind: 'Status' } } : { json: {} },
  );
  const writes = createWrites();
  const deps = {
    api: noteApiWrites(createApi(transport, 1_000), writes),
    writes,
    releases: {
      history: async () => ({ ok: true, value: { newest: live, isUntouched } }),
      unmark: async () => {
        writes.note('helm’s record');
        isUntouched = false;
      },
    },
    access: {},
  } as unknown as ReleaseWriter;
  const markAgain = deleting('', {
    run: async () => {
      isUntouched = true;
      return undefined;
    },
  });
  const change = {
    action: 'restart',
    target: { release: 'xerv', namespace: 'xerv', context: 'lab' },
    live,
    manifest: new Manifest(''),
    steps: [...stepsFor(markAgain), failing],
    secrets: [],
    notes: {},
  } as unknown as SteppedChange;
  const { result } = await run(applyRelease(deps, change, new AbortController().signal));
  return { code: result.exitCode, isUntouched };
}

test('a change clears the mark, even if it does not finish', async () => {
  expect(await restart(() => [deleting('xerv-0')])).toEqual({ code: 4, isUntouched: false });
});

test('a change that the cluster refuses writes nothing, so the mark stays', async () => {
  expect(await restart(() => [deleting('guarded')])).toEqual({ code: 3, isUntouched: true });
});

test('a trial is not a change yet', async () => {
  const trial = deleting('xerv-trial', { kind: 'trial' });
  expect(await restart(() => [trial])).toMatchObject({ isUntouched: true });
});

test('a mark that another command sets during the change stays', async () => {
  const ended = await restart((markAgain) => [deleting('xerv-0'), markAgain, deleting('xerv-1')]);
  expect(ended).toMatchObject({ isUntouched: true });
});

const failure = async (hasWritten: boolean) =>
  (await run(holdOutcome(concludeFailed(hasWritten, { message: 'No.', state: '' })))).result;

test('a failed upgrade marks the newest revision, even if a colleague made it', async () => {
  const { api, attempt, readHistory } = await storeRelease();
  upgradeAsColleague(api);
  await markUntouched(attempt, await failure(true));
  expect(api.writes).toEqual([`PATCH secrets/${recordName(3)}`]);
  expect(await readHistory()).toMatchObject({ isUntouched: true });
});

test.each<{ has: string; done?: Partial<Progress> }>([
  { has: 'written nothing' },
  { has: 'started helm', done: { startedHelm: true } },
  { has: 'made a revision', done: { createdRevision: { revision: 2 } } },
  { has: 'reached the pods', done: { reachedPods: true } },
  { has: 'replaced the API key', done: { replacedApiKey: true } },
])('a failed upgrade that has $has sets no mark', async ({ done }) => {
  const { api, attempt, progress } = await storeRelease();
  Object.assign(progress, done);
  await markUntouched(attempt, await failure(done !== undefined));
  expect(api.writes).toEqual([]);
});
