import { startNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';

const network = memoryNetwork();
const peers = { 1: '1' };
const node = await startNode({
  id: '1',
  storage: memoryStorage(),
  transport: network.transport,
  stateMachine: new KvStateMachine(),
  service: kvService,
  bootstrap: peers,
});
const client = new KvClient({ peers, connector: network.connector() });

await client.set('greeting', 'hello');
const found = await client.get('greeting');
console.log(Buffer.from(found!.value).toString()); // hello

client.close();
await node.stop();
