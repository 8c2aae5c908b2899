import { dirname, join } from 'node:path';
import { runOrThrow } from '../../../scripts/run.mjs';
import type { SharedCluster } from '../../support/cluster.ts';
import { findProcesses } from '../../support/processes.ts';
import { runCommand } from '../../support/run-command.ts';
import { ctrOptions } from './node.ts';

/**
 * Lets a node die: its kubelet and containerd freeze, and its containers are killed.
 * Every pod of the node suffers, so use a cluster that no other test shares.
 * @returns a function that brings the node back; further calls do nothing
 */
export async function stopNode(
  { tools }: SharedCluster,
  name: string,
  onFinished: (cleanUp: () => void) => void,
): Promise<() => void> {
  // Only this cluster's processes name its temporary folder.
  const directory = dirname(tools.kubectl);
  const ctr = ctrOptions(directory, Number(name.replace('node-', '')));
  const frozen: number[] = [];
  const freeze = (text: string) => {
    const pids = findProcesses(text);
    if (pids.length === 0) throw new Error(`no process runs with ${text}`);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    frozen.push(...pids);
  };
  const bringBack = () => {
    for (const pid of frozen.splice(0)) process.kill(pid, 'SIGCONT');
  };
  onFinished(bringBack);

  // The kubelet comes first, or it would report the end of the containers.
  freeze(`--root-dir ${join(directory, name)} `);
  const { stdout } = await runCommand('ctr', [...ctr, 'tasks', 'list', '--quiet']);
  for (const task of stdout.split('\n').filter(Boolean))
    await runOrThrow('ctr', [...ctr, 'tasks', 'kill', '--signal=SIGKILL', task]);
  freeze(`${ctr.slice(0, 2).join(' ')} --root `);
  return bringBack;
}
