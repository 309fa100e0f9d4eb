import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { structuredCodec } from '@raft/core';
import type { StateMachine } from '@raft/core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { joinCluster } from '../src/index.js';
import { temporaryDirectory } from './support.js';

skipStalls();

const codec = structuredCodec<unknown>();
const patient = { timeoutMs: 30_000 };

type Bank = StateMachine<unknown> & { accounts: { ada: number; bob: number } };

/** Awaits in the middle of each transfer, and returns its state itself from `query`. */
const bank = (methods: Partial<Bank> & ThisType<Bank> = {}): Bank => ({
  accounts: { ada: 0, bob: 0 },
  codec,
  resultCodec: codec,
  queryCodec: codec,
  answerCodec: codec,
  async apply(entries) {
    for (const { command } of entries) {
      this.accounts.ada -= command as number;
      await sleep(1);
      this.accounts.bob += command as number;
    }
    return entries.map(() => undefined);
  },
  query() {
    return this.accounts;
  },
  async *snapshot() {
    yield codec.encode(this.accounts);
  },
  async restore(chunks) {
    this.accounts = codec.decode(await buffer(chunks)) as Bank['accounts'];
  },
  ...methods,
});

async function join(stateMachine: Bank, shared: boolean) {
  const cluster = await joinCluster({ directory: await temporaryDirectory(), logger() {}, stateMachine, shared });
  onTestFinished(() => cluster.close());
  await cluster.app.propose(0, patient);
  return cluster;
}

describe.each([false, true])('a handwritten state machine with shared: %s', (shared) => {
  test('serves no half of a command', async () => {
    const { app } = await join(bank(), shared);
    let isDone = false;
    const totals = new Set<number>();
    async function read(): Promise<void> {
      while (!isDone) {
        const { ada, bob } = (await app.read('all', patient)) as Bank['accounts'];
        totals.add(ada + bob);
      }
    }
    const reading = Promise.all([read(), read()]);
    for (let n = 0; n < 30; n++) await app.propose(1, patient);
    isDone = true;
    await reading;
    expect([...totals]).toEqual([0]);
  });

  test('gets an error that names this.query if apply awaits a read', async () => {
    let error: unknown;
    let read = (): Promise<unknown> | undefined => undefined;
    const machine = bank({
      async apply(entries) {
        await read()?.catch((caught) => (error = caught));
        return entries.map(() => undefined);
      },
    });
    const { app } = await join(machine, shared);
    read = () => app.read('all', { timeoutMs: 500 });
    await app.propose(1, patient);
    expect(String(error)).toContain('this.query');
  });
});

test("only the application's commands wait for its snapshot, and their error names hasIsolatedSnapshots", async () => {
  let pause = Promise.resolve();
  let isReading = false;
  let resume!: () => void;
  const machine = bank({
    async *snapshot() {
      isReading = true;
      await pause;
      yield codec.encode(this.accounts);
    },
  });
  const { app, kv, node } = await join(machine, false);
  isReading = false;
  pause = new Promise((resolve) => (resume = resolve));
  const snapshot = node!.snapshot(patient);
  try {
    await expect.poll(() => isReading).toBe(true);
    await kv.set('key', 'value', patient);
    await expect(app.propose(1, { timeoutMs: 500 })).rejects.toThrow('hasIsolatedSnapshots');
    expect(machine.accounts.bob).toBe(0);
  } finally {
    resume();
  }
  await snapshot;
});
