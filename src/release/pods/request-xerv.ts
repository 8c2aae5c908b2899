import { paths } from '../../cluster/api/paths.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { RunInPod } from '../../cluster/process/run-in-pod.ts';
import type { ApiFailure, ApiResult, ReadApi } from '../../cluster/types.ts';

/** The two ways to XERV in a pod. */
export interface XervAccess {
  readonly api: ReadApi;
  readonly runInPod: RunInPod;
}

/** XERV's answer to a request, or why there is none. */
export type XervReply =
  | { readonly ok: true; readonly body: string; readonly way: 'proxy' | 'exec' }
  | { readonly ok: false; readonly why: string; readonly status?: number };

/** A firewall drops the proxy's packets without a word, so it gets little time at first. */
const proxySeconds = 2;

/**
 * Reads a path of XERV's API in one pod.
 * @param path below `/api/v1`, such as `/status`
 */
export function readFromXerv(
  { api, runInPod }: XervAccess,
  namespace: string,
  pod: Pod,
  path: string,
  signal?: AbortSignal,
): Promise<XervReply> {
  return requestXerv(runInPod, api.text, { namespace, pod, path }, signal);
}

interface XervRequest {
  readonly namespace: string;
  readonly pod: Pod;
  readonly path: string;
  readonly input?: string;
}

/**
 * Asks through the API server's proxy. A network policy, a mesh, a firewall or missing rights may close
 * that way: then curl asks from inside the pod.
 */
export async function requestXerv(
  runInPod: RunInPod,
  proxy: (url: string, signal?: AbortSignal) => Promise<ApiResult<string>>,
  { namespace, pod, path, input }: XervRequest,
  signal?: AbortSignal,
): Promise<XervReply> {
  const over = AbortSignal.timeout(proxySeconds * 1000);
  const url = `${xervPath(namespace, addressOf(pod))}${path}`;
  let proxied = await proxy(url, AbortSignal.any(signal ? [over, signal] : [over]));
  if (proxied.ok) return { ok: true, body: proxied.value, way: 'proxy' };
  const { status = 0 } = proxied.failure;
  // These come from XERV itself.
  if ([400, 404, 409].includes(status)) return refused(status);
  const data = input === undefined ? [] : ['--data-binary', '@-'];
  const curled = await runInPod(
    {
      namespace,
      pod: pod.metadata.name,
      container: serverOf(pod)?.name ?? '',
      command: [
        'curl',
        '-sg',
        '--noproxy',
        '*',
        '-w',
        '%{http_code}',
        ...data,
        localUrl(pod, path),
      ],
      input,
    },
    signal,
  );
  if (curled.ran && curled.exitCode === 0) {
    const [body, code] = [curled.stdout.slice(0, -3), Number(curled.stdout.slice(-3))];
    return code >= 200 && code < 300 ? { ok: true, body, way: 'exec' } : refused(code);
  }
  // Without exec, the proxy is the only way, and may just be slow.
  if (!curled.ran && proxied.failure.kind === 'cancelled') proxied = await proxy(url, signal);
  if (proxied.ok) return { ok: true, body: proxied.value, way: 'proxy' };
  const inPod = curled.ran ? `curl in the pod ended with exit code ${curled.exitCode}` : curled.why;
  return { ok: false, why: `${describeFailure(proxied.failure)}, and ${inPod}` };
}

const refused = (status: number): XervReply => ({
  ok: false,
  status,
  why: `it answers with HTTP ${status}`,
});

/**
 * The path of XERV's API in the API server's proxy.
 * @param address such as `pods/xerv-0:8080` or `services/xerv:http`
 */
export function xervPath(namespace: string, address: string): string {
  return `${paths.namespace(namespace)}/${address}/proxy/api/v1`;
}

/** Such as `pods/xerv-0:8080`. */
export const addressOf = (pod: Pick<Pod, 'metadata' | 'spec'>): string =>
  `pods/${pod.metadata.name}:${portOf(pod)}`;

/** A path of XERV's API, as seen from its own pod. */
export const localUrl = (pod: Pick<Pod, 'spec'>, path: string): string =>
  `localhost:${portOf(pod)}/api/v1${path}`;

const portOf = (pod: Pick<Pod, 'spec'>) =>
  serverOf(pod)?.ports.find(({ name }) => name === 'http')?.containerPort;

/** The container that runs XERV. */
export const serverOf = ({ spec }: Pick<Pod, 'spec'>) =>
  spec.containers.find(({ ports }) => ports.some(({ name }) => name === 'http'));

function describeFailure({ kind, status, reason }: ApiFailure): string {
  if (kind === 'cancelled' || kind === 'timeout') return 'the API server gets no answer in time';
  // Only the API server gives a reason.
  if (kind === 'forbidden' && reason) return 'you have no permission to get pods/proxy';
  if (kind === 'unreachable' || reason || !status) return 'the API server cannot reach it';
  return `it answers with HTTP ${status}`;
}
