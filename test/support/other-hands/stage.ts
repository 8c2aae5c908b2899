import type { onTestFinished } from 'vitest';
import type { Client } from '../../../scripts/control-plane/api.mjs';
import type { SharedCluster } from '../cluster.ts';
import type { Workplace } from '../on-cluster.ts';

/** A row's own namespace and nodes. Its objects outside the namespace take the namespace's name. */
export interface Stage {
  readonly cluster: SharedCluster;
  readonly namespace: string;
  readonly client: Client;
  /** The program, as the row's user. */
  readonly run: Workplace['run'];
  /** Runs a printed command in a shell, as the row's user. */
  readonly paste: Workplace['paste'];
  /** kubectl as the admin. @throws if it fails */
  readonly kubectl: (...args: string[]) => Promise<string>;
  /** Selects the row's nodes. */
  readonly nodes: string;
  readonly onFinished: typeof onTestFinished;
}

/** Each node has this many CPUs. */
export const nodeCpus = 4;
