import { expect, test } from 'vitest';
import { applyRelease } from '../../src/apply/apply.ts';
import { uninstallRelease } from '../../src/apply/uninstall/uninstall-release.ts';
import { planUninstall } from '../../src/plan/uninstall/plan-uninstall.ts';
import type { ReleaseEvent } from '../../src/release/events.ts';
import type { Outcome } from '../../src/release/outcome.ts';
import { SecretMaterial } from '../../src/values/secret-material.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { makePlan, names, openDependencies, outcomeOf, run, targetOf } from '../support/release.ts';

type Command = AsyncGenerator<ReleaseEvent, Outcome>;

/** Runs a command until it is about to start helm. It waits there until it is run again. */
async function holdBeforeHelm(command: Command): Promise<Command> {
  for (;;) {
    const next = await command.next();
    if (next.done) throw new Error('The command ended before helm.');
    if (next.value.type === 'step' && next.value.step.startsWith('helm ')) return command;
  }
}

describeCluster('commands that overlap', (cluster) => {
  const never = new AbortController().signal;

  async function openRelease() {
    const target = targetOf(cluster, await makeNamespace(cluster));
    const { namespace } = target;
    /** Plans a change whose pods read a Secret. It creates the Secret unless `exists` is set. */
    const change = async (name: string, { exists = false, signal = never } = {}) => {
      const deps = await openDependencies(cluster);
      const material = new SecretMaterial('redis://:password@redis:6379');
      const pending = { backend: 'redis', name, key: 'url', material } as const;
      const change = await makePlan(deps, target, {
        secrets: [{ name, pending, exists }],
        values: {
          replicaCount: 1,
          dispatch: { backend: 'redis', redis: { existingSecret: name } },
        },
      });
      return applyRelease(deps, change, signal);
    };
    const secrets = async () =>
      (await names(cluster, 'secrets', namespace)).filter((name) => !name.startsWith('sh.helm'));
    /** Deletes revisions, as helm's history limit does. */
    const prune = (...revisions: number[]) =>
      kubectl(cluster, [
        ...['delete', 'secret', '-n', namespace],
        ...revisions.map((revision) => `sh.helm.release.v1.xerv.v${revision}`),
      ]);
    return { target, change, secrets, prune };
  }

  const finish = async (command: Command) => outcomeOf((await run(command)).events);

  test('keep each other’s new and reused Secrets, and delete unused ones in the end', {
    tags: 'extended',
  }, async () => {
    const { change, secrets, prune } = await openRelease();
    await finish(await change('url-a'));
    await finish(await change('url-b'));
    const reusing = await holdBeforeHelm(await change('url-a', { exists: true }));
    const creating = await holdBeforeHelm(await change('url-c'));
    // This command never continues, as if it were killed.
    await holdBeforeHelm(await change('url-d'));
    await prune(1);

    expect(await finish(await change('url-e'))).toMatchObject({ outcome: 'done' });
    expect(await secrets()).toEqual(['url-a', 'url-b', 'url-c', 'url-d', 'url-e']);
    expect(await finish(reusing)).toMatchObject({ outcome: 'done' });
    expect(await finish(creating)).toMatchObject({ outcome: 'done' });

    await prune(2, 3, 4);
    await finish(await change('url-f'));
    expect(await secrets()).toEqual(['url-c', 'url-f']);
  });

  test('keep each other’s Secrets when one fails, is cancelled or uninstalls', async () => {
    const { target, change, secrets } = await openRelease();
    const cancel = new AbortController();
    const late = await change('shared');
    const first = await holdBeforeHelm(await change('shared', { signal: cancel.signal }));
    const second = await holdBeforeHelm(await change('shared', { exists: true }));

    expect((await finish(late)).problems[0]?.message).toMatch(/^Another command created Secret/);
    cancel.abort();
    expect((await finish(first)).state).toContain('Another command needs the new Secret shared');
    expect(await finish(second)).toMatchObject({ outcome: 'done' });

    const deps = await openDependencies(cluster);
    const plan = await planUninstall(deps, target);
    await holdBeforeHelm(await change('unreviewed'));
    await finish(uninstallRelease(deps, plan, { deleteData: false }, never));
    expect(await secrets()).toEqual(['unreviewed']);

    // The user agrees to delete what the review lists, such as the Secret of a killed command.
    const outdated = await change('unreviewed', { exists: true });
    const leftovers = await planUninstall(deps, target);
    await finish(uninstallRelease(deps, leftovers, { deleteData: false }, never));
    expect(await secrets()).toEqual([]);
    expect(await finish(outdated)).toMatchObject({
      message: 'The install stopped before helm was started.',
      problems: [{ message: 'Secret unreviewed was deleted after you reviewed this.' }],
    });
  });
});
