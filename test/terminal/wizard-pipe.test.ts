import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { recordWarnings } from '../support/node-warnings.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { program } from '../support/terminal.ts';
import { newPlace } from '../support/wizard.ts';

/**
 * Runs the wizard without a terminal.
 * @param input the descriptor of a file, or a function that reads the output and may answer it
 */
async function runWithInput(
  { env, directory }: Workplace,
  input: number | ((unanswered: string) => string | undefined),
) {
  const child = spawn(process.execPath, [program, '--interactive', '--preset', 'evaluation'], {
    cwd: directory,
    env: { PATH: process.env.PATH, ...recordWarnings, ...env, XDG_STATE_HOME: directory },
    stdio: [typeof input === 'number' ? input : 'pipe', 'pipe', 'pipe'],
  });
  let text = '';
  let answered = 0;
  const read = (chunk: Buffer) => {
    text += chunk;
    const answer = typeof input === 'number' ? undefined : input(text.slice(answered));
    if (answer === undefined) return;
    answered = text.length;
    child.stdin?.write(`${answer}\n`);
  };
  child.stdout?.on('data', read);
  child.stderr?.on('data', read);
  const [code] = await once(child, 'close');
  return { code, text };
}

describeCluster('the wizard without a terminal', (cluster) => {
  const deployments = async (place: Workplace) =>
    (await place.kubectl('get', 'deployments', '-o', 'name')).stdout.trim();

  it('lets no file of answers agree to a review', async () => {
    const place = await newPlace(cluster);
    const path = join(place.directory, 'answers.txt');
    await writeFile(path, 'v\ny\n');
    const file = await open(path);
    const { code, text } = await runWithInput(place, file.fd).finally(() => file.close());

    expect(code, text).toBe(2);
    expect(text).toMatch(/Answers from a file cannot agree to a review.*flags, and add --yes/s);
    expect(await deployments(place)).toBe('');
  });

  it('installs for someone who answers each prompt through a pipe', async () => {
    const place = await newPlace(cluster);
    const { code, text } = await runWithInput(place, (unanswered) => {
      if (!unanswered.endsWith(': ')) return undefined;
      return unanswered.includes('y: install') ? 'y' : '';
    });

    expect(code, text).toBe(0);
    expect(await deployments(place)).toBe('deployment.apps/xerv');
  });
});
