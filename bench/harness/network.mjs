// A wide-area network on loopback: one TCP proxy in front of each member, which adds latency and injects faults.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises';
import { addressOf } from './processes.mjs';

/** @import { Socket } from 'node:net' */

/** Linux's first retransmission timeout for a SYN, and what it adds to the round-trip time for data. */
const synTimeoutMs = 1000;
const minRetransmitMs = 200;

const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/**
 * A timer takes at least 1 ms, which would double a round trip of 1 ms. A short wait therefore blocks in small slices,
 * and handles I/O between them.
 * @param {number} time
 */
async function sleepUntil(time) {
  if (time - performance.now() >= 2) return sleep(time - performance.now());
  while (performance.now() < time) {
    Atomics.wait(neverNotified, 0, 0, 0.02);
    await nextIteration();
  }
}

/**
 * A proxy tells who is connecting by searching the handshake for the ids, so they must be distinctive.
 * @param {Record<string, string>} listeners The address that each member listens on, by id.
 * @param {number} roundTripMs
 */
export async function startNetwork(listeners, roundTripMs) {
  /** @type {Set<Socket>} */
  const sockets = new Set();
  let stalled = Promise.resolve();
  /** @type {string | undefined} */
  let isolated;

  /**
   * Resolves when a packet that was sent at `sentAt` arrives. A partition drops packets, and TCP retransmits them with
   * exponential backoff, so a connection does not resume at the moment that the partition heals.
   * @type {(ends: string[], sentAt: number, retransmitMs: number) => Promise<void>}
   */
  async function travel(ends, sentAt, retransmitMs) {
    await sleepUntil(sentAt + roundTripMs / 2);
    await stalled;
    for (let waitMs = retransmitMs; ends.some((id) => id === isolated); waitMs *= 2) {
      await sleep(waitMs, undefined, { ref: false });
    }
  }

  /** @type {(from: Socket, to: Socket, ends: string[]) => void} */
  function relay(from, to, ends) {
    let queue = Promise.resolve();
    /** @param {() => unknown} deliver */
    const send = (deliver) => {
      const sentAt = performance.now();
      queue = queue.then(() => travel(ends, sentAt, roundTripMs + minRetransmitMs)).then(() => void deliver());
    };
    from.on('data', (chunk) => send(() => to.write(chunk)));
    from.on('close', () => send(() => to.destroy()));
    from.resume();
  }

  /** @param {Socket} socket */
  function track(socket) {
    sockets.add(socket);
    // Resets and refusals are expected, and reach the other side through `close`.
    return socket.on('error', () => {}).on('close', () => sockets.delete(socket));
  }

  /** @type {(near: Socket, target: string, hello: Buffer) => Promise<void>} */
  async function open(near, target, hello) {
    // Keep reading, or an attempt that its member has abandoned would go unnoticed, and reach the target late.
    const early = [hello];
    /** @param {Buffer} chunk */
    const collect = (chunk) => void early.push(chunk);
    near.on('data', collect);
    const ends = Object.keys(listeners).filter((id) => id === target || hello.includes(id));
    // The TCP handshake takes one round trip.
    await travel(ends, performance.now(), synTimeoutMs);
    await sleep(roundTripMs / 2);
    if (near.destroyed) return;
    const [host, port] = listeners[target].split(':');
    const far = track(connect({ host, port: Number(port), noDelay: true }));
    near.off('data', collect).pause().unshift(Buffer.concat(early));
    relay(near, far, ends);
    relay(far, near, ends);
  }

  const proxies = Object.keys(listeners).map((id) => ({
    id,
    server: createServer({ noDelay: true }, (near) => {
      track(near).once('data', (/** @type {Buffer} */ hello) => void open(near, id, hello));
    }).listen(0, '127.0.0.1'),
  }));
  await Promise.all(proxies.map(({ server }) => once(server, 'listening')));

  function reset() {
    for (const socket of sockets) socket.resetAndDestroy();
  }

  return {
    /** The address at which the others reach each member. */
    peers: Object.fromEntries(proxies.map(({ id, server }) => [id, addressOf(server)])),
    /**
     * Holds all traffic, and delivers it when the stall ends.
     * @param {number} durationMs
     */
    stall: (durationMs) => (stalled = sleep(durationMs)),
    /** @param {number} ms */
    setRoundTrip: (ms) => void (roundTripMs = ms),
    /** @param {string} id */
    isolate: (id) => void (isolated = id),
    heal: () => void (isolated = undefined),
    reset,
    close() {
      for (const { server } of proxies) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
