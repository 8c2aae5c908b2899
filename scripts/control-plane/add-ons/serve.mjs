import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { LAYOUT } from '../roles.mjs';

/**
 * Answers the API server with JSON on a loopback port.
 * @param {string} directory of the control plane, whose certificate it borrows
 * @param {(request: import('node:http').IncomingMessage) => Promise<object | undefined>} answer
 *   returns undefined for an unknown path
 */
export async function serveJson(directory, answer) {
  const [cert, key] = await Promise.all([
    readFile(LAYOUT.certificate(directory)),
    readFile(LAYOUT.key(directory)),
  ]);
  const server = createServer({ cert, key }, async (request, response) => {
    const body = await answer(request);
    response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body ?? {}));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return { port, caBundle: cert.toString('base64') };
}
