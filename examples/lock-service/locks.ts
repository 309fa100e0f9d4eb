import { defineStateMachine } from '@raft/core';

export interface Lock {
  readonly name: string;
  readonly owner: string;
  /** The fencing token, which increases with every new lock. */
  readonly token: number;
  expiresAt: number;
}

interface State {
  /** The latest time in any command, in milliseconds. Unlike the nodes' clocks, it never goes backward. */
  now: number;
  lastToken: number;
  locks: Lock[];
}

const initial: State = { now: 0, lastToken: 0, locks: [] };

export const locks = defineStateMachine({
  initial,
  commands: {
    /** Acquires a free lock or extends the owner's. Returns the current lock, which may belong to another owner. */
    acquire(state, name: string, owner: string, leaseMs: number, now: number): Lock {
      state.now = Math.max(state.now, now);
      state.locks = state.locks.filter(({ expiresAt }) => expiresAt > state.now);
      let lock = state.locks.find((each) => each.name === name);
      if (lock === undefined) {
        lock = { name, owner, token: ++state.lastToken, expiresAt: 0 };
        state.locks.push(lock);
      }
      if (lock.owner === owner) lock.expiresAt = state.now + leaseMs;
      return lock;
    },
    /** Returns the lock if another owner has it, with a later token. */
    release(state, name: string, token: number) {
      state.locks = state.locks.filter((lock) => lock.name !== name || lock.token !== token);
      return state.locks.find((lock) => lock.name === name);
    },
  },
  queries: {
    all: (state) => state.locks,
  },
});
