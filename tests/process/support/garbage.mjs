// Passes 32 MiB through a node, and prints how many MiB survive young-generation garbage collections.
//   node --expose-gc --no-concurrent-array-buffer-sweeping garbage.mjs snapshot|reads
import { createNode } from '@raft/core';
import { encodeSet, kvService, KvStateMachine } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';

const collect = () => globalThis.gc({ type: 'minor' });

async function* pieces() {
  for (let count = 1; count <= 512; count++) {
    yield new Uint8Array(64 * 1024);
    if (count % 64 === 0) collect();
  }
}

const discard = async () => {};
const storage = Object.assign(memoryStorage(), {
  createSnapshot: async () => ({ write: discard, commit: discard, abort: discard }),
});
// Without hasIsolatedSnapshots, the node would keep a copy of the chunks that storage has not taken yet.
const stateMachine = Object.assign(new KvStateMachine(), { snapshot: pieces, hasIsolatedSnapshots: true });
const transport = memoryNetwork().transport({ nodeId: '1', address: '1' });
// Starting from the clock needs a first snapshot, which this storage would discard.
const node = createNode({
  id: '1',
  bootstrap: { 1: '1' },
  bootstrapFromClock: false,
  storage,
  transport,
  stateMachine,
});
await node.start();
await node.propose(encodeSet('key', 'value'));

globalThis.gc();
const before = process.memoryUsage().arrayBuffers;
if (process.argv[2] === 'snapshot') {
  await node.snapshot();
} else {
  const serve = kvService(node);
  const payload = kvV1.Request.encode({ get: { key: Buffer.from('key') } }).finish();
  for await (const piece of pieces()) await new Promise((respond, fail) => serve({ payload, piece, respond, fail }));
}
collect();
console.log(String((process.memoryUsage().arrayBuffers - before) / 2 ** 20));
await node.stop();
