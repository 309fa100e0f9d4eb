// The state machine. The servers run it, and clients import it for its types and its codec.
import { defineTables, table } from '@raft/core';

export const bank = defineTables({
  version: 1,
  tables: { accounts: table<{ balance: number }>() },
  commands: {
    deposit(db, name: string, amount: number) {
      if (!(amount > 0)) throw new Error(`invalid amount ${amount}: must be positive`);
      const account = db.accounts.get(name) ?? db.accounts.set(name, { balance: 0 });
      return (account.balance += amount);
    },
    // Only the leader runs a command, so all members store the same balance even if their settings differ.
    payInterest(db, name: string) {
      const percent = Number(process.env['INTEREST_PERCENT'] ?? 1);
      const account = db.accounts.get(name);
      if (account) account.balance = Math.round(account.balance * (1 + percent / 100));
    },
  },
  queries: {
    balance: (db, name: string) => db.accounts.get(name)?.balance ?? 0,
  },
});
