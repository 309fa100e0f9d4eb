import { startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { afterAll } from 'vitest';
import { KvClient, kvService, KvStateMachine } from '../../src/index.js';

/** Starts one node for all tests of a file, which saves each test an election. Await it at the top level. */
export async function clientOfSharedNode(): Promise<KvClient> {
  const network = memoryNetwork();
  const peers = { 1: '1' };
  const node = await startNode({
    id: '1',
    bootstrap: peers,
    storage: memoryStorage(),
    transport: network.transport({ nodeId: '1', address: '1' }),
    stateMachine: new KvStateMachine(),
    service: kvService,
  });
  const client = new KvClient({ peers, connector: network.connector(), timeoutMs: 20_000 });
  afterAll(async () => {
    client.close();
    await node.stop();
  });
  return client;
}
