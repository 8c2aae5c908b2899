import { type ServerName, serverOf, servers } from '../../base/backends.ts';
import { describeMissing, hasFeature, unknownVersion } from '../../base/xerv-features.ts';
import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { connectionQuestions } from '../../questions/connection.ts';
import type { Settings } from '../../questions/describe.ts';
import type { Values } from '../../values/schema/index.ts';
import type { PlannedSecret } from '../../values/secrets.ts';
import { addressOf } from '../../values/server-url.ts';

/** The Redis or NATS that holds the queue of a release. */
export interface Queue {
  readonly server: ServerName;
  /** Where the server runs. `unknown` means that its URL could not be read. */
  readonly place: 'bundled' | 'own' | 'unknown';
  /** A description such as `Redis at redis.data.svc:6379`. It never contains a login. */
  readonly text: string;
}

export interface QueueSource {
  readonly api: ReadApi;
  readonly namespace: string;
  /** Secrets that do not exist yet. */
  readonly planned?: readonly PlannedSecret[];
  readonly signal: AbortSignal;
}

/** @returns undefined for a backend without a server */
export async function readQueue(
  { dispatch }: Values,
  source: QueueSource,
): Promise<Queue | undefined> {
  const server = serverOf(dispatch.backend);
  if (!server) return undefined;
  const { product } = servers[server];
  const { bundled, url, existingSecret: name, existingSecretKey: key } = dispatch[server];
  if (bundled.enabled) return { server, place: 'bundled', text: `bundled ${product}` };
  const address = addressOf(server, name ? await readUrl(name, key, source) : url);
  if (address) return { server, place: 'own', text: `${product} at ${address}` };
  return { server, place: 'unknown', text: name ? `${product} from Secret ${name}` : product };
}

/** Returns the URL in a Secret, or an empty text if it cannot be read. */
export async function readUrl(name: string, key: string, source: QueueSource): Promise<string> {
  const { api, namespace, planned = [], signal } = source;
  const pending = planned.find((plannedSecret) => plannedSecret.name === name)?.pending;
  if (pending) return pending.material.reveal();
  const found = await readSecret(api, namespace, name, signal);
  return found.ok ? secretText(found.value.data[key]) : '';
}

/** Names the server instead of the backend, and omits the connection settings. */
export function withQueue({ values, texts }: Settings, queue: Queue | undefined): Settings {
  const cleared = connectionQuestions.map(({ id }) => [id, undefined] as const);
  const named: Settings['texts'] = queue && { backend: queue.text, ...Object.fromEntries(cleared) };
  return { values, texts: { ...texts, ...named } };
}

/** Says what becomes of queued work if XERV leaves its server. XV-206 covers a change of the backend. */
export function describeLeftQueue(
  before: Queue | undefined,
  after: Queue | undefined,
  { image }: Values,
): string[] {
  if (!before || before.server !== after?.server || before.text === after.text) return [];
  const advice = 'Let queued work finish first.';
  if (!hasFeature('sharedQueue', image) && !unknownVersion(image))
    return [`The queue is in the pods, and is lost when they restart. ${advice}`];
  if (before.place === 'bundled') return [`The queue of the ${before.text} is lost. ${advice}`];
  const { product } = servers[before.server];
  return after.place !== 'bundled' && [before.place, after.place].includes('unknown')
    ? [`If this is another ${product}, the queue does not move to it. ${advice}`]
    : [`The queue stays in ${before.text} and does not move. ${advice}`];
}

/** Warns of a move to the bundled NATS, which requires a login. */
export function describeUnusedLogin(after: Queue | undefined, { image }: Values): string[] {
  if (after?.server !== 'nats' || after.place !== 'bundled' || hasFeature('natsLogin', image))
    return [];
  return [`The bundled NATS requires a login. ${describeMissing('natsLogin', image)}`];
}
