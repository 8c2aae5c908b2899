import { hash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

/** @typedef {import('../api.mjs').Client} Client */

/**
 * Changes an object of the API, which may have gone meanwhile.
 * @param {Client} client
 * @param {'POST' | 'PATCH' | 'DELETE'} method
 * @param {string} path
 * @param {object} body
 * @returns {Promise<void>}
 * @throws if the API refuses it for another reason: a bug in the simulation
 */
export async function write(client, method, path, body) {
  const kind = method === 'PATCH' ? 'strategic-merge-patch+json' : 'json';
  const request = { body, contentType: `application/${kind}`, timeout: 60_000 };
  const answer = await client.send(method, path, request).catch(async (error) => {
    console.error(error);
    await sleep(1000);
  });
  if (!answer) return write(client, method, path, body);
  const { status, body: said } = answer;
  const hasGone = [404, 409].includes(status) || /is being terminated/.test(said.message);
  if (status >= 300 && !hasGone) throw new Error(`${method} ${path}: ${said.message ?? status}`);
}

/**
 * Writes events about an object; a repeated one only raises its count.
 * @param {Client} client
 * @param {any} object
 * @param {string} component the event's source
 */
export function createRecorder(client, { kind, metadata }, component) {
  const { name, namespace, uid } = metadata;
  const events = `/api/v1/namespaces/${namespace}/events`;
  /** @type {Map<string, number>} */
  const counts = new Map();
  /**
   * @param {'Normal' | 'Warning'} type
   * @param {string} reason
   * @param {string} message
   * @param {string} [fieldPath] the part of the object
   */
  return (type, reason, message, fieldPath) => {
    const text = [uid, fieldPath, reason, message].join(' ');
    const id = `${name}.${hash('sha256', text).slice(0, 16)}`;
    const count = (counts.get(id) ?? 0) + 1;
    counts.set(id, count);
    const now = new Date().toISOString();
    if (count > 1) return write(client, 'PATCH', `${events}/${id}`, { count, lastTimestamp: now });
    return write(client, 'POST', events, {
      metadata: { name: id, namespace },
      involvedObject: { apiVersion: 'v1', kind, name, namespace, uid, fieldPath },
      source: { component },
      type,
      reason,
      message,
      count,
      firstTimestamp: now,
      lastTimestamp: now,
    });
  };
}
