// Loads that `raft-client bench` does not have: at a given rate, at other levels of consistency, up to a number of writes.
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from 'node:path';

const packages = join(import.meta.dirname, '../../packages');
const { KvClient } = await import(join(packages, 'kv/dist/index.js'));
const { tcpConnector } = await import(join(packages, 'transport-tcp/dist/index.js'));
const { grpcConnector } = await import(join(packages, 'transport-grpc/dist/index.js'));

const keys = 10_000;
const warmUpMs = 1000;
/** A client rejects more calls at a time. */
const maxInFlight = 10_000;
const connect = (peers, transport) =>
  new KvClient({ peers, connector: transport === 'grpc' ? grpcConnector() : tcpConnector(), timeoutMs: 60_000 });

/** Callers in a closed loop. Resolves with the calls a second, or without `seconds` once there were `count`. */
async function closedLoop(callers, { seconds = Number.POSITIVE_INFINITY, count = Number.POSITIVE_INFINITY }, call) {
  const from = performance.now() + (count === Number.POSITIVE_INFINITY ? warmUpMs : 0);
  const until = from + 1000 * seconds;
  let [begun, measured] = [0, 0];
  const loop = async (caller) => {
    while (begun < count && performance.now() < until) {
      await call(begun++, caller);
      if (performance.now() >= from) measured++;
    }
  };
  await Promise.all(Array.from({ length: callers }, (_, caller) => loop(caller)));
  return (1000 * measured) / (performance.now() - from);
}

export async function write({ addresses, transport, callers, seconds, count, valueBytes = 256, keyOf }) {
  const client = connect(addresses, transport);
  const value = Buffer.alloc(valueBytes, 'raft');
  // Large values share fewer keys, as the map is in memory.
  const shared = Math.ceil((keys * 256) / valueBytes);
  try {
    return await closedLoop(callers, { seconds, count }, (at) =>
      client.set(keyOf?.(at) ?? `key/${at % shared}`, value),
    );
  } finally {
    client.close();
  }
}

/** Writes `count` keys, of which a million hold a GiB. */
export function fill(addresses, count) {
  return write({ addresses, callers: 256, count, valueBytes: 1074, keyOf: (at) => `kept/${at}` });
}

/** `addresses` has a list for each client; the callers share the clients. */
export async function read({ addresses, transport, callers, seconds, level }) {
  const clients = addresses.map((peers) => connect(peers, transport));
  try {
    return await closedLoop(callers, { seconds }, async (at, caller) => {
      const found = await clients[caller % clients.length].get(`key/${at % keys}`, { level });
      if (found === undefined) throw new Error(`write ${keys} keys before they are read`);
    });
  } finally {
    for (const client of clients) client.close();
  }
}

/** Writes and reads of few keys, through a client for each server. Resolves with the history, in which each value is unique. */
export async function recordHistory({ addresses, callers, seconds }) {
  const clients = addresses.map((address) => connect([address]));
  const writer = connect(addresses);
  const history = [];
  const now = () => Math.round(1e6 * performance.now());
  try {
    await closedLoop(callers, { seconds }, async (at, caller) => {
      const [key, call] = [`history/${at % 101}`, now()];
      const op = Math.floor(at / 7) % 2 === 0 ? 'set' : 'get';
      let value = String(at);
      if (op === 'set') await writer.set(key, value.padEnd(256));
      else {
        const found = await clients[caller % clients.length].get(key);
        value = found === undefined ? null : Buffer.from(found.value).toString().trimEnd();
      }
      history.push({
        client: String(caller),
        op,
        key,
        [op === 'set' ? 'value' : 'output']: value,
        call,
        return: now(),
      });
    });
    return history;
  } finally {
    for (const client of [writer, ...clients]) client.close();
  }
}

/** Writes that begin at a steady rate, however long the earlier ones take: for `seconds`, or while `during` works. */
export async function pacedWrites({ addresses, perSecond, seconds = Number.POSITIVE_INFINITY, during }) {
  const client = connect(addresses);
  const value = Buffer.alloc(256, 'raft');
  const latency = createHistogram();
  const started = performance.now();
  let until = started + warmUpMs + 1000 * seconds;
  const working =
    during &&
    sleep(warmUpMs)
      .then(during)
      .finally(() => (until = 0));
  const inFlight = new Set();
  for (let begun = 0, now = started; now < until; now = performance.now()) {
    for (; begun < ((now - started) * perSecond) / 1000 && inFlight.size < maxInFlight; begun++) {
      // Waiting counts from when the write was due, also the wait for a place in the client.
      const due = started + (1000 * begun) / perSecond;
      const call = client.set(`key/${begun % keys}`, value).then(() => {
        if (due >= started + warmUpMs) latency.record(Math.max(1, Math.round(1000 * (performance.now() - due))));
        inFlight.delete(call);
      });
      inFlight.add(call);
    }
    await sleep(1);
  }
  await Promise.all([working, ...inFlight]);
  client.close();
  return { p50Ms: latency.percentile(50) / 1000, p99Ms: latency.percentile(99) / 1000 };
}

export async function snapshotAtLeader(addresses) {
  const client = connect(addresses);
  try {
    const { leaderId, membership } = await client.status(addresses[0]);
    await client.snapshot(membership.addresses[leaderId], { timeoutMs: 300_000 });
  } finally {
    client.close();
  }
}
