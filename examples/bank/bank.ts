// The state machine. The servers run it, and clients import it for its types and its codec.
import { defineStateMachine, structuredCodec } from '@raft/core';

export const bank = defineStateMachine({
  initial: new Map<string, number>(),
  codec: structuredCodec(),
  commands: {
    deposit(balances, account: string, amount: number) {
      if (!(amount > 0)) throw new Error(`invalid amount ${amount}: must be positive`);
      const balance = (balances.get(account) ?? 0) + amount;
      balances.set(account, balance);
      return balance;
    },
    // A deliberate bug for `raft-client check` to find: the result depends on the environment of each replica.
    // The rate should be an argument of the command.
    payInterest(balances, account: string) {
      const percent = Number(process.env['INTEREST_PERCENT'] ?? 1);
      balances.set(account, Math.round((balances.get(account) ?? 0) * (1 + percent / 100)));
    },
  },
  queries: {
    balance: (balances, account: string) => balances.get(account) ?? 0,
  },
});
