import { defineTables, table } from '@raft/core';

export const customers = defineTables({
  version: 1,
  tables: { customers: table().index('byEmail', ({ email }) => [email]) },
  commands: {
    signUp: (db, key, email) => db.customers.set(key, { email }),
    erase: (db, key) => db.customers.delete(key),
  },
  queries: { email: (db, key) => db.customers.get(key)?.email },
});
