// One node of a key-value store that an application starts with `startNode`. The parent passes the options as JSON.
import { startNode } from '@raft/core';
import { kvService, KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';

const { directory, ...options } = JSON.parse(process.argv[2]);
const node = await startNode({
  ...options,
  transport: (given) => tcpTransport({ ...given, insecure: true }),
  storage: fileStorage({ directory }),
  stateMachine: new KvStateMachine(),
  service: kvService,
  logger: (level, message) => level !== 'debug' && console.error(new Date().toISOString(), level, message),
});
node.on('fatal', () => process.exit(1));
process.once('SIGTERM', () => void node.stop());
