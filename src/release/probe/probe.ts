// `status --probe` asks the outside addresses from the user's machine. Nothing calls this unasked.

import pMap from 'p-map';
import { questionFlag } from '../../base/question-id.ts';
import { withTimeLimit } from '../../base/time-limit.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { OutsideAccess } from '../status/outside-access.ts';
import { explainFault, type ProbeFailure } from './explain-fault.ts';
import { get, type Reply } from './get.ts';
import { identify } from './identify.ts';

/** What one address has answered. */
export interface ProbeResult {
  readonly url: string;
  /** It is unknown behind a login, a refusal or a redirect to another host. */
  readonly xerv: 'answers' | 'unreachable' | 'unknown';
  /** What a caller without credentials meets. A 403 counts as `login`. */
  readonly access: 'open' | 'key' | 'login' | 'unknown';
  readonly cause?: ProbeFailure['cause'];
  readonly message: string;
  readonly next?: string;
  /** Whether XERV cannot be reached, or lets callers in although its pods require the key. */
  readonly isFault: boolean;
}

export interface Probe {
  readonly results: readonly ProbeResult[];
  /** Says what could not be tested. */
  readonly notes: readonly string[];
}

/** The time limit for both requests to an address, in seconds. */
const probeSeconds = 5;
const parallelAddresses = 8;

export async function probeAddresses(
  outside: OutsideAccess | undefined,
  target: CommandTarget,
  signal: AbortSignal,
  fitAdvice = (text: string) => text,
): Promise<Probe> {
  const {
    urls = [],
    withoutAddress = [],
    requiresApiKey = false,
    hasReadyPod = false,
  } = outside ?? {};

  const testable = urls.filter((url) => !url.includes('*') && URL.canParse(url));
  const notes = [
    ...urls
      .filter((url) => !testable.includes(url))
      .map((url) => `${url} names no single host, so it was not tested.`),
    ...withoutAddress.map((route) => `${route} has no known address, so it was not tested.`),
  ];
  if (urls.length + notes.length === 0) notes.push('XERV has no outside address to test.');

  const test = async (url: string): Promise<ProbeResult> => {
    const limit = withTimeLimit(probeSeconds, signal);
    const ask = (path: string) => get(new URL(`${url}/api/v1/${path}`), limit);
    const [health, status] = await Promise.all([ask('health'), ask('status')]);
    const result = judge({ url, health, status, requiresApiKey, hasReadyPod }, target);
    return { url, ...result, ...(result.next && { next: fitAdvice(result.next) }) };
  };

  const results = await pMap(
    testable,
    async (url) => {
      const result = await test(url);
      const { protocol, port } = new URL(url);
      if (result.cause !== 'connection' || protocol !== 'http:' || port !== '') return result;
      // A load balancer can have a certificate that no route names. AWS's then opens only port 443.
      const secure = await test(url.replace('http:', 'https:'));
      if (secure.cause === 'connection') return result;
      return { ...secure, message: `${secure.message} HTTP on port 80 gave no connection.` };
    },
    { concurrency: parallelAddresses },
  );
  return { results, notes };
}

interface Replies {
  readonly url: string;
  readonly health: Reply;
  readonly status: Reply;
  readonly requiresApiKey: boolean;
  readonly hasReadyPod: boolean;
}

const refused = 'this request was refused (status 403). Other callers may get in.';

function judge(replies: Replies, target: CommandTarget): Omit<ProbeResult, 'url'> {
  const { url, health, status, requiresApiKey, hasReadyPod } = replies;
  const answers = { xerv: 'answers', isFault: false } as const;

  const atStatus = identify(status);
  if (atStatus === 'xerv' && requiresApiKey)
    return {
      ...answers,
      access: 'open',
      message: 'XERV answers without the API key, although this release’s pods require it.',
      next: 'Make sure that the address leads to this release, and that nothing on the way adds the key.',
      isFault: true,
    };
  if (atStatus === 'xerv')
    return {
      ...answers,
      access: 'open',
      message: 'XERV answers, and the API is open: anyone gets in from here.',
      next: advise(
        'Require an API key',
        ownCommand(target, 'upgrade', questionFlag('require-api-key')),
      ),
    };

  const atHealth = identify(health);
  const unknown = { xerv: 'unknown', isFault: false } as const;
  if (atHealth === 'login')
    return {
      ...unknown,
      access: 'login',
      message: `A login answers first (${describe(health)}). Whether XERV answers behind it is unknown.`,
    };
  if (atHealth === 'refused')
    return {
      ...unknown,
      access: 'login',
      message: `Whether XERV answers is unknown: ${refused}`,
    };
  if (atHealth === 'elsewhere')
    return {
      ...unknown,
      access: 'unknown',
      message: `The answer is ${describe(health)}, which was not followed. Whether XERV answers, and who gets in, is unknown.`,
    };
  if (atHealth !== 'xerv') {
    const fault = explainFault(new URL(url), health, target, hasReadyPod);
    return { xerv: 'unreachable', access: 'unknown', ...fault, isFault: true };
  }

  if (atStatus === 'key')
    return { ...answers, access: 'key', message: 'XERV answers, and requires the API key.' };
  if (atStatus === 'login')
    return {
      ...answers,
      access: 'login',
      message: `XERV answers, behind a login (${describe(status)}).`,
    };
  if (atStatus === 'refused')
    return {
      ...answers,
      access: 'login',
      message: `XERV answers, but at /api/v1/status ${refused}`,
    };
  return {
    ...answers,
    access: 'unknown',
    message: `XERV answers, but /api/v1/status does not (${describe(status)}). Whether anyone gets in is unknown.`,
  };
}

function describe(reply: Reply): string {
  if (reply.kind === 'error') return reply.message;
  return reply.location ? `a redirect to ${reply.location.host}` : `status ${reply.status}`;
}
