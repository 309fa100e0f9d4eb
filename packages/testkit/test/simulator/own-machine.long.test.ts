import { defineStateMachine } from '@raft/core';
import type { Applied } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { simulate, stateMachineSuite } from '../../src/index.js';
import type { SimulationResult } from '../../src/index.js';
import { testSuite } from '../../src/vitest.js';
import { bank, Bank } from './bank.js';
import type { Balance, Transfer } from './bank.js';

testSuite(stateMachineSuite(bank));

/** Runs seeds until one fails, and returns its failure message. Returns undefined if all pass. */
async function failureOf(create: () => Bank, seeds = 40): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await simulate({ seed, nodes: 3, stateMachine: { ...bank, create } });
    if (failure !== undefined) return failure.message;
  }
  return undefined;
}

describe('a state machine under test', () => {
  it('passes under faults, with sessions, snapshots and reads at every level', async () => {
    const results: SimulationResult[] = [];
    for (let seed = 1; seed <= 12; seed++) {
      const result = await simulate({ seed, stateMachine: bank });
      if (result.failure !== undefined) throw new Error(`seed ${seed} failed`, { cause: result.failure });
      results.push(result);
    }
    const sum = (name: keyof SimulationResult['counts']): number =>
      results.reduce((all, { counts }) => all + counts[name], 0);
    const wanted = [
      ...(['writesAcknowledged', 'sessionsOpened', 'commandsRepeated', 'repetitionsApplied'] as const),
      ...(['snapshotsInstalled', 'startsFromSnapshot', 'localReads', 'staleReads', 'leaseReads'] as const),
    ];
    expect(wanted.filter((name) => sum(name) === 0)).toEqual([]);
    expect(results.every(({ history }) => history.length > 0)).toBe(true);
  });

  it('has the same hash for the same seed', async () => {
    const hashes: string[] = [];
    for (let time = 0; time < 2; time++) hashes.push((await simulate({ seed: 3, stateMachine: bank })).hash);
    expect(hashes[0]).toBe(hashes[1]);
  });

  it('runs without sessions if it has no resultCodec', async () => {
    const create = (): Bank => Object.defineProperty(new Bank(), 'resultCodec', { value: undefined });
    for (let seed = firstSeed; seed < firstSeed + 4; seed++) {
      const { failure, counts } = await simulate({ seed, nodes: 3, stateMachine: { ...bank, create } });
      expect(failure, `seed ${seed}`).toBeUndefined();
      expect(counts.sessionsOpened, `seed ${seed}`).toBe(0);
    }
  });

  it('may reject commands, with the same error on every node', async () => {
    const create = defineStateMachine({
      initial: { balance: 0 },
      commands: {
        change(state, amount: number) {
          if (state.balance + amount < 0) throw new Error(`only ${state.balance} left`);
          return (state.balance += amount);
        },
      },
      queries: { balance: (state) => state.balance },
    });
    const commands = [1, 2, 3, 4, 5, -3, -4, -5, -6, -7].map((amount) => ['change', amount] as const);
    const stateMachine = { create, commands, queries: [['balance'] as const] };
    const { failure } = await simulate({ seed: 1, nodes: 3, stateMachine });
    if (failure !== undefined) throw failure;
  });

  it('fails if its results depend on more than the commands', async () => {
    let calls = 0;
    class Moody extends Bank {
      protected override transfer(transfer: Transfer): boolean {
        return calls++ % 50 === 0 ? false : super.transfer(transfer);
      }
    }
    expect(await failureOf(() => new Moody())).toMatch(/has a different result on \d than on other nodes|replayed/);
  });

  it('fails reproducibly if it expires leases using its local clock', async () => {
    class Leasing extends Bank {
      #leaseEnds = 0;
      protected override transfer(transfer: Transfer): boolean {
        if (Date.now() < this.#leaseEnds) return false;
        this.#leaseEnds = Date.now() + 30_000;
        return super.transfer(transfer);
      }
    }
    const create = (): Bank => new Leasing();
    const failure = await failureOf(create);
    expect(failure).toMatch(/has a different result on \d than on other nodes|replayed/);
    expect(await failureOf(create)).toBe(failure);
  });

  it('fails if it expires data after a year using its local clock', async () => {
    class Forgetting extends Bank {
      protected override transfer(transfer: Transfer): boolean {
        // Store the timestamp with the balances, so that snapshots include it.
        const used = `${transfer.from} was used`;
        const isOld = Date.now() - (this.balances.get(used) ?? Date.now()) > 365 * 24 * 60 * 60 * 1000;
        this.balances.set(used, Date.now());
        return !isOld && super.transfer(transfer);
      }
    }
    expect(await failureOf(() => new Forgetting())).toMatch(
      /has a different result on \d than on other nodes|replayed/,
    );
  });

  it('fails if its snapshot omits some state', async () => {
    class Forgetful extends Bank {
      override async *snapshot(): AsyncGenerator<Uint8Array> {
        this.balances.delete('cid');
        yield* super.snapshot();
      }
    }
    expect(await failureOf(() => new Forgetful())).toBeDefined();
  });

  it('fails if it sets hasIsolatedSnapshots, but its snapshot includes later commands', async () => {
    class Late extends Bank {
      readonly hasIsolatedSnapshots = true;
      override async *snapshot(): AsyncGenerator<Uint8Array> {
        yield new Uint8Array();
        await new Promise((resolve) => void setImmediate(resolve));
        yield* super.snapshot();
      }
    }
    expect(await failureOf(() => new Late())).toBeDefined();
  });

  it('fails if its queries return stale results', async () => {
    class Stale extends Bank {
      #seen = new Map<string, Balance>();
      override query(account: string): Balance {
        const before = this.#seen.get(account);
        this.#seen.set(account, super.query(account));
        return before;
      }
    }
    expect(await failureOf(() => new Stale())).toMatch(/not linearizable|not sequentially|has state/);
  });

  it('fails if a query changes the state', async () => {
    class Greedy extends Bank {
      override query(account: string): Balance {
        const balance = super.query(account);
        if (account === 'ann') this.balances.set('ann', (balance ?? 0) - 1);
        return balance;
      }
    }
    expect(await failureOf(() => new Greedy())).toBeDefined();
  });

  it('reports why its node stopped when apply throws', async () => {
    class Strict extends Bank {
      override apply(entries: readonly Applied<Transfer>[]): boolean[] {
        if (entries.some(({ index }) => index > 20)) throw new Error('no more than twenty');
        return super.apply(entries);
      }
    }
    expect(await failureOf(() => new Strict())).toMatch(/shut down without a disk failure.*no more than twenty/);
  });
});
