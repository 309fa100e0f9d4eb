// node customers-member.mjs OPTIONS
// A service with a table of customers and the default settings. Without `peers`, it waits for the leader to call.
import { startNode } from '@raft/core';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { tcpTransport } from '@raft/transport-tcp';
import { customers } from './customers-machine.mjs';

const { id, address, peers, directory, backend } = JSON.parse(process.argv[2]);
const node = await startNode({
  id,
  bootstrap: peers,
  listen: address,
  transport: tcpTransport,
  storage: (backend === 'level' ? levelStorage : fileStorage)({ directory }),
  stateMachine: customers,
  service: nodeService,
});
process.once('SIGTERM', () => void node.stop());
process.stdin.on('end', () => process.exit(1)).resume();
process.stdin.unref();
await node.read(['email', ''], { timeoutMs: 60_000 });
console.log('caught up');
