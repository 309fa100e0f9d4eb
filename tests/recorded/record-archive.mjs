// Wrote archive.json, with an archive of format 1, the cursors of its events, and the disk of its cluster. Never record that file
// again: later releases must read it as it is. For a new format, record another file.
//
//   node tests/recorded/record-archive.mjs FILE
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { archive, readChanges } from '@raft/archive';
import { startNode } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { centsShop, shop } from './archive-shop.mjs';
import { pack } from './directories.mjs';

const root = mkdtempSync(join(tmpdir(), 'raft-record-'));
const [data, directory] = [join(root, 'data'), join(root, 'archive')];
const network = memoryNetwork();
const client = connect({ peers: ['1'], connector: network.connector(), stateMachine: shop, timeoutMs: 60_000 });
/** @param {number} [backupEveryMs] */
const sync = (backupEveryMs) => archive(client, directory, { once: true, backupEveryMs });
/** @param {typeof shop} stateMachine @param {number} retainedEntries */
const start = (stateMachine, retainedEntries) =>
  startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: fileStorage({ directory: data }),
    transport: network.transport,
    service: nodeService,
    stateMachine,
    retainedEntries,
  });

let node = await start(shop, 0);
await client.propose(['put', 'a', 1]);
await sync();
await client.propose(['reprice', 'a', 2]);
await client.propose(['put', 'b', 3]);
await sync(0);
await client.propose(['remove', 'b']);
await node.snapshot();
await sync();
await node.stop();
node = await start(centsShop, 1000);
while (node.status().stateMachineVersion?.active !== 2) await setTimeout(10);
await sync();
await client.propose(['reprice', 'a', 250]);
await sync();
client.close();
await node.stop();

const feeds = [];
for (const selection of [{}, { tables: ['orders'], key: 'a' }]) {
  const events = [];
  for await (const event of readChanges(directory, { ...selection, since: 0 })) events.push(event);
  feeds.push({ selection, events });
}
writeFileSync(process.argv[2], `${JSON.stringify({ archive: pack(directory), data: pack(data), feeds }, null, 2)}\n`);
rmSync(root, { recursive: true });
