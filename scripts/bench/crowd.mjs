// Connections of strangers to servers on loopback, in a process of their own:
//   node scripts/bench/crowd.mjs KIND TRANSPORT COUNT VALUES ADDRESS …
// `idle` shakes hands and says nothing more, `half` stops within a request, `reader` asks for long answers, of VALUES different keys, and reads
// none. The first line of output says how many are connected. Ends with its stdin.
import { connect as connectHttp2 } from 'node:http2';
import { connect, createServer } from 'node:net';
import { constants, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { grpcMessage, pipelineHeaders, tcpFrame, tcpHello, tcpKinds } from './frames.mjs';

const { encodeCalls, kvV1 } = await import('../../proto/dist/index.js');

// Strangers have machines of their own: here they must not take the processors from the servers.
setPriority(constants.priority.PRIORITY_LOW);

const [kind, transport, count, values, ...addresses] = process.argv.slice(2);
/** Connections that are opened at a time: a crowd that comes at once is as many. */
const step = 100;
const request = (at) =>
  kvV1.Request.encode({ timeoutMs: 60_000, get: { key: Buffer.from(`long/${at % Number(values)}`) } }).finish();
const calls = encodeCalls(Array.from({ length: 20 }, (_, id) => ({ id, payload: request(id) })));

const greeting = transport === 'tcp' ? tcpHello : await recordHttp2();
const message = transport === 'tcp' ? tcpFrame(tcpKinds.calls, calls) : http2Message(calls);
const said = { idle: [greeting], half: [greeting, message.subarray(0, -10)], reader: [greeting, message] }[kind];

process.stdin.resume().on('end', () => process.exit());
let open = 0;
for (let at = 0; at < Number(count); at += step) {
  await Promise.all(
    Array.from({ length: Math.min(step, Number(count) - at) }, (_, i) => enter(addresses[(at + i) % 3])),
  );
  await sleep(20);
}
console.log(open);

async function enter(address) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port) });
  socket.on('error', () => {});
  await new Promise((resolve) => void socket.once('connect', resolve).once('close', resolve));
  if (socket.destroyed) return;
  open++;
  socket.once('close', () => open--);
  socket.write(Buffer.concat(said));
  if (kind === 'reader') return;
  // A client that leaves pings of gRPC without an answer is disconnected soon.
  socket.on('data', (chunk) => transport === 'grpc' && answerPings(socket, chunk));
  // The first bytes from the server show that it has accepted the connection.
  if (kind === 'idle') await new Promise((resolve) => void socket.once('data', resolve).once('close', resolve));
}

/** What a client of HTTP/2 sends when it opens a stream: every connection may begin with the same bytes. */
async function recordHttp2() {
  const chunks = [];
  const server = createServer((socket) => socket.on('data', (chunk) => chunks.push(chunk)).on('error', () => {}));
  await new Promise((resolve) => void server.listen(0, '127.0.0.1', resolve));
  const session = connectHttp2(`http://127.0.0.1:${server.address().port}`);
  session.on('error', () => {});
  session.request(pipelineHeaders).on('error', () => {});
  while (!hasHeaders(Buffer.concat(chunks))) await sleep(10);
  session.destroy();
  server.close();
  return Buffer.concat(chunks);
}

/** Whether a whole HEADERS frame follows the preface of HTTP/2. */
function hasHeaders(bytes) {
  for (let at = 24; at + 9 <= bytes.length;) {
    const end = at + 9 + bytes.readUIntBE(at, 3);
    if (bytes[at + 3] === 1) return end <= bytes.length;
    at = end;
  }
  return false;
}

/** A DATA frame of the first stream with a message of gRPC. */
function http2Message(payload) {
  const head = Buffer.alloc(9);
  head.writeUIntBE(payload.length + 5, 0, 3);
  head[8] = 1;
  return Buffer.concat([head, grpcMessage(payload)]);
}

/** Pings are 17 bytes, and come in chunks of their own while nothing else is sent. */
function answerPings(socket, chunk) {
  const at = chunk.length - 17;
  if (at < 0 || chunk[at + 3] !== 6 || chunk[at + 4] !== 0) return;
  const answer = Buffer.from(chunk.subarray(at));
  answer[4] = 1;
  socket.write(answer);
}
