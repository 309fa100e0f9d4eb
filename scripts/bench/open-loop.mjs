// Writes at a rate, whether or not the earlier ones are answered, from a process of its own:
//   node scripts/bench/open-loop.mjs TRANSPORT ADDRESS PER_SECOND SECONDS
// Prints as JSON how many a second the server's connections took (`offeredPerSecond`), how many ended how (`outcomes`: `done`, or the code of the
// error), and within how many milliseconds 99 of 100 rejections came, counted from when their requests were due.
// A real client needs more time for a request than the server for its rejection. So batches are encoded once, and sent again when answered.
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { grpcMessage, pipelineHeaders, tcpFrame, tcpHello, tcpKinds } from './frames.mjs';

const [transport, address, perSecond, seconds] = process.argv.slice(2);
const { decodeReplies, encodeCalls, kvV1 } = await import('../../proto/dist/index.js');

const timeoutMs = 5000;
const batchCalls = 200;
const set = { key: Buffer.from('overload'), value: Buffer.alloc(256, 'raft') };
const payload = kvV1.Request.encode({ timeoutMs, set }).finish();
/** The batch at position n has the ids from n × `batchCalls` on. */
const batches = [];
const answeredBatches = [];
const outcomes = {};
/** Rejections by the tenths of a second that they took. */
const rejections = [];
const increment = (counts, key) => (counts[key] = (counts[key] ?? 0) + 1);
let lastError = { bytes: Buffer.alloc(0), code: undefined };
let pending = 0;
let taken = 0;

const streams = Array.from({ length: 16 }, transport === 'tcp' ? openTcp : openGrpc);
const startedAt = performance.now();
const batchMs = (1000 * batchCalls) / Number(perSecond);
for (let at = 0; at * batchMs < 1000 * Number(seconds); at++) {
  const dueAt = startedAt + at * batchMs;
  while (performance.now() < dueAt) await sleep(2);
  // A server that falls further behind has failed, and what is left out shows in `offeredPerSecond`.
  if (pending < (Number(perSecond) * timeoutMs) / 1000) send(streams[at % streams.length], dueAt);
}
const endedAt = performance.now();
const offeredPerSecond = Math.round((1000 * taken) / (endedAt - startedAt));
const isAnswered = () => pending === 0;
while (!isAnswered() && performance.now() < endedAt + timeoutMs) await sleep(10);
if (pending > 0) outcomes.unanswered = pending;
const drainedMs = Math.round(performance.now() - endedAt);
console.log(JSON.stringify({ offeredPerSecond, outcomes, rejectedWithinMs: slowestOf99Percent(), drainedMs }));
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

/** Calls `onFrame` with each frame, whose header has the length of the rest at `lengthAt`. Returns the stream. */
function readFrames(stream, headerBytes, lengthAt, onFrame) {
  let [chunks, bytes, needed] = [[], 0, headerBytes];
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

function send(stream, dueAt) {
  const batch = answeredBatches.pop() ?? encodeBatch();
  batch.dueAt = dueAt;
  batch.unanswered = batchCalls;
  pending += batchCalls;
  stream.write(batch.frame, (error) => (taken += error ? 0 : batchCalls));
}

function encodeBatch() {
  const firstId = batches.length * batchCalls;
  const calls = encodeCalls(Array.from({ length: batchCalls }, (_, at) => ({ id: firstId + at, payload })));
  batches.push({ frame: transport === 'tcp' ? tcpFrame(tcpKinds.calls, calls) : grpcMessage(calls) });
  return batches.at(-1);
}

function receive(replies) {
  const now = performance.now();
  for (const { id, payload: answer } of decodeReplies(replies)) {
    const batch = batches[Math.floor(id / batchCalls)];
    const outcome = now - batch.dueAt > timeoutMs ? 'RAFT_TIMEOUT' : outcomeOf(answer);
    increment(outcomes, outcome);
    if (outcome !== 'done') increment(rejections, Math.floor((now - batch.dueAt) / 100));
    pending--;
    if (--batch.unanswered === 0) answeredBatches.push(batch);
  }
}

function outcomeOf(answer) {
  if (answer === undefined) return 'RAFT_CHANNEL_REFUSED';
  // The answer to a write begins with its own tag.
  if (answer[0] === 0x1a) return 'done';
  if (!lastError.bytes.equals(answer)) {
    lastError = { bytes: Buffer.from(answer), code: kvV1.Response.decode(answer).error?.code };
  }
  return lastError.code;
}

function slowestOf99Percent() {
  let left = 0.99 * rejections.reduce((sum, count) => sum + count, 0);
  return 100 * (rejections.findIndex((count = 0) => (left -= count) <= 0) + 1);
}
