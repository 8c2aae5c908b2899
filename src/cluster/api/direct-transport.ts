import { PassThrough } from 'node:stream';
import { swapFailure } from '../kubeconfig/changes.ts';
import { kubectlAccessArguments } from '../process/access-arguments.ts';
import type { ClusterAccess, Exec } from '../types.ts';
import { connectionFailureKind } from './api-failure.ts';
import { createKubectlLog, logAnswers } from './kubectl-log.ts';
import { mergePatch } from './merge-patch.ts';
import { takeTurns } from './take-turns.ts';
import {
  type ApiRequest,
  headersUnsupported,
  loginLimit,
  loginTimeoutMessage,
  noAnswer,
  streamed,
  type Transport,
  type TransportResult,
} from './transport.ts';

interface DirectOptions {
  readonly kubectl: string;
  readonly access: ClusterAccess;
  readonly environment: Readonly<Record<string, string>>;
  readonly exec: Exec;
  readonly onStderrLine: (line: string) => void;
  /** The path in the server's address ("/k8s/clusters/c-1" for Rancher), or empty. */
  readonly pathPrefix: string;
}

/** The HTTP method behind each command of kubectl. */
const methods = { get: 'GET', create: 'POST', replace: 'PUT', delete: 'DELETE', apply: 'PATCH' };

/** Attempts of a patch that conflicts with other writers. */
const patchAttempts = 5;
/** `kubectl apply` reads the cluster's schemas before it sends the request. In milliseconds. */
const schemaTimeoutMilliseconds = 30_000;

/**
 * Runs one `kubectl … --raw` per request, for machines without unix sockets. Bodies go over stdin.
 * kubectl has no raw patch, so we read the object, patch it here and replace it. Its resource
 * version protects concurrent changes.
 */
export function createDirectTransport(options: DirectOptions): Transport {
  let prefix: Promise<string> | undefined;
  const run = async (
    [verb, raw, path, ...rest]: readonly [keyof typeof methods, '--raw', string, ...string[]],
    request: ApiRequest,
    input?: string,
  ) => {
    prefix ??= findPrefix(options, request);
    const args = [verb, raw, (await prefix) + path, ...rest] as const;
    return request.streams
      ? streamRaw(options, args, request)
      : runRaw(options, args, request, input);
  };

  const send = async (request: ApiRequest): Promise<TransportResult> => {
    if (request.headers) {
      const message = 'kubectl cannot send a header';
      return { answered: false, failure: { kind: 'other', reason: headersUnsupported, message } };
    }
    switch (request.method) {
      case 'GET':
        return run(['get', '--raw', request.path], request);
      case 'POST':
        return run(['create', '--raw', request.path, '-f', '-'], request, request.body);
      case 'DELETE':
        return run(['delete', '--raw', request.path, '-f', '-'], request, request.body);
      case 'PATCH':
        return request.contentType ? dryRunApply(options, request) : patch(request);
    }
  };

  const patch = async (request: ApiRequest): Promise<TransportResult> => {
    for (let attempt = 1; ; attempt += 1) {
      const read = await run(['get', '--raw', request.path], request);
      if (!read.answered || read.answer.status !== 200) return read;
      const patched = mergePatch(JSON.parse(read.answer.body), JSON.parse(request.body ?? '{}'));
      const body = JSON.stringify(patched);
      const written = await run(['replace', '--raw', request.path, '-f', '-'], request, body);
      const conflict = written.answered && written.answer.status === 409;
      if (!conflict || attempt === patchAttempts) return written;
    }
  };

  const inTurn = takeTurns();
  return { send: (request) => inTurn(() => send(request)), close: async () => {} };
}

/**
 * Tests whether raw requests need the path of the server's address: kubectl 1.32 drops that path,
 * kubectl 1.35 adds it itself.
 */
async function findPrefix(options: DirectOptions, request: ApiRequest): Promise<string> {
  if (options.pathPrefix === '') return '';
  const path = `${options.pathPrefix}/version`;
  const probe = await runRaw(
    options,
    ['get', '--raw', path],
    { ...request, method: 'GET' },
    undefined,
  );
  return probe.answered && probe.answer.status === 200 ? options.pathPrefix : '';
}

/**
 * kubectl has no raw server-side apply, so we use `kubectl apply`, which finds the path by the
 * object. Always a dry run.
 */
function dryRunApply(options: DirectOptions, request: ApiRequest): Promise<TransportResult> {
  const query = new URL(request.path, 'http://localhost').searchParams;
  const flags = [
    '--server-side',
    '--dry-run=server',
    '--validate=strict',
    '--show-managed-fields',
    `--field-manager=${query.get('fieldManager')}`,
    `--force-conflicts=${query.get('force') === 'true'}`,
  ];
  const longer = {
    ...request,
    timeoutMilliseconds: request.timeoutMilliseconds + schemaTimeoutMilliseconds,
  };
  return runRaw(options, ['apply', ...flags, '-o', 'json', '-f', '-'], longer, request.body);
}

/** Answers with kubectl's first output, or with its failure before that. */
function streamRaw(
  options: DirectOptions,
  args: readonly [keyof typeof methods, ...string[]],
  request: ApiRequest,
): Promise<TransportResult> {
  const closed = new AbortController();
  const signal = AbortSignal.any([closed.signal, ...(request.signal ? [request.signal] : [])]);
  // The reader sees an error when it reads on.
  const output = new PassThrough().on('error', () => {}).once('close', () => closed.abort());
  return new Promise((resolve) => {
    output.once('readable', () => resolve(streamed(output)));
    void runRaw(options, args, { ...request, signal }, undefined, output).then((result) => {
      if (result.answered && result.answer.status === 200) return output.end();
      resolve(result);
      return output.destroy(
        new Error(result.answered ? result.answer.body : result.failure.message),
      );
    });
  });
}

/** @param output gets the body; the time limit ends with its first byte */
async function runRaw(
  { kubectl, access, environment, exec, onStderrLine }: DirectOptions,
  args: readonly [keyof typeof methods, ...string[]],
  request: ApiRequest,
  input: string | undefined,
  output?: PassThrough,
): Promise<TransportResult> {
  const warnings: string[] = [];
  const late = new AbortController();
  let asksForLogin = false;
  const timer = setInterval(() => {
    // A login takes longer than a request. The request's own time starts again after it.
    if (!asksForLogin) late.abort();
    asksForLogin &&= log.isLoggingIn();
  }, request.timeoutMilliseconds);
  output?.once('readable', () => clearInterval(timer));

  const log = createKubectlLog((line) => {
    asksForLogin = true;
    onStderrLine(line);
  });
  const result = await exec(kubectl, [...args, logAnswers, ...kubectlAccessArguments(access)], {
    env: environment,
    ...(output ? { output } : { timeoutMilliseconds: request.timeoutMilliseconds + loginLimit }),
    killAfterMilliseconds: 2_000,
    ...(input !== undefined && { input }),
    signal: AbortSignal.any([late.signal, ...(request.signal ? [request.signal] : [])]),
    onStderrLine: (line) => {
      if (!line.startsWith(warningPrefix)) log.add(line);
      else if (isDryRun(request)) warnings.push(line.slice(warningPrefix.length));
      else if (log.isLoggingIn()) onStderrLine(line);
    },
  });
  clearInterval(timer);

  if (result.exitCode === 0) return withWarnings(answered(200, result.stdout), warnings);
  if (result.swap) return { answered: false, failure: swapFailure(result.swap) };
  if (late.signal.aborted)
    return noAnswer('timeout', `no answer within ${request.timeoutMilliseconds / 1000} s`);
  if (result.cancelled) return noAnswer('cancelled', 'the request was cancelled');
  if (result.timedOut) return noAnswer('unauthorized', loginTimeoutMessage);
  if (result.startFailure)
    return noAnswer('other', `kubectl could not be started: ${result.startFailure.message}`);

  const refusal = log.refusal(methods[args[0]]);
  const failure = refusal
    ? answered(refusal.status, refusal.body)
    : fromKubectlMessage(log.message());
  return withWarnings(failure, warnings);
}

/** How kubectl prints the server's `Warning` headers. */
const warningPrefix = 'Warning: ';
/** Only a dry run collects the server's warnings. */
const isDryRun = ({ path }: ApiRequest) => /[?&]dryRun=/.test(path);

function withWarnings(result: TransportResult, warnings: readonly string[]): TransportResult {
  if (!result.answered || warnings.length === 0) return result;
  return { answered: true, answer: { ...result.answer, warnings } };
}

/** HTTP status for the reason in kubectl's message: `Error from server (NotFound): …`. */
const statuses: Readonly<Record<string, number>> = {
  BadRequest: 400,
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  AlreadyExists: 409,
  Conflict: 409,
  Expired: 410,
  Gone: 410,
  Invalid: 422,
  TooManyRequests: 429,
  InternalError: 500,
  ServiceUnavailable: 503,
  Timeout: 504,
  ServerTimeout: 504,
};

/** For failures without an answer in the log. */
function fromKubectlMessage(text: string): TransportResult {
  const [, reason, message] = /Error from server(?: \((\w+)\))?: ([\s\S]*)$/.exec(text) ?? [];
  const status = statuses[reason ?? ''];
  if (status && message)
    return answered(status, JSON.stringify({ kind: 'Status', reason, message }));
  // kubectl itself rejects some objects, such as one with a number for a label.
  if (/^(?:The \S+ ".*" is invalid|unable to decode "STDIN")/.test(text))
    return answered(422, JSON.stringify({ kind: 'Status', reason: 'Invalid', message: text }));
  if (/\(Unauthorized\)/.test(text))
    return answered(401, JSON.stringify({ kind: 'Status', reason: 'Unauthorized', message: text }));
  return noAnswer(
    connectionFailureKind(text) ?? 'other',
    text || 'kubectl failed without a message',
  );
}

function answered(status: number, body: string): TransportResult {
  return { answered: true, answer: { status, contentType: 'application/json', body } };
}
