// The operations of `pnpm bench coordination` for etcd, directly over node:http2 (see workers/etcd-load.mjs for why).
import { connect } from 'node:http2';
import { grpcHeaders, grpcMessage } from '../workers/frames.mjs';

/** @import { CoordinationClient } from '../coordination.mjs' */
/** @typedef {Record<number, number | string | Buffer>} Fields A Protocol Buffers message, by field number. */

const renewalSliceMs = 100;

/**
 * @param {string} url
 * @returns {CoordinationClient}
 */
export function etcdClient(url) {
  const session = connect(url);
  let lastLease = 0;
  /** @type {{ id: number, intervalMs: number, dueAt: number }[]} */
  const renewed = [];

  /**
   * @param {string} method
   * @param {(message: Buffer) => void} onMessage
   */
  function open(method, onMessage) {
    const stream = session.request(grpcHeaders(method));
    let unread = Buffer.alloc(0);
    stream.on('data', (/** @type {Buffer} */ chunk) => {
      unread = Buffer.concat([unread, chunk]);
      while (unread.length >= 5 && unread.length >= 5 + unread.readUInt32BE(1)) {
        const end = 5 + unread.readUInt32BE(1);
        onMessage(unread.subarray(5, end));
        unread = unread.subarray(end);
      }
    });
    return stream;
  }

  /** @type {(method: string, ...parts: Fields[]) => Promise<Buffer>} */
  const call = (method, ...parts) =>
    new Promise((resolve, reject) => {
      const stream = open(method, resolve).on('error', reject);
      const check = (/** @type {import('node:http2').IncomingHttpHeaders} */ headers) => {
        const { 'grpc-status': status = '0', 'grpc-message': message } = headers;
        if (status !== '0') reject(new Error(`etcd ${method} failed: ${String(message)}`));
      };
      stream.on('response', check).on('trailers', check);
      stream.end(grpcMessage(Buffer.concat(parts.map(encode))));
    });

  /** @param {number} ttlMs */
  async function grant(ttlMs) {
    const id = ++lastLease;
    await call('/etcdserverpb.Lease/LeaseGrant', { 1: Math.ceil(ttlMs / 1000), 2: id });
    return id;
  }

  // Like etcd's own client, renew each lease after a third of its TTL, all on one stream.
  const keepAlive = open('/etcdserverpb.Lease/LeaseKeepAlive', (response) => {
    if (numberIn(response, 3) === 0) throw new Error('an etcd lease has expired');
  });
  const timer = setInterval(() => {
    const now = performance.now();
    const due = renewed.filter(({ dueAt }) => dueAt <= now);
    for (const lease of due) lease.dueAt = now + lease.intervalMs;
    if (due.length > 0) keepAlive.write(Buffer.concat(due.map(({ id }) => grpcMessage(encode({ 1: id })))));
  }, renewalSliceMs);

  /** @param {number} ttlMs */
  async function holdLease(ttlMs) {
    const id = await grant(ttlMs);
    renewed.push({ id, intervalMs: ttlMs / 3, dueAt: performance.now() + ttlMs / 3 });
    return id;
  }

  return {
    async contender(name, inBackground) {
      // The lock's key is derived from the lease. With one lease, a pending Unlock could delete the next Lock's key.
      const leases = await Promise.all(Array.from({ length: inBackground ? 2 : 1 }, () => holdLease(60_000)));
      let acquisitions = 0;
      return async (job) => {
        const lease = leases[acquisitions++ % leases.length];
        const [key] = bytesIn(await call('/v3lockpb.Lock/Lock', { 1: name, 2: lease }), 2);
        await job();
        const release = call('/v3lockpb.Lock/Unlock', { 1: key });
        await (inBackground ? inBackground(release) : release);
      };
    },
    close() {
      clearInterval(timer);
      session.destroy();
    },
  };
}

/**
 * @param {number} value
 * @returns {number[]}
 */
const varint = (value) => (value < 128 ? [value] : [(value % 128) + 128, ...varint(Math.floor(value / 128))]);

/** @param {Fields} fields */
function encode(fields) {
  const parts = Object.entries(fields).flatMap(([number, value]) => {
    if (typeof value === 'number') return [Buffer.from([8 * Number(number), ...varint(value)])];
    const bytes = Buffer.from(value);
    return [Buffer.from([8 * Number(number) + 2, ...varint(bytes.length)]), bytes];
  });
  return Buffer.concat(parts);
}

/**
 * Returns the values of one field. etcd's responses contain only varints and length-delimited fields.
 * @param {Buffer} message
 * @param {number} number
 */
function valuesIn(message, number) {
  let at = 0;
  const read = () => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      value += (message[at] % 128) * scale;
      if (!(message[at++] >= 128)) return value;
    }
  };
  /** @type {(number | Buffer)[]} */
  const values = [];
  while (at < message.length) {
    const [tag, size] = [read(), read()];
    const value = tag % 8 === 0 ? size : message.subarray(at, (at += size));
    if (tag >> 3 === number) values.push(value);
  }
  return values;
}

/** @type {(message: Buffer, number: number) => number} */
const numberIn = (message, number) => valuesIn(message, number).find((value) => typeof value === 'number') ?? 0;

/** @type {(message: Buffer, number: number) => Buffer[]} */
const bytesIn = (message, number) => valuesIn(message, number).filter((value) => typeof value !== 'number');
