// How long the event loop of a server stands still for what clients may ask of it, each at the largest size that the limits allow:
//   pnpm build && node --expose-gc packages/kv/bench/requests.mjs [--only watch] [--watches 10000] [--keys 300000]
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createNode } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { kvService, KvStateMachine } from '../dist/index.js';
import { measured, report } from './pauses.mjs';

const { values } = parseArgs({
  options: {
    // Of the names below: those that contain it.
    only: { type: 'string', default: '' },
    watches: { type: 'string', default: '10000' },
    keys: { type: 'string', default: '300000' },
  },
});
const watches = Number(values.watches);
const keys = Number(values.keys);
const MiB = 2 ** 20;

async function measure(name, work) {
  if (!name.includes(values.only)) return;
  await measured(name, async () => {
    const figures = await work();
    // The end of a long turn is seen only in the next one.
    await sleep(5);
    return figures instanceof Uint8Array || Array.isArray(figures) ? {} : figures;
  });
}

const encode = (request) => kvV1.Request.encode({ timeoutMs: 300_000, ...request }).finish();

/** One node with its service, and nothing between it and those who ask. */
async function serve() {
  const transport = memoryNetwork().transport({ nodeId: '1' });
  const node = createNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: memoryStorage(),
    transport,
    stateMachine: new KvStateMachine(),
    snapshotThresholdEntries: 0,
    snapshotThresholdBytes: 0,
    retainedEntries: 0,
  });
  await transport.start();
  await node.start();
  while (node.status().role !== 'leader') await sleep(5);
  const handler = kvService(node);
  const send = (payload) =>
    new Promise((resolve, reject) => {
      // The answer comes in a later turn, as from a connection.
      const respond = (answer) => setImmediate(resolve, answer);
      handler({ payload, respond, fail: (message) => reject(new Error(message)) });
    });
  const ask = (request) => send(encode(request));
  const close = async () => {
    await node.stop();
    await transport.close();
  };
  return { node, handler, ask, send, close };
}

const key = (n) => Buffer.from(`key/${String(n).padStart(10, '0')}`);
const answerOf = (bytes) => kvV1.Response.decode(bytes);

/** So many writes of `value`, some hundred at a time. */
async function fill({ ask }, count, value) {
  for (let at = 0; at < count; at += 500) {
    const batch = Array.from({ length: Math.min(500, count - at) }, (_, n) =>
      ask({ set: { key: key(at + n), value } }),
    );
    await Promise.all(batch);
    await nextTurn();
  }
}

const server = await serve();
await fill(server, keys, Buffer.alloc(100, 'raft'));
const latest = answerOf(await server.ask({ watch: {} })).watch.nextRevision - 1;
globalThis.gc?.();

await measure('list: a page of 1000 keys', () => server.ask({ list: {} }));
await measure('list: all keys, page by page', async () => {
  let after = new Uint8Array(0);
  let pages = 0;
  for (let more = true; more; pages++) {
    const { list } = answerOf(await server.ask({ list: { after } }));
    ({ more } = list);
    after = list.items.at(-1).key;
  }
  return { pages };
});

/** Requests for prefixes without changes. They are encoded before the measurement: that is the work of clients. */
const inVain = (fromRevision, waitMs) =>
  Array.from({ length: watches }, (_, n) =>
    encode({ watch: { prefix: Buffer.from(`none/${n}/`), fromRevision, waitMs } }),
  );
const resuming = inVain(latest - 90_000, 0);
await measure('watch: one from 90,000 changes ago', () => server.send(resuming[0]));
await measure(`watch: ${watches} from 90,000 changes ago, and a write`, async () => {
  const resumed = resuming.map(server.send);
  await nextTurn();
  const began = performance.now();
  await server.ask({ set: { key: key(0), value: Buffer.from('v') } });
  const writeMs = performance.now() - began;
  await Promise.all(resumed);
  return { writeMs };
});
const staying = inVain(latest - 90_000, 3000);
await measure(`watch: ${watches} from 90,000 changes ago that wait in vain`, () =>
  Promise.all(staying.map(server.send)),
);
if (`watch: ${watches} whose client leaves`.includes(values.only)) {
  const calls = inVain(latest + 1, 60_000).map((payload) => ({ payload, respond() {}, fail() {} }));
  for (const [n, call] of calls.entries()) {
    server.handler(call);
    if (n % 500 === 0) await nextTurn();
  }
  await measure(`watch: ${watches} whose client leaves`, async () => {
    for (const call of calls) call.oncancel();
    await sleep(500);
  });
}
await measure(`watch: ${watches} that each find all of 90,000 changes`, async () => {
  const request = encode({ watch: { fromRevision: latest - 90_000 } });
  await Promise.all(Array.from({ length: watches }, async () => void (await server.send(request))));
});
await measure('watch: 10 that read 90,000 changes each', async () => {
  const read = async () => {
    for (let fromRevision = latest - 90_000; fromRevision <= latest;) {
      fromRevision = answerOf(await server.ask({ watch: { fromRevision } })).watch.nextRevision;
    }
  };
  await Promise.all(Array.from({ length: 10 }, read));
});
await measure(`watch: ${watches} that wait for a value of a mebibyte`, async () => {
  const { nextRevision: fromRevision } = answerOf(await server.ask({ watch: {} })).watch;
  const request = encode({ watch: { fromRevision, waitMs: 60_000 } });
  let bytes = 0;
  // What is answered is let go of at once, as a connection does that is read.
  const waiting = Array.from({ length: watches }, async () => {
    const { length } = await server.send(request);
    bytes += length;
  });
  // A write behind so many calls might be rejected.
  for (let started = 0; started < watches; started += 1000) await nextTurn();
  await server.ask({ set: { key: key(0), value: Buffer.alloc(MiB) } });
  await Promise.all(waiting);
  return { answeredGiB: bytes / 2 ** 30 };
});

await measure('snapshot', () => server.ask({ snapshot: {} }));

for (const [count, bytes, what] of [
  [16_000, 100, '100 bytes'],
  [60, MiB, 'a mebibyte'],
]) {
  const requests = Array.from({ length: count }, (_, n) =>
    encode({ set: { key: key(n), value: Buffer.alloc(bytes) } }),
  );
  await measure(`batch: ${count} writes of ${what} in one turn`, () => Promise.all(requests.map(server.send)));
}
await measure('list: 100 at once', () => Promise.all(Array.from({ length: 100 }, () => server.ask({ list: {} }))));
await measure('list: pages of values of a mebibyte', async () => {
  for (let n = 0; n < 60; n++) await server.ask({ list: { after: key(n) } });
});
report('map', { keys });
await server.close();
