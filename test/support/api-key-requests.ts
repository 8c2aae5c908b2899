import { stripVTControlCharacters } from 'node:util';
import type { Workplace } from './on-cluster.ts';

/** Pastes the request that an output shows. Returns the answer, or the error. */
export async function pasteRequest({ paste }: Workplace, output: string): Promise<string> {
  const [, line] = /(?:First request|Try it:) +(.+)/.exec(stripVTControlCharacters(output)) ?? [];
  if (!line) throw new Error(`No request in:\n${output}`);
  const { stdout, stderr } = await paste(line);
  return stdout || stderr;
}

/**
 * Creates a user with every permission in the namespace except exec.
 * @returns the flags to act as that user
 */
export async function allowProxyOnly({ kubectl }: Workplace): Promise<string[]> {
  const resources = [
    'pods,pods/log,pods/proxy,secrets,configmaps,services,serviceaccounts,events,persistentvolumeclaims',
    'deployments.apps,replicasets.apps,statefulsets.apps,poddisruptionbudgets.policy',
  ];
  await kubectl('create', 'role', 'no-exec', '--verb=*', `--resource=${resources}`);
  await kubectl('create', 'rolebinding', 'no-exec', '--role=no-exec', '--user=no-exec');
  return ['--as=no-exec'];
}
