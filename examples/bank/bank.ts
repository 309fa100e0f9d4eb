// The state machine. The servers run it, and clients import it for its types and its codec.
import { checked, defineTables, table } from '@raft/core';
import { z } from 'zod';

export const bank = defineTables({
  version: 1,
  tables: { accounts: table<{ balance: bigint }>() },
  commands: {
    deposit: checked([z.string(), z.bigint().positive()], (db, name, amount) => {
      const account = db.accounts.get(name) ?? db.accounts.set(name, { balance: 0n });
      return (account.balance += amount);
    }),
    // Only the leader runs a command, so all members store the same balance even if their settings differ.
    payInterest(db, name: string) {
      const percent = BigInt(process.env['INTEREST_PERCENT'] ?? 1);
      const account = db.accounts.get(name);
      if (account) account.balance += (account.balance * percent) / 100n;
    },
  },
  queries: {
    balance: (db, name: string) => db.accounts.get(name)?.balance ?? 0n,
  },
});
