import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { getNode, type Tree } from '../../src/values/tree.ts';
import { readYaml } from '../../src/values/yaml.ts';
import {
  describeCluster,
  eventually,
  kubectl,
  kubectlJson,
  makeNamespace,
  type SharedCluster,
} from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { runInTerminal, type TerminalOptions, type TerminalRun } from '../support/terminal.ts';

/** A title, a cleared screen, a forged colour, a carriage return and a reversed line. */
const evil = '\u001b]0;owned\u0007\u001b[2J\u001b[32mfine\u001b[39m\r\u202eend';
const harmless = String.raw`\u001b]0;owned\u0007\u001b[2J`;
const escaping =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  /\u001b\]0;owned|\u001b\[32mfine|[\u0007\u007f-\u009f\u202a-\u202e\u2066-\u2069]/;

describeCluster('escape sequences', (cluster) => {
  async function open() {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace);
    const inTerminal = (args: readonly string[], options: TerminalOptions = {}) =>
      runInTerminal(args, {
        cwd: place.directory,
        columns: 300,
        rows: 50,
        ...options,
        env: { ...place.env, XDG_STATE_HOME: join(place.directory, 'state'), ...options.env },
      });
    return { ...place, inTerminal };
  }

  it('in an event are escaped by status, a failed install and JSON', async () => {
    const { namespace, run, inTerminal } = await open();
    const install = inTerminal(['install', '--yes', '--set', 'image.tag=crash-loop']);
    await writeEvent(cluster, namespace);
    expect((await install.exit).code).toBe(4);
    expectHarmless(install);

    const status = inTerminal(['status']);
    expect((await status.exit).code).toBe(1);
    expectHarmless(status);

    const piped = await run(['status']);
    expect(piped.stdout).toContain(harmless);
    // Without a terminal there are no colours of ours.
    expect(piped.stdout).not.toContain('\u001b');
    expect(piped.stdout).not.toMatch(escaping);

    const json = (await run(['status', '-o', 'json'])).stdout;
    expect(json).not.toMatch(escaping);
    expect(JSON.stringify(JSON.parse(json))).toContain('\u009b1m');
  });

  it('in values are escaped in a plan and a manifest, without changing their meaning', async () => {
    const { directory, run, inTerminal } = await open();
    const values = join(directory, 'evil.yaml');
    await writeFile(values, JSON.stringify({ podAnnotations: { note: evil } }));
    const args = ['-f', values, '--backend', 'memory'];
    expect((await run(['install', '--backend', 'memory', '--yes'])).code).toBe(0);

    const plan = inTerminal(['plan', ...args]);
    expect((await plan.exit).code).toBe(0);
    expectHarmless(plan);

    const rendered = inTerminal(['render', ...args]);
    expect((await rendered.exit).code).toBe(0);
    // YAML has its own escapes for them.
    expect(rendered.screen()).toContain('owned');
    expect(rendered.raw()).not.toMatch(escaping);
    const objects = readYaml((await run(['render', ...args])).stdout) as readonly Tree[];
    const notes = objects.map((object) =>
      getNode(object, ['spec', 'template', 'metadata', 'annotations', 'note']),
    );
    expect(notes).toContain(evil);
  });

  it('in a kubeconfig are escaped in questions and in the wizard', async () => {
    const { directory, env, inTerminal } = await open();
    const kubeconfig = join(directory, 'kubeconfig');
    await copyFile(env.KUBECONFIG ?? '', kubeconfig);
    const rename = ['config', 'rename-context', cluster.context, evil, '--kubeconfig', kubeconfig];
    expect(await runCommand(cluster.tools.kubectl, rename)).toMatchObject({ code: 0 });
    const options = { env: { KUBECONFIG: kubeconfig } };

    for (const [args, asked] of [
      [['install', '--backend', 'memory'], /\(y\/N\)/],
      [[], /How do you want to run XERV/],
      [['--plain'], /How do you want to run XERV/],
    ] as const) {
      const run = inTerminal(args, options);
      await run.until(asked);
      expectHarmless(run);
      run.write('\u0003');
      expect((await run.exit).code).toBe(130);
      expect(run.raw()).not.toMatch(escaping);
    }
  });
});

function expectHarmless(run: TerminalRun): void {
  expect(run.screen()).toContain(harmless);
  expect(run.raw()).not.toMatch(escaping);
}

/** An event for the release's first pod, which anyone who may create events could write. */
async function writeEvent(cluster: SharedCluster, namespace: string): Promise<void> {
  const pod = await eventually(async () => {
    const { items } = await kubectlJson<{ items: { metadata: { name: string; uid: string } }[] }>(
      cluster,
      ['get', 'pods', '-n', namespace],
    );
    return items[0]?.metadata;
  }, 60_000);
  const { name, uid } = pod;
  const now = new Date().toISOString();
  const event = {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'evil', namespace },
    involvedObject: { apiVersion: 'v1', kind: 'Pod', namespace, name, uid },
    reason: 'Unhealthy',
    // YAML cannot hold these two, but JSON can.
    message: `${evil}\u0085\u009b1m`,
    type: 'Warning',
    firstTimestamp: now,
    lastTimestamp: now,
  };
  // At once: `apply` first reads what the server knows of every kind.
  const path = `/api/v1/namespaces/${namespace}/events`;
  const written = await kubectl(cluster, ['create', '--raw', path, '-f', '-'], {
    input: JSON.stringify(event),
  });
  expect(written).toMatchObject({ code: 0 });
}
