// The equivalent of `raft-client bench` for etcd:   node etcd-load.mjs URL CALLERS SECONDS WARM-UP writes|reads
// It calls KV.Put, or the linearizable KV.Range, directly over node:http2. @grpc/grpc-js needs six times the CPU time,
// which would dominate the result when the client shares a machine with the servers.
import { connect } from 'node:http2';
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { grpcHeaders, grpcMessage } from './frames.mjs';

const [url, callers, seconds, warmUp, operation] = process.argv.slice(2);
const keys = 10_000;
const headers = grpcHeaders(`/etcdserverpb.KV/${operation === 'writes' ? 'Put' : 'Range'}`);
const value = operation === 'writes' ? field(2, Buffer.alloc(256, 'raft')) : Buffer.alloc(0);

const session = connect(url);
const latency = createHistogram();
let errors = 0;
let requests = 0;
let isMeasuring = false;
let isRunning = true;

const loops = Promise.all(Array.from({ length: Number(callers) }, loop));
await Promise.race([sleep(1000 * Number(warmUp)), loops]);
isMeasuring = true;
const startedAt = performance.now();
await Promise.race([sleep(1000 * Number(seconds)), loops]);
const perSecond = (1000 * latency.count) / (performance.now() - startedAt);
isMeasuring = false;
isRunning = false;
await loops;
session.close();
const [p50Ms, p99Ms] = [50, 99].map((percentile) => latency.percentile(percentile) / 1000);
console.log(JSON.stringify({ perSecond, p50Ms, p99Ms, errors }));

async function loop() {
  while (isRunning) {
    const sentAt = performance.now();
    const succeeded = await call();
    if (!isMeasuring) continue;
    if (succeeded) latency.record(Math.max(1, Math.round(1000 * (performance.now() - sentAt))));
    else errors++;
  }
}

/** @returns {Promise<boolean>} */
function call() {
  const key = field(1, Buffer.from(`bench/${String(requests++ % keys).padStart(8, '0')}`));
  return new Promise((resolve, reject) => {
    const stream = session.request(headers);
    let succeeded = false;
    stream.on('trailers', (trailers) => (succeeded = trailers['grpc-status'] === '0'));
    stream.on('error', reject);
    stream.on('end', () => resolve(succeeded));
    stream.resume().end(grpcMessage(Buffer.concat([key, value])));
  });
}

/**
 * Encodes a length-delimited Protocol Buffers field of less than 16 KiB.
 * @param {number} number
 * @param {Buffer} bytes
 */
function field(number, bytes) {
  const length = bytes.length < 128 ? [bytes.length] : [(bytes.length % 128) + 128, bytes.length >> 7];
  return Buffer.concat([Buffer.from([number * 8 + 2, ...length]), bytes]);
}
