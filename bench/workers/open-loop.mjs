// Sends writes at a fixed rate without waiting for responses, and prints a JSON report:
//   node open-loop.mjs TRANSPORT ADDRESS PER_SECOND SECONDS
// The real client needs more CPU time to send a request than the server needs to reject it, so it cannot overload a
// server on the same machine. This one encodes each batch once and resends it after all its responses have arrived.
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeReplies, encodeCalls, kvV1 } from '@raft/proto';
import { sum } from '../harness/report.mjs';
import { grpcMessage, pipelineHeaders, tcpFrame, tcpHello, tcpKinds } from './frames.mjs';

/** @import { Duplex } from 'node:stream' */
/** @typedef {{ frame: Buffer, dueAt: number, unanswered: number }} Batch */

const [transport, address, perSecond, seconds] = process.argv.slice(2);

const timeoutMs = 5000;
const batchCalls = 200;
const set = { key: Buffer.from('overload'), value: Buffer.alloc(256, 'raft') };
const payload = kvV1.Request.encode({ timeoutMs, set }).finish();
/**
 * The call ids of batch n start at n × `batchCalls`.
 * @type {Batch[]}
 */
const batches = [];
/** @type {Batch[]} */
const answeredBatches = [];
/**
 * The number of responses by error code, or `succeeded`.
 * @type {Record<string, number>}
 */
const outcomes = {};
/**
 * A histogram in steps of 100 ms, measured from when the request was due.
 * @type {number[]}
 */
const rejections = [];
let lastError = { bytes: Buffer.alloc(0), code: '' };
let pending = 0;
let written = 0;

const streams = Array.from({ length: 16 }, transport === 'tcp' ? openTcp : openGrpc);
const startedAt = performance.now();
const batchMs = (1000 * batchCalls) / Number(perSecond);
for (let index = 0; index * batchMs < 1000 * Number(seconds); index++) {
  const dueAt = startedAt + index * batchMs;
  while (performance.now() < dueAt) await sleep(2);
  // Bound the backlog. The batches that are skipped lower `offeredPerSecond`, which fails the benchmark.
  if (pending < (Number(perSecond) * timeoutMs) / 1000) send(streams[index % streams.length], dueAt);
}
const endedAt = performance.now();
const offeredPerSecond = Math.round((1000 * written) / (endedAt - startedAt));
while (pending > 0 && performance.now() < endedAt + timeoutMs) await sleep(10);
if (pending > 0) outcomes.unanswered = pending;
const drainMs = Math.round(performance.now() - endedAt);
console.log(JSON.stringify({ offeredPerSecond, outcomes, rejectionP99Ms: rejectionP99Ms(), drainMs }));
process.exit();

function openTcp() {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true });
  socket.write(tcpHello);
  return readFrames(socket, 9, 0, (frame) => frame[4] === tcpKinds.replies && receive(frame.subarray(9)));
}

function openGrpc() {
  const windowBytes = 16 * 1024 * 1024;
  const options = { settings: { initialWindowSize: windowBytes }, maxSessionMemory: 1024 };
  const session = connectHttp2(`http://${address}`, options, () => session.setLocalWindowSize(windowBytes));
  return readFrames(session.request(pipelineHeaders), 5, 1, (frame) => receive(frame.subarray(5)));
}

/**
 * Splits the data of a stream into frames, and returns the stream.
 * @param {Duplex} stream
 * @param {number} headerBytes
 * @param {number} lengthAt The offset of the payload length in the header.
 * @param {(frame: Buffer) => unknown} onFrame
 */
function readFrames(stream, headerBytes, lengthAt, onFrame) {
  /** @type {Buffer[]} */
  let chunks = [];
  let bytes = 0;
  let needed = headerBytes;
  return stream.on('data', (chunk) => {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes < needed) return;
    let rest = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (;;) {
      needed = headerBytes + (rest.length < headerBytes ? 0 : rest.readUInt32BE(lengthAt));
      if (rest.length < needed) break;
      onFrame(rest.subarray(0, needed));
      rest = rest.subarray(needed);
    }
    [chunks, bytes] = [rest.length === 0 ? [] : [rest], rest.length];
  });
}

/** @type {(stream: Duplex, dueAt: number) => void} */
function send(stream, dueAt) {
  const batch = answeredBatches.pop() ?? encodeBatch();
  batch.dueAt = dueAt;
  batch.unanswered = batchCalls;
  pending += batchCalls;
  stream.write(batch.frame, (error) => (written += error ? 0 : batchCalls));
}

function encodeBatch() {
  const firstId = batches.length * batchCalls;
  const calls = encodeCalls(Array.from({ length: batchCalls }, (_, offset) => ({ id: firstId + offset, payload })));
  const frame = transport === 'tcp' ? tcpFrame(tcpKinds.calls, calls) : grpcMessage(calls);
  const batch = { frame, dueAt: 0, unanswered: 0 };
  batches.push(batch);
  return batch;
}

/** @param {Buffer} replies */
function receive(replies) {
  const now = performance.now();
  for (const { id, payload: response } of decodeReplies(replies)) {
    const batch = batches[Math.floor(id / batchCalls)];
    const outcome = now - batch.dueAt > timeoutMs ? 'RAFT_TIMEOUT' : outcomeOf(response);
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
    if (outcome !== 'succeeded') {
      const bucket = Math.floor((now - batch.dueAt) / 100);
      rejections[bucket] = (rejections[bucket] ?? 0) + 1;
    }
    pending--;
    if (--batch.unanswered === 0) answeredBatches.push(batch);
  }
}

/**
 * Avoids decoding, because almost all responses are the same.
 * @param {Uint8Array | undefined} response
 */
function outcomeOf(response) {
  if (response === undefined) return 'RAFT_CHANNEL_REFUSED';
  // The response to a successful write starts with this field tag.
  if (response[0] === 0x1a) return 'succeeded';
  if (!lastError.bytes.equals(response)) {
    lastError = { bytes: Buffer.from(response), code: kvV1.Response.decode(response).error?.code ?? 'unknown' };
  }
  return lastError.code;
}

function rejectionP99Ms() {
  let left = 0.99 * sum(rejections);
  return 100 * (rejections.findIndex((count) => (left -= count ?? 0) <= 0) + 1);
}
