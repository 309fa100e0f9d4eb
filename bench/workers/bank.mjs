// The state machine of the transfers benchmark.
import { z } from 'zod';

/** @typedef {{ replicate: 'rows' | 'commands', work?: number, hasSchema?: boolean }} BankOptions `work` is the extra CPU time of a transfer, in milliseconds. */

/** @type {(ms: number) => void} */
function compute(ms) {
  // Unlike the elapsed time, the CPU time does not pass while other members use the cores.
  const start = process.cpuUsage();
  for (let used = 0; used < 1000 * ms;) {
    const { user, system } = process.cpuUsage(start);
    used = user + system;
  }
}

/**
 * @param {typeof import('@raft/core')} core
 * @param {BankOptions} options
 */
export function defineBank({ defineTables, table }, { replicate, work = 0, hasSchema = false }) {
  /** @type {import('@raft/core').Table<{ balance: number }>} */
  const accounts = hasSchema ? table(z.object({ balance: z.int().nonnegative() })) : table();
  return defineTables({
    version: 1,
    replicate,
    tables: { accounts },
    commands: {
      open(db, /** @type {number} */ from, /** @type {number} */ to, /** @type {number} */ balance) {
        for (let id = from; id < to; id++) db.accounts.set(String(id), { balance });
      },
      transfer(db, /** @type {string} */ from, /** @type {string} */ to, /** @type {number} */ amount) {
        if (work > 0) compute(work);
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
