// Archives a node, follows its changes, and restores the point before the last one. Prints `100 1 100`.
import { createReadStream, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { archive, readChanges, writeBackup } from '@raft/archive';
import { defineTables, startNode, table } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';

const peers = { 1: `127.0.0.1:${process.argv[2]}` };
const patient = { timeoutMs: 60_000 };
const directory = mkdtempSync('archive-');
const [archived, backup] = [join(directory, 'archive'), join(directory, 'backup')];
const stateMachine = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { prices: table() },
  commands: { reprice: (db, id, cents) => void db.prices.set(id, { cents }) },
  queries: { price: (db, id) => db.prices.get(id).cents },
});
const start = (name, options) =>
  startNode({
    id: '1',
    bootstrap: peers,
    stateMachine,
    storage: fileStorage({ directory: join(directory, name) }),
    transport: tcpTransport,
    service: nodeService,
    ...options,
  });

const node = await start('original');
const client = connect({ peers, connector: tcpConnector(), stateMachine });
await client.propose(['reprice', 'tea', 100], patient);
await archive(client, archived, { once: true });

const stop = new AbortController();
const archiving = archive(client, archived, { signal: stop.signal });
await client.propose(['reprice', 'tea', 1], patient);
let mistake;
for await (mistake of readChanges(archived, { follow: true })) if (mistake.cause === 'call') break;
stop.abort();
await archiving;
client.close();
await node.stop();

await writeBackup(archived, backup, { at: mistake.index - 1 });
const restored = await start('restored', { restoreFrom: () => createReadStream(backup) });
const [{ before, after }] = mistake.changes;
console.log([before.cents, after.cents, await restored.read(['price', 'tea'], patient)].join(' '));
await restored.stop();
