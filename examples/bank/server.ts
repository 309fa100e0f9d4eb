// One member of the bank: server.ts ID
import { createServer } from 'node:http';
import { startNode } from '@raft/core';
import { monitor } from '@raft/monitor';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { addressOf, founders, httpPortOf } from './addresses.ts';
import { bank } from './bank.ts';

const id = process.argv[2] ?? '1';

const node = await startNode({
  id,
  listen: addressOf(id),
  // Any other node waits until `raft-client members add` names it.
  ...(id in founders ? { bootstrap: founders } : {}),
  transport: tcpTransport,
  storage: fileStorage({ directory: `.data/${id}` }),
  stateMachine: bank,
  service: nodeService,
  logger: (_, message) => console.log(message),
});
node.on('fatal', () => process.exit(1));

createServer(monitor(node)).listen(httpPortOf(id), '127.0.0.1', () => console.log(`node ${id} is ready`));
