// Opens misbehaving connections, and tells its parent how many are open:
//   node crowd.mjs OPTIONS-JSON
// `idle` sends only the handshake, `half` stalls in the middle of a request, and `reader` requests a large value and never
// reads the responses.
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, createServer } from 'node:net';
import { constants, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { kvV1 } from '@raft/proto';
import { encodeCalls, encodeHello } from '@raft/proto/internal';
import { serve } from '../../../scripts/child.mjs';

// Real clients run on other machines, so these must not take CPU time from the servers.
setPriority(constants.priority.PRIORITY_LOW);

/** @type {{ kind: string, transport: string, count: number, key: string, addresses: string[] }} */
const { kind, transport, count, key, addresses } = JSON.parse(process.argv[2]);
const concurrentConnects = 100;
const request = kvV1.Request.encode({ timeoutMs: 60_000, get: { key: Buffer.from(key) } }).finish();
const calls = encodeCalls(Array.from({ length: 20 }, (_, id) => ({ id, payload: request })));
const hello = encodeHello({ kind: 'client', clusterId: '', nodeId: '', targetId: '', address: '' });
const tcpKinds = { hello: 1, calls: 4 };

const greeting = transport === 'tcp' ? tcpFrame(tcpKinds.hello, hello) : await recordHttp2();
const message = transport === 'tcp' ? tcpFrame(tcpKinds.calls, calls) : http2Message(calls);
/** @type {Record<string, Buffer[]>} */
const bytesByKind = { idle: [greeting], half: [greeting, message.subarray(0, -10)], reader: [greeting, message] };

let open = 0;
serve({
  async connect() {
    for (let first = 0; first < count; first += concurrentConnects) {
      const length = Math.min(concurrentConnects, count - first);
      await Promise.all(Array.from({ length }, (_, offset) => dial(addresses[(first + offset) % addresses.length])));
      await sleep(20);
    }
    return open;
  },
});

/** @param {string} address */
async function dial(address) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port) });
  // A connection that fails is left out of the count.
  socket.on('error', () => {});
  await new Promise((resolve) => void socket.once('connect', resolve).once('close', resolve));
  if (socket.destroyed) return;
  open++;
  socket.once('close', () => open--);
  socket.write(Buffer.concat(bytesByKind[kind]));
  if (kind === 'reader') return;
  // The gRPC server disconnects clients that do not acknowledge its pings.
  socket.on('data', (chunk) => transport === 'grpc' && acknowledgePing(socket, chunk));
  // The first bytes from the server show that it has accepted the connection.
  if (kind === 'idle') await new Promise((resolve) => void socket.once('data', resolve).once('close', resolve));
}

/**
 * @param {number} kind
 * @param {Uint8Array} payload
 */
function tcpFrame(kind, payload) {
  const header = Buffer.alloc(9);
  header.writeUInt32BE(payload.length, 0);
  header[4] = kind;
  header.writeUInt32BE(crc32(payload, kind), 5);
  return Buffer.concat([header, payload]);
}

/** Records the bytes with which an HTTP/2 client opens a stream, so that every connection can replay them. */
async function recordHttp2() {
  /** @type {Buffer[]} */
  const chunks = [];
  const server = createServer((socket) => socket.on('data', (chunk) => chunks.push(chunk)).on('error', () => {}));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const session = connectHttp2(`http://127.0.0.1:${server.address().port}`);
  session.on('error', () => {});
  const headers = {
    ':method': 'POST',
    ':path': '/kv.v1.KV/Pipeline',
    'content-type': 'application/grpc',
    te: 'trailers',
    'user-agent': 'crowd',
  };
  session.request(headers).on('error', () => {});
  while (!hasHeaders(Buffer.concat(chunks))) await sleep(10);
  session.destroy();
  server.close();
  return Buffer.concat(chunks);
}

/**
 * Whether a complete HEADERS frame follows the 24-byte HTTP/2 preface.
 * @param {Buffer} bytes
 */
function hasHeaders(bytes) {
  for (let offset = 24; offset + 9 <= bytes.length;) {
    const end = offset + 9 + bytes.readUIntBE(offset, 3);
    if (bytes[offset + 3] === 1) return end <= bytes.length;
    offset = end;
  }
  return false;
}

/**
 * Wraps a gRPC message in a DATA frame of stream 1.
 * @param {Uint8Array} payload
 */
function http2Message(payload) {
  const head = Buffer.alloc(9);
  head.writeUIntBE(payload.length + 5, 0, 3);
  head[8] = 1;
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(payload.length, 1);
  return Buffer.concat([head, prefix, payload]);
}

/**
 * A PING frame has 17 bytes, and on an otherwise idle connection it is always at the end of a chunk.
 * @param {import('node:net').Socket} socket
 * @param {Buffer} chunk
 */
function acknowledgePing(socket, chunk) {
  const offset = chunk.length - 17;
  if (offset < 0 || chunk[offset + 3] !== 6 || chunk[offset + 4] !== 0) return;
  const ack = Buffer.from(chunk.subarray(offset));
  ack[4] = 1;
  socket.write(ack);
}
