// One member: server.ts ID [BACKUP]
import { createReadStream } from 'node:fs';
import { startNode } from '@raft/core';
import { nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { addressOf, founders } from './addresses.ts';
import { Database } from './database.ts';

const [id = '1', backup] = process.argv.slice(2);
const directory = `${process.env['DATA'] ?? '.data'}/${id}`;
const database = new Database(`${directory}/database.sqlite`);

const node = await startNode({
  id,
  listen: addressOf(id),
  // Any other node waits until `raft-client members add` names it.
  ...(id in founders ? { bootstrap: founders } : {}),
  ...(backup === undefined ? {} : { restoreFrom: () => createReadStream(backup, { highWaterMark: 2 ** 20 }) }),
  transport: tcpTransport,
  storage: fileStorage({ directory: `${directory}/log` }),
  stateMachine: database,
  // A custom state machine has to opt in. Its digest must be equal for equal states, and must not block for long.
  autoCheck: true,
  service: nodeService,
  logger: (_, message) => console.log(message),
});
node.on('fatal', () => process.exit(1));
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void node.stop().then(() => database.close()));
console.log(`node ${id} is ready`);
