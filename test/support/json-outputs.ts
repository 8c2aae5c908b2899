import { expect } from 'vitest';
import { type JsonKeys, keysOf } from './json-keys.ts';
import type { Workplace } from './on-cluster.ts';

/**
 * Takes a release through its life with `-o json`, and checks each exit code.
 * @returns the keys of each kind of document and event
 */
export async function readJsonOutputs(
  { run, kubectl }: Workplace,
  factsFile: string,
): Promise<Record<string, JsonKeys>> {
  const documents: Record<string, unknown[]> = {};
  const add = (kind: string, document: unknown) => {
    documents[kind] = [...(documents[kind] ?? []), document];
  };
  /** Each line by its type, or the only one as a document of the command. */
  const read = async (exitCode: number, command: string, ...args: string[]) => {
    const { code, stdout, stderr } = await run([command, ...args, '-o', 'json']);
    expect(code, `${command} ${args.join(' ')}\n${stderr}`).toBe(exitCode);
    // Apart from the others, because the first releases were recorded without these commands.
    const event = ['rollback', 'restart'].includes(command) ? `${command} event` : 'event';
    const lines = stdout.trim().split('\n');
    for (const line of lines.map((text) => JSON.parse(text)))
      add(line.type === undefined ? command : `${event} ${line.type}`, withoutPendingPods(line));
    return JSON.parse(lines.at(-1) ?? '');
  };

  const raft = ['--backend', 'raft', '--replicas', '3'];
  const gold = ['--mesh', 'istio', '--storage-class', 'gold'];
  const wrong = [...gold, '--set', 'storage.accessMode=ReadOnlyMany'];
  const checked = await read(3, 'check', ...raft, ...wrong, '--skip-check', 'XV-302=known');
  expect(checked.findings).toContainEqual(
    expect.objectContaining({ check: 'XV-301', status: 'fail', category: 'storage' }),
  );
  await read(3, 'check', ...raft, ...wrong, '--facts', factsFile);
  await read(2, 'install', '--no-such-flag');
  await read(2, 'install', '-f', 'no-such-file.yaml');

  // The chart sets this annotation only with its own start script, which the upgrade replaces.
  // A removed field has no `after`, and the releases were recorded without such a change.
  const optOut = { 'kustomize.toolkit.fluxcd.io/substitute': 'disabled' };
  const first = [...raft, '--set-json', `commonAnnotations=${JSON.stringify(optOut)}`];
  expect(await read(0, 'install', ...first, '--yes')).toMatchObject({ outcome: 'done' });
  expect(await read(0, 'status')).toMatchObject({ health: 'healthy' });
  // With a command of its own the upgrade gets no trial, so the rollout fails.
  const broken = ['--image', 'registry.example/unpullable/xerv:1', '--set', 'command[0]=xerv'];
  // An even number of members is reported, with a fix.
  const next = ['--reuse-values', ...broken, '--replicas', '4', '--detailed-exitcode'];
  expect(await read(5, 'plan', ...next)).toMatchObject({ action: 'upgrade' });
  const failed = await read(4, 'upgrade', ...broken, '--yes', '--timeout', '20s');
  expect(failed).toMatchObject({ outcome: 'failed' });
  const argo = 'argocd.argoproj.io/instance';
  await kubectl('label', 'statefulset', 'xerv', `${argo}=flows`);
  expect(await read(1, 'status')).toMatchObject({ health: 'failing' });
  await kubectl('label', 'statefulset', 'xerv', `${argo}-`);
  expect(await read(0, 'rollback', '--yes')).toMatchObject({ outcome: 'done' });
  expect(await read(0, 'restart', '--yes')).toMatchObject({ outcome: 'done' });
  expect((await read(0, 'history')).revisions).toHaveLength(3);
  expect((await read(0, 'list')).releases).toHaveLength(1);
  expect(await read(0, 'uninstall', '--yes')).toMatchObject({ outcome: 'done' });
  // `status` has more keys if XERV runs elsewhere, which must not depend on other tests.
  expect(await run(['install', '--release', 'neighbour', '--yes'])).toMatchObject({ code: 0 });
  expect(await read(3, 'status')).toMatchObject({ health: 'absent' });

  for (const [command, operand] of [
    ['presets', 'redis'],
    ['explain', 'XV-301'],
  ] as const) {
    const all = await read(0, command);
    const one = await read(0, command, operand);
    documents[command] = all;
    documents[`${command} ${operand}`] = [one];
  }
  return Object.fromEntries(Object.entries(documents).map(([kind, all]) => [kind, keysOf(all)]));
}

/** A pending pod may have no `node` yet, and timing alone decides whether a run sees one. */
function withoutPendingPods(line: { pods?: { state: string }[] }): unknown {
  return line.pods ? { ...line, pods: line.pods.filter(({ state }) => state !== 'pending') } : line;
}
