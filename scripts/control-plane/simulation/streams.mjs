import { Duplex } from 'node:stream';
import { constants, deflateRawSync, deflateSync } from 'node:zlib';

/** SPDY's control frames begin with this bit and the version. */
const CONTROL = 0x8003;
const SYN_STREAM = 1;
const SYN_REPLY = 2;
/** Marks the last frame of a stream. */
const LAST = 1;

/**
 * Answers `kubectl exec` as if the command had succeeded. The API server speaks SPDY
 * with kubelets (https://www.chromium.org/spdy/spdy-protocol/spdy-protocol-draft3-1/): it opens a
 * stream for the result and one for each output of the command.
 * @param {URL} url what the API server asks for
 * @param {import('node:stream').Duplex} socket
 * @param {(input: string) => string} run gives what the command writes
 */
export function succeed({ searchParams }, socket, run) {
  const hasInput = searchParams.has('input');
  let input = Buffer.alloc(0);
  const wanted = 1 + ['input', 'output', 'error'].filter((name) => searchParams.has(name)).length;
  /** @type {number[]} */
  const streams = [];
  accept(socket, 'v4.channel.k8s.io', {
    onOpen(stream) {
      streams.push(stream);
      if (streams.length === wanted && !hasInput) finish(socket, streams, run(''));
    },
    onData(stream, data, isLast) {
      if (!hasInput || stream !== streams[1]) return;
      input = Buffer.concat([input, data]);
      if (isLast) finish(socket, streams.toSpliced(1, 1), run(`${input}`));
    },
  });
}

/**
 * Answers `kubectl port-forward`. Each connection has a stream for its data, and one for errors, on
 * which kubectl sends nothing.
 * @param {import('node:stream').Duplex} socket
 * @param {(connection: import('node:stream').Duplex) => void} serve
 */
export function forward(socket, serve) {
  /** @type {Map<number, Duplex>} */
  const connections = new Map();
  accept(socket, 'portforward.k8s.io', {
    onData(stream, data, isLast) {
      const end = () => socket.write(makeData(stream, ''));
      let connection = connections.get(stream);
      if (!connection && data.length === 0) return void end();
      if (!connection) {
        connection = new Duplex({
          read() {},
          write: (chunk, _, done) => socket.write(makeData(stream, chunk, 0), done),
        });
        connections.set(stream, connection.once('finish', end));
        serve(connection);
      }
      connection.push(data);
      if (isLast) connection.push(null);
    },
  });
}

/**
 * Switches a connection to SPDY, and accepts each stream.
 * @param {import('node:stream').Duplex} socket
 * @param {string} protocol
 * @param {{onOpen?: (stream: number) => void,
 *   onData: (stream: number, data: Buffer, isLast: boolean) => void}} handlers
 */
function accept(socket, protocol, { onOpen, onData }) {
  let received = Buffer.alloc(0);
  let isFirst = true;
  socket.on('error', () => {});
  socket.on('data', (chunk) => {
    received = Buffer.concat([received, chunk]);
    while (received.length >= 8 && received.length >= 8 + received.readUIntBE(5, 3)) {
      const length = 8 + received.readUIntBE(5, 3);
      if (received.readUInt16BE(0) !== CONTROL)
        onData(
          received.readUInt32BE(0),
          received.subarray(8, length),
          received.readUInt8(4) === LAST,
        );
      else if (received.readUInt16BE(2) === SYN_STREAM) {
        socket.write(makeReply(received.readUInt32BE(8), isFirst));
        isFirst = false;
        onOpen?.(received.readUInt32BE(8));
      }
      received = received.subarray(length);
    }
  });
  socket.write(
    'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n' +
      `X-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
  );
}

/**
 * @param {import('node:stream').Duplex} socket
 * @param {readonly number[]} streams the first is for the result
 * @param {string} output
 */
function finish(socket, [result = 0, ...outputs], output) {
  for (const [index, stream] of outputs.entries())
    socket.write(makeData(stream, index === 0 ? output : ''));
  socket.write(makeData(result, '{"metadata":{},"status":"Success"}'));
}

/**
 * Accepts a stream, without headers. One zlib stream runs through those of the whole connection.
 * @param {number} stream
 * @param {boolean} isFirst
 */
function makeReply(stream, isFirst) {
  const compress = isFirst ? deflateSync : deflateRawSync;
  const headers = compress(Buffer.alloc(4), { finishFlush: constants.Z_SYNC_FLUSH });
  const frame = Buffer.alloc(12);
  frame.writeUInt16BE(CONTROL, 0);
  frame.writeUInt16BE(SYN_REPLY, 2);
  frame.writeUIntBE(4 + headers.length, 5, 3);
  frame.writeUInt32BE(stream, 8);
  return Buffer.concat([frame, headers]);
}

/**
 * @param {number} stream
 * @param {string | Buffer} text
 */
function makeData(stream, text, flags = LAST) {
  const data = Buffer.from(text);
  const frame = Buffer.alloc(8);
  frame.writeUInt32BE(stream, 0);
  frame.writeUInt8(flags, 4);
  frame.writeUIntBE(data.length, 5, 3);
  return Buffer.concat([frame, data]);
}
