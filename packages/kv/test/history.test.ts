import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { History } from '../src/state-machine/history.js';
import { encodeRecentHistory } from '../src/state-machine/recent-history.js';
import type { StoredChange } from '../src/types.js';

/** Passes the key and the value as ranges in the middle of a larger array. */
function add(history: History, { revision, key, value, ephemeral }: StoredChange): void {
  const bytes = Buffer.from(`<${key}=${value ?? ''}>`, 'latin1');
  const source = value === undefined ? undefined : bytes;
  history.add(revision, bytes, 1, 1 + key.length, source, 2 + key.length, bytes.length - 1, ephemeral === true);
}

const textOf = (seed: number, length: number): string =>
  Buffer.alloc(length, `${seed}\xff`, 'latin1').toString('latin1');

it('keeps the newest whole revisions that fit, and never alters a change that was read', async () => {
  const someChange = fc.record({
    step: fc.nat(2),
    keyBytes: fc.integer({ min: 1, max: 60 }),
    valueBytes: fc.option(fc.oneof(fc.nat(60), fc.nat(40_000))),
    isEphemeral: fc.boolean(),
  });
  const someLimits = fc.record({ maxChanges: fc.nat(20), maxBytes: fc.nat(200_000) });
  const property = fc.property(fc.array(someChange, { maxLength: 60, size: 'max' }), someLimits, (steps, limits) => {
    const history = new History(0, limits);
    const reads: [StoredChange[], StoredChange[]][] = [];
    let model: StoredChange[] = [];
    let [revision, oldest] = [1, 1];
    for (const [n, { step, keyBytes, valueBytes, isEphemeral }] of steps.entries()) {
      revision += step;
      const value = valueBytes === null ? undefined : textOf(n, valueBytes);
      const ephemeral = isEphemeral && value !== undefined;
      const change = { revision, key: textOf(-n, keyBytes), value, ...(ephemeral && { ephemeral }) };
      add(history, change);
      if (revision >= oldest) model.push(change);
      const bytes = (): number => model.reduce((sum, one) => sum + one.key.length + (one.value?.length ?? 0) + 64, 0);
      while (model.length > limits.maxChanges || bytes() > limits.maxBytes) {
        oldest = model[0]!.revision + 1;
        model = model.filter((one) => one.revision >= oldest);
      }
      expect([history.oldest, history.latest]).toEqual([oldest, revision]);
      reads.push([[...history.from(oldest)], model.slice()]);
    }
    for (const [read, expected] of reads) expect(read).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 50 });
});

it('is tiny when empty, stays near its limit, and shrinks when large values leave', () => {
  const history = new History(0, { maxChanges: 100, maxBytes: 2_000_000 });
  expect(history.bytes).toBeLessThan(100);
  let revision = 0;
  while (revision < 200) add(history, { revision: ++revision, key: 'k', value: 'v'.repeat(100_000) });
  expect(history.bytes / 2_000_000).toBeCloseTo(1, 0.6);
  while (revision < 400) add(history, { revision: ++revision, key: 'k', value: undefined });
  expect(history.bytes).toBeLessThan(60_000);
});

it('copies only the values that the reader needs', () => {
  const history = new History(0, { maxChanges: 10, maxBytes: 1000 });
  add(history, { revision: 1, key: 'a', value: '1' });
  add(history, { revision: 1, key: 'b', value: '2' });
  expect([...history.from(1, (key) => key === 'b')].map(({ value }) => value)).toEqual(['', '2']);
});

/** Replaces every change in a history that holds 100. */
function overwrite(history: History): void {
  for (let count = 0; count < 100; count++) {
    const revision = history.latest + 1;
    add(history, { revision, key: 'k', value: textOf(revision, 1000) });
  }
}

it.each(['earlier', 'later'])('keeps a frozen history intact when the %s of two is closed', (closed) => {
  const history = new History(0, { maxChanges: 100, maxBytes: Infinity });
  overwrite(history);
  const earlier = history.frozen();
  add(history, { revision: 101, key: 'k', value: 'v' });
  const later = history.frozen();
  const [first, kept] = closed === 'earlier' ? [earlier, later] : [later, earlier];
  const expected = [...kept.from(kept.oldest)];
  first.close();
  overwrite(history);
  expect([...kept.from(kept.oldest)]).toEqual(expected);
});

it('reuses its memory after the recent changes have been encoded', () => {
  const history = new History(0, { maxChanges: 100, maxBytes: Infinity });
  overwrite(history);
  overwrite(history);
  expect([...encodeRecentHistory(history)!.parts]).not.toEqual([]);
  const chunks: unknown[] = [];
  const counting = new Proxy(Uint8Array, {
    construct(target, args: [number]) {
      if (args.length === 1) chunks.push(args[0]);
      return new target(...args);
    },
  });
  vi.stubGlobal('Uint8Array', counting);
  onTestFinished(() => void vi.unstubAllGlobals());
  overwrite(history);
  expect(chunks).toEqual([]);
});
