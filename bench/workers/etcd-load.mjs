// The equivalent of kv-load.mjs for etcd:   node etcd-load.mjs URL LOAD-JSON
// It calls KV.Put, or the linearizable KV.Range, directly over node:http2. @grpc/grpc-js needs six times the CPU time,
// which would dominate the result when the client shares a machine with the servers.
import { connect } from 'node:http2';
import { runClosedLoop, value } from './closed-loop.mjs';
import { grpcHeaders, grpcMessage } from './frames.mjs';

const url = process.argv[2];
/** @type {import('../harness/cluster.mjs').Load} */
const load = JSON.parse(process.argv[3]);
const isRead = load.operation === 'reads';
const headers = grpcHeaders(`/etcdserverpb.KV/${isRead ? 'Range' : 'Put'}`);
const valueField = isRead ? Buffer.alloc(0) : field(2, value);

const sessions = Array.from({ length: load.separateClients ? load.callers : 1 }, () => connect(url));
console.log(JSON.stringify(await runClosedLoop(load, call)));
for (const session of sessions) session.close();

/** @type {(key: string, caller: number) => Promise<void>} */
function call(key, caller) {
  return new Promise((resolve, reject) => {
    const stream = sessions[caller % sessions.length].request(headers);
    /** @type {import('node:http2').IncomingHttpHeaders} */
    let status = {};
    // A failed call may have its status in the headers.
    stream.on('response', (fields) => (status = fields)).on('trailers', (fields) => (status = fields));
    stream.on('error', reject);
    stream.on('end', () => {
      if (status['grpc-status'] === '0') resolve();
      else reject(new Error(`the request for ${key} failed: ${String(status['grpc-message'])}`));
    });
    stream.resume().end(grpcMessage(Buffer.concat([field(1, Buffer.from(key)), valueField])));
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
