// The records of the large-state and restart benchmarks, whose figures the manual compares.

/** @param {number} id */
export const userOf = (id) => ({ id, name: `name ${id}`, tags: ['a', 'b'], balance: 3 * id });

/**
 * @param {typeof import('@raft/core')} core The build that is being measured.
 * @param {boolean} logsCommands
 */
export function defineUsers({ defineTables, table }, logsCommands) {
  /** @type {import('@raft/core').Table<ReturnType<typeof userOf>>} */
  const users = table();
  return defineTables({
    version: 1,
    replicate: logsCommands ? 'commands' : 'rows',
    tables: { users: users.index('byName', ({ name }) => [name]).index('byBalance', ({ balance }) => [balance]) },
    commands: {
      add(db, /** @type {number} */ from, /** @type {number} */ to) {
        for (let id = from; id < to; id++) db.users.set(`user-${id}`, userOf(id));
      },
      visit: (db, /** @type {number} */ id) => ++(db.users.get(`user-${id}`) ?? userOf(id)).balance,
    },
    queries: { first: (db) => db.users.list({ index: 'byName', limit: 1 }).items.length },
  });
}
