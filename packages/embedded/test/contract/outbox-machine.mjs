import { defineTables, table } from '@raft/core';

export default defineTables({
  version: 1,
  replicate: import.meta.url.endsWith('?rows') ? 'rows' : 'commands',
  tables: { outbox: table() },
  commands: { add: (db, id) => void db.outbox.set(id, {}), sent: (db, id) => db.outbox.delete(id) },
  queries: { pending: (db) => db.outbox.list({ limit: 5 }).items.map(({ key }) => key) },
});
