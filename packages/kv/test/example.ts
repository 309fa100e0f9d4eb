import { startNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';

const network = memoryNetwork();
const members = { 1: 'node-1', 2: 'node-2', 3: 'node-3' };

const nodes = await Promise.all(
  Object.entries(members).map(([id, address]) =>
    startNode({
      id,
      storage: memoryStorage(),
      transport: network.transport({ nodeId: id, address }),
      stateMachine: new KvStateMachine(),
      service: kvService,
      bootstrap: members,
    }),
  ),
);

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

const client = new KvClient({ peers: members, connector: network.connector() });

await client.set('greeting', 'hello');
const found = await client.get('greeting');
console.log(text(found!.value)); // hello

// Only if no other client was quicker.
const swap = await client.compareAndSet('greeting', { revision: found!.revision }, 'hello raft');
console.log(swap.swapped); // true

for await (const { key, value } of client.list('gr')) {
  console.log(`${text(key)} = ${text(value)}`); // greeting = hello raft
}

await client.delete('greeting');
console.log(await client.get('greeting')); // undefined

client.close();
for (const node of nodes) await node.stop();
