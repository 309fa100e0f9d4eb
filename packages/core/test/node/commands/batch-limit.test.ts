import { expect, test } from 'vitest';
import { EntryType } from '../../../src/index.js';
import type { Entry, StateMachine } from '../../../src/index.js';
import { Applier } from '../../../src/node/commands/applier.js';
import { estimateBytes } from '../../../src/node/commands/estimate-bytes.js';
import { SessionTable } from '../../../src/node/sessions/table.js';

const megabyte = new Uint8Array(1024 * 1024);

/** Replays a log, and returns the number of commands in each event-loop iteration and in each call of `apply`. */
async function replay(
  count: number,
  resultAt: (index: number, clock: { ms: number }) => unknown,
  kind: 'sync' | 'async' | 'persistent' = 'sync',
): Promise<{ batches: number[]; calls: number[] }> {
  const data = new Uint8Array(1);
  const log: Entry[] = Array.from({ length: count }, (_, at) => ({
    type: EntryType.command,
    index: at + 1,
    term: 1,
    data,
  }));
  const time = { ms: 0 };
  const batches: number[] = [];
  const calls: number[] = [];
  const seen: number[] = [];
  const machine: StateMachine = {
    ...(kind === 'persistent' && { appliedIndex: () => 0 }),
    apply(entries) {
      calls.push(entries.length);
      seen.push(...entries.map(({ index }) => index));
      const results = entries.map(({ index }) => resultAt(index, time));
      return kind === 'async' ? Promise.resolve(results) : results;
    },
    query() {},
    async *snapshot() {},
    async restore() {},
  };
  await new Promise<void>((resolve, reject) => {
    new Applier(machine, new SessionTable(), 0, {
      clock: { now: () => time.ms, setTimer: () => ({ cancel() {} }), defer: (task) => void setImmediate(task) },
      entries: (from, to) => log.slice(from - 1, to),
      applied(entries, outcomes) {
        expect(outcomes.length).toBe(entries.length);
        batches.push(entries.length);
        if (entries.at(-1)?.index === count) resolve();
      },
      resultNotKept() {},
      waitChanged() {},
      failed: reject,
    }).advance(count);
  });
  expect(seen).toEqual(log.map(({ index }) => index));
  return { batches, calls };
}

test.each(['sync', 'async', 'persistent'] as const)('large results end the batches of a %s machine', async (kind) => {
  const { batches } = await replay(200, () => ({ results: [{ found: { value: megabyte } }] }), kind);
  expect(batches[0]).toBe(16);
  expect(Math.max(...batches.slice(1))).toBeLessThanOrEqual(6);
});

test('large results end a batch that follows many small ones, and batches grow again afterward', async () => {
  const { batches } = await replay(5000, (index) => (index > 2048 && index <= 2200 ? megabyte : index));
  expect(batches.slice(0, 3)).toEqual([1024, 1024, 16]);
  expect(batches.at(-2)).toBe(1024);
});

test('slow commands end a batch', async () => {
  const { batches } = await replay(100, (_, clock) => (clock.ms += 5));
  expect(Math.max(...batches.slice(1))).toBe(2);
});

test.each(['async', 'persistent'] as const)('a slow %s machine gets full batches of small results', async (kind) => {
  const { calls } = await replay(4000, (_, clock) => (clock.ms += 5), kind);
  expect(Math.max(...calls)).toBe(1024);
});

test.each<[string, unknown]>([
  ['a string', 'x'.repeat(1e6)],
  ['an ArrayBuffer', megabyte.buffer],
  ['a Map', new Map([['key', megabyte]])],
  ['an error', Object.assign(new Error('failed'), { current: megabyte })],
  ['many small items', Array.from({ length: 50_000 }, () => ({ name: 'x'.repeat(10) }))],
])('estimates the size of %s', (_, value) => {
  expect(estimateBytes(value)).toBeGreaterThan(1e6);
  expect(estimateBytes(value)).toBeLessThan(2e6);
});

test('estimates a cyclic result in bounded time, and survives a getter that throws', () => {
  let reads = 0;
  const cyclic = {
    get items(): unknown[] {
      reads++;
      return Array.from({ length: 20 }, () => cyclic);
    },
  };
  estimateBytes(cyclic);
  expect(reads).toBeLessThan(1024);
  const broken = Object.defineProperty({}, 'value', { enumerable: true, get: () => JSON.parse('') as unknown });
  expect(estimateBytes(broken)).toBe(8);
});
