// The state machine of the transfers benchmark.

/** @param {typeof import('@raft/core')} core */
export function defineBank({ defineTables, table }) {
  /** @type {import('@raft/core').Table<{ balance: number }>} */
  const accounts = table();
  return defineTables({
    version: 1,
    tables: { accounts },
    commands: {
      open(db, /** @type {number} */ from, /** @type {number} */ to, /** @type {number} */ balance) {
        for (let id = from; id < to; id++) db.accounts.set(String(id), { balance });
      },
      transfer(db, /** @type {string} */ from, /** @type {string} */ to, /** @type {number} */ amount) {
        const [source, target] = [db.accounts.get(from), db.accounts.get(to)];
        if (!source || !target) throw new Error('unknown account');
        if ((source.balance -= amount) < 0) throw new Error('insufficient funds');
        target.balance += amount;
      },
    },
    queries: {
      sum(db, /** @type {string | null} */ after) {
        const { items, next = null } = db.accounts.list({ after, limit: 1000 });
        return { sum: items.reduce((sum, { row }) => sum + row.balance, 0), next };
      },
    },
  });
}
