// The equivalent of kv-load.mjs for etcd:   node etcd-load.mjs
// It calls KV.Put, or the linearizable KV.Range, directly over node:http2. @grpc/grpc-js needs six times the CPU time,
// which would dominate the result when the client shares a machine with the servers.
import { connect } from 'node:http2';
import { serve } from '../../scripts/child.mjs';
import { runClosedLoop, value } from './closed-loop.mjs';
import { grpcHeaders, grpcMessage } from './frames.mjs';
import { steadyWriter } from './steady-writer.mjs';

/** @typedef {import('node:http2').ClientHttp2Session} Session */

const put = { headers: grpcHeaders('/etcdserverpb.KV/Put'), valueField: field(2, value) };
const range = { headers: grpcHeaders('/etcdserverpb.KV/Range'), valueField: Buffer.alloc(0) };
/** The connection that callers share, by the leader's URL. @type {Record<string, Session>} */
const shared = {};

serve({
  /** @param {import('../harness/cluster.mjs').LoadRequest} request */
  async load({ leader, load }) {
    const sessions = load.separateClients
      ? Array.from({ length: load.callers }, () => connect(leader))
      : [(shared[leader] ??= connect(leader))];
    const method = load.operation === 'reads' ? range : put;
    const result = await runClosedLoop(load, (key, caller) => call(sessions[caller % sessions.length], method, key));
    if (load.separateClients) for (const session of sessions) session.close();
    return result;
  },
  ...steadyWriter(([url]) => {
    const session = connect(url);
    return { write: (key) => putUntilDone(session, key), close: () => session.destroy() };
  }),
});

/**
 * A follower does not resend a write that it has forwarded to a failed leader, so that call would wait 7 s for its
 * timeout. Resending it measures etcd's election instead. The first response settles the write.
 * @type {(session: Session, key: string) => Promise<void>}
 */
function putUntilDone(session, key) {
  /** @type {NodeJS.Timeout} */
  let timer;
  return new Promise((resolve, reject) => {
    const send = () => void call(session, put, key).then(resolve, reject);
    timer = setInterval(send, 20);
    send();
  }).finally(() => clearInterval(timer));
}

/** @type {(session: Session, method: typeof put, key: string) => Promise<void>} */
function call(session, { headers, valueField }, key) {
  return new Promise((resolve, reject) => {
    const stream = session.request(headers);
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
