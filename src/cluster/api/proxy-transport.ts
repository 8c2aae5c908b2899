import { Agent, type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { loginQuestion } from '../failures/connection-hints.ts';
import type { KubectlProxy } from './proxy.ts';
import {
  type ApiAnswer,
  type ApiRequest,
  loginLimit,
  loginTimeoutMessage,
  noAnswer,
  streamed,
  type Transport,
  type TransportResult,
} from './transport.ts';

const cancelledMessage = 'the request was cancelled';
/** Maximum size of an answer in bytes. Lists are paged, so only a broken server exceeds it. */
const maxResponseBytes = 128 * 1024 * 1024;
/** The checks ask this much at once. Requests beyond it wait for a whole round trip. */
const maxConcurrent = 64;

/**
 * Sends requests over the proxy's socket and reuses connections. We enforce the time limit, because
 * `kubectl proxy` ignores `--request-timeout`. A login that a credential plugin asks for extends
 * it.
 *
 * @param pathPrefix the path in the server's address ("/k8s/clusters/c-1" for Rancher); kubectl's
 *   proxy drops it
 */
export function createProxyTransport(proxy: KubectlProxy, pathPrefix: string): Transport {
  const agent = new Agent({ keepAlive: true, maxSockets: maxConcurrent });
  let loggedIn = false;
  let answeredAt = 0;

  return {
    send: (request) =>
      new Promise((resolve) => {
        if (request.signal?.aborted) return resolve(noAnswer('cancelled', cancelledMessage));
        const startedAt = Date.now();
        const call = openRequest(request, agent, proxy.socketPath, pathPrefix);

        const settle = (result: TransportResult): void => {
          clearTimeout(timer);
          request.signal?.removeEventListener('abort', onAbort);
          resolve(result);
        };
        const stop = (result: TransportResult): void => {
          settle(result);
          call.destroy();
        };

        const onAbort = (): void => stop(noAnswer('cancelled', cancelledMessage));
        // kubectl holds back all requests during a login, even those that start after its prompt.
        const asksForLogin = (): boolean =>
          proxy.spokeAt() >= startedAt || proxy.spokeAt() > answeredAt;
        const onTimeout = (): void => {
          if (!asksForLogin()) stop(noAnswer('timeout', timeoutMessage(request)));
          else if (Date.now() - startedAt < loginLimit) timer = setTimeout(onTimeout, 1_000);
          else stop(noAnswer('unauthorized', loginTimeoutMessage));
        };
        let timer = setTimeout(onTimeout, request.timeoutMilliseconds);
        request.signal?.addEventListener('abort', onAbort, { once: true });

        call.once('response', (response) => {
          if (request.streams && response.statusCode === 200) return settle(streamed(response));
          void collect(response)
            .then((answer) => withQuestion(answer, proxy))
            .then(
              (answer) => {
                answeredAt = Date.now();
                loggedIn ||= answer.status < 400;
                // The prompt of a login that has worked does not explain a later failure.
                if (answer.status < 400) proxy.forgetOutput();
                settle({ answered: true, answer });
              },
              (error: Error) => stop(noAnswer('unreachable', error.message)),
            );
        });
        call.on('error', (error) =>
          settle(noAnswer('unreachable', connectionLostMessage(proxy, error))),
        );
        call.end(request.body);
      }),

    close: async () => {
      agent.destroy();
      await proxy.close(loggedIn);
    },
  };
}

function openRequest(
  request: ApiRequest,
  agent: Agent,
  socketPath: string,
  prefix: string,
): ClientRequest {
  const { method, path, body } = request;
  const contentType =
    request.contentType ??
    (method === 'PATCH' ? 'application/merge-patch+json' : 'application/json; charset=utf-8');

  return httpRequest({
    socketPath,
    // Any number of streams may be open at once, so each gets a connection outside the pool.
    agent: request.streams ? false : agent,
    // Only TLS uses it. Without it, Node spends 5 ms on checking whether Host is an IP address.
    // Spread, because the types of node:http lack this option.
    ...{ servername: '' },
    method,
    path: prefix + path,
    headers: {
      ...request.headers,
      // kubectl's proxy answers 403 to any other host name.
      Host: 'localhost',
      Accept: request.accept ?? 'application/json',
      'User-Agent': 'create-xerv-deploy',
      ...(body !== undefined && {
        'Content-Type': contentType,
        'Content-Length': Buffer.byteLength(body),
      }),
    },
  });
}

/** Uses events: an async iterator would double the time per answer. */
function readBody(response: IncomingMessage): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let length = 0;
    response.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > maxResponseBytes) response.destroy(new Error('the answer is too large'));
      else chunks.push(chunk);
    });
    response.once('end', () => resolve(Buffer.concat(chunks)));
    response.once('error', reject);
    // A broken connection closes without `end`.
    response.once('close', () => reject(new Error('the answer was cut off')));
  });
}

async function collect(response: IncomingMessage): Promise<ApiAnswer> {
  const body = await readBody(response);
  const retryAfter = Number(response.headers['retry-after']);
  const warnings = parseWarnings(response.headers.warning);
  return {
    status: response.statusCode ?? 0,
    contentType: response.headers['content-type'] ?? '',
    ...(Number.isFinite(retryAfter) && { retryAfterSeconds: retryAfter }),
    ...(warnings.length > 0 && { warnings }),
    body: body.toString('utf8'),
  };
}

/**
 * kubectl reports only the exit code of a login program. If the program asked for something, adds
 * the question.
 */
async function withQuestion(answer: ApiAnswer, proxy: KubectlProxy): Promise<ApiAnswer> {
  if (answer.status < 500 || !/^getting credentials: exec: /.test(answer.body)) return answer;
  // The prompt was written before the answer, but arrives on another pipe.
  await sleep(50);
  const asked = proxy
    .lastOutput()
    .split('\n')
    .filter((line) => loginQuestion.test(line));
  return { ...answer, body: [answer.body.trim(), ...new Set(asked)].join('\n') };
}

function timeoutMessage({ timeoutMilliseconds }: ApiRequest): string {
  return `no answer within ${timeoutMilliseconds / 1000} s`;
}

/** If kubectl has ended, its last output says more than ECONNREFUSED. */
function connectionLostMessage(proxy: KubectlProxy, error: Error): string {
  return (proxy.hasEnded() && proxy.lastOutput()) || `the connection broke: ${error.message}`;
}

/**
 * The texts of `Warning: 299 - "text"` headers, which Node joins with commas.
 * Source: RFC 7234, section 5.5; the API server always writes code 299 and agent `-`
 * (https://kubernetes.io/blog/2020/09/03/warnings/).
 */
function parseWarnings(header: string | undefined): string[] {
  const quoted = /\d{3} \S+ "((?:[^"\\]|\\[\s\S])*)"/g;
  return [...(header ?? '').matchAll(quoted)].map(([, text = '']) =>
    text.replace(/\\([\s\S])/g, '$1'),
  );
}
