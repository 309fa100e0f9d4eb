// Runs three nodes in one process, each with its own SQLite database. Each run adds a note.
import { startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { Database } from './database.ts';

const { transport } = memoryNetwork();
const bootstrap = { 1: 'node-1', 2: 'node-2', 3: 'node-3' };

async function start(id: string) {
  const database = new Database(`.data/${id}/notes.sqlite`);
  const storage = fileStorage({ directory: `.data/${id}/log` });
  const node = await startNode({ id, bootstrap, transport, storage, stateMachine: database });
  return { node, database };
}
const members = await Promise.all([start('1'), start('2'), start('3')]);
const [{ node }, { node: other }] = members;

await node.propose({ sql: 'CREATE TABLE IF NOT EXISTS notes (text, at)' });
await node.propose({ sql: 'INSERT INTO notes VALUES (?, ?)', values: ['hello', Date.now()] });
console.log(await node.propose({ sql: 'INSERT INTO notes VALUES (random(), 0)' }));
console.log(await other.read({ sql: 'SELECT text, count(*) AS times FROM notes GROUP BY text' }));

for (const { node, database } of members) {
  await node.stop();
  database.close();
}
