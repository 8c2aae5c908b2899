import { type ApiRequest, noAnswer, type Transport } from '../../../src/cluster/api/transport.ts';
import type { MemoryApi, Stored } from './api.ts';

export interface SentWrite {
  /** Such as `DELETE pods/xerv-0`. */
  readonly request: string;
  readonly body: Stored;
  readonly query?: string;
  readonly second: number;
}

const answer = (status: number, reason?: string) => ({
  answered: true as const,
  answer: {
    status,
    contentType: 'application/json',
    body: JSON.stringify({ kind: 'Status', reason }),
  },
});

/** Records writes with their options. It also adds evictions, version conflicts and field owners to the store. */
export class RecordingApi implements Transport {
  /** Every attempted write, except those that only change who owns a field. */
  readonly sent: SentWrite[] = [];
  /** The writes that match take effect, but get no answer. */
  losesAnswerTo: RegExp | undefined;
  readonly #api: MemoryApi;
  readonly #second: () => number;

  constructor(api: MemoryApi, second: () => number) {
    this.#api = api;
    this.#second = second;
  }

  async send(sending: ApiRequest) {
    const { method, path } = sending;
    if (method === 'GET' || path.endsWith('reviews')) return this.#api.send(sending);
    const [address = '', query = ''] = path.split('?');
    const request = `${method} ${address.replace(/^.*\/v\d\/(?:namespaces\/xerv\/)?/, '')}`;
    const body: Stored = JSON.parse(sending.body ?? '{}');
    const { managedFields, resourceVersion, labels, name } = body.metadata ?? {};
    if (!managedFields || labels || name)
      this.sent.push({ request, body, query, second: this.#second() });
    if (request.endsWith('/eviction')) return this.#evict(request, body);

    const refusal = method === 'PATCH' && this.#api.onRequest(request);
    if (typeof refusal === 'number') return answer(refusal, reasons[refusal]);
    if (resourceVersion && resourceVersion !== this.#find(address)?.metadata.resourceVersion)
      return answer(409);
    const result = await this.#api.send(sending);
    const { status } = result.answer;
    if (method === 'PATCH' && status === 200 && !managedFields)
      this.#noteOwner(address, query, body);
    if (this.losesAnswerTo?.test(request)) return noAnswer('timeout', 'no answer');
    return method === 'POST' && status >= 409 ? answer(status, reasons[status]) : result;
  }

  async close() {}

  #find(address: string): Stored | undefined {
    return this.#api.objects.find(({ kind, metadata }) =>
      address.endsWith(`/${kind.toLowerCase()}s/${metadata.name}`),
    );
  }

  #evict(request: string, { metadata, deleteOptions }: Stored) {
    const refusal = this.#api.onRequest(request);
    if (typeof refusal === 'number') return answer(refusal, reasons[refusal]);
    const uid = this.#api.find('Pod', metadata.name)?.metadata.uid;
    if (uid !== (deleteOptions?.preconditions?.uid ?? uid)) return answer(409);
    this.#api.remove('Pod', metadata.name);
    return answer(201);
  }

  #noteOwner(address: string, query: string, { spec }: Stored): void {
    const manager = new URLSearchParams(query).get('fieldManager') ?? 'unnamed';
    const fields = Object.keys(spec ?? {}).map((key) => [`f:${key}`, {}]);
    const fieldsV1 = spec ? { 'f:spec': Object.fromEntries(fields) } : { 'f:metadata': {} };
    this.#find(address)?.metadata.managedFields?.push({ manager, operation: 'Update', fieldsV1 });
  }
}

const reasons: Readonly<Record<number, string>> = { 409: 'AlreadyExists', 429: 'TooManyRequests' };
