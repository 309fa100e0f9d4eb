import { seededRandom } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { checkLinearizable } from '../../src/index.js';
import { firstUnexplained } from '../../src/checker/linearizable.js';
import { simplify } from '../../src/checker/register.js';
import { hasWitness } from '../../src/checker/witness.js';
import type { Operation } from '../../src/index.js';
import { seed } from '../../../../tests/support/seed.js';
import { isLinearizableByBruteForce } from './support/brute-force.js';

type Ends = readonly [call: number, end: number | null];

let caller = 0;
const base = ([call, end]: Ends) => ({ client: `c${caller++}`, key: 'k', call, return: end });
const get = (ends: Ends, output: string | null): Operation => ({ ...base(ends), op: 'get', output });
const set = (ends: Ends, value: string): Operation => ({ ...base(ends), op: 'set', value });
const remove = (ends: Ends, ok?: boolean): Operation => ({
  ...base(ends),
  op: 'delete',
  ...(ok === undefined ? {} : { ok }),
});
const swap = (ends: Ends, expected: string | null, value: string): Operation => ({
  ...base(ends),
  op: 'cas',
  expected,
  value,
  ok: true,
});
/** A compare-and-set whose caller does not know whether it swapped. */
const trySwap = (ends: Ends, expected: string | null, value: string): Operation => ({
  ...base(ends),
  op: 'cas',
  expected,
  value,
});
const refused = (ends: Ends, expected: string | null, output: string | null): Operation => ({
  ...base(ends),
  op: 'cas',
  expected,
  value: 'unused',
  ok: false,
  output,
});

const isLinearizable = (history: readonly Operation[]): boolean => checkLinearizable(history).length === 0;

/** Each row has a name, whether the history is linearizable, and its calls. */
const histories: [string, boolean, Operation[]][] = [
  ['an empty history', true, []],
  ['a key that was never written', true, [get([0, 1], null)]],
  ['a read of a value that was never written', false, [get([0, 1], 'a')]],
  ['a write followed by a read of its value', true, [set([0, 1], 'a'), get([2, 3], 'a')]],
  ['a write that the next read misses', false, [set([0, 1], 'a'), get([2, 3], null)]],
  ['a write in flight may be missed', true, [set([0, 5], 'a'), get([2, 3], null)]],
  ['a write in flight may be seen', true, [set([0, 5], 'a'), get([2, 3], 'a')]],
  [
    'reads that go back in time, while the write is in flight',
    false,
    [set([0, 9], 'a'), get([2, 3], 'a'), get([4, 5], null)],
  ],
  ['an older value after a newer one', false, [set([0, 1], 'a'), set([2, 3], 'b'), get([4, 5], 'b'), get([6, 7], 'a')]],
  ['two concurrent writes, either of which may win', true, [set([0, 9], 'a'), set([1, 8], 'b'), get([10, 11], 'a')]],
  [
    'two concurrent writes that both appear to win',
    false,
    [set([0, 9], 'a'), set([1, 8], 'b'), get([10, 11], 'a'), get([12, 13], 'b')],
  ],
  [
    'a write without a response that takes effect much later',
    true,
    [set([0, null], 'a'), get([1, 2], null), get([3, 4], 'a')],
  ],
  [
    'a write without a response that is seen and then disappears',
    false,
    [set([0, null], 'a'), get([3, 4], 'a'), get([5, 6], null)],
  ],
  ['a write without a response that is seen before it starts', false, [get([0, 1], 'a'), set([2, null], 'a')]],
  ['a lost write', false, [set([0, 1], 'a'), set([2, 3], 'b'), get([4, 5], 'a')]],
  ['a delete followed by a read that finds no key', true, [set([0, 1], 'a'), remove([2, 3], true), get([4, 5], null)]],
  ['a deletion that the next read misses', false, [set([0, 1], 'a'), remove([2, 3], true), get([4, 5], 'a')]],
  ['a delete that finds a key that was never written', false, [remove([0, 1], true)]],
  ['a delete that misses an existing key', false, [set([0, 1], 'a'), remove([2, 3], false)]],
  ['two deletes that both find the same value', false, [set([0, 1], 'a'), remove([2, 5], true), remove([3, 6], true)]],
  [
    'a value that comes back after its deletion',
    false,
    [set([0, 1], 'a'), remove([2, 3]), get([4, 5], null), get([6, 7], 'a')],
  ],
  ['a delete without a response', true, [set([0, 1], 'a'), remove([2, null]), get([3, 4], 'a'), get([5, 6], null)]],
  ['two swaps of one value', false, [set([0, 1], 'a'), swap([2, 5], 'a', 'b'), swap([2, 5], 'a', 'c')]],
  [
    'two swaps of one value, one of them without a response',
    true,
    [set([0, 1], 'a'), trySwap([2, null], 'a', 'b'), swap([2, 5], 'a', 'c'), get([6, 7], 'c')],
  ],
  ['a swap that creates a missing key', true, [swap([0, 1], null, 'a'), get([2, 3], 'a')]],
  ['two swaps that both create the same key', false, [swap([0, 1], null, 'a'), swap([2, 3], null, 'b')]],
  ['a swap that fails although the value matches', false, [set([0, 1], 'a'), refused([2, 3], 'a', 'a')]],
  ['a swap that found another value', true, [set([0, 1], 'a'), refused([2, 3], 'b', 'a')]],
  ['a failed swap that reports a value that was never written', false, [set([0, 1], 'a'), refused([2, 3], 'b', 'c')]],
  [
    'a read that depends on a chain of writes and swaps without responses',
    true,
    [set([0, null], 'a'), trySwap([1, null], 'a', 'b'), swap([2, 3], 'b', 'c'), get([4, 5], 'c')],
  ],
  [
    'a swap of another value with an unknown outcome',
    true,
    [set([0, 1], 'a'), trySwap([2, 3], 'x', 'b'), get([4, 5], 'a')],
  ],
  [
    'a swap with an unknown outcome that depends on a write without a response',
    true,
    [set([0, null], 'a'), trySwap([2, 3], 'a', 'b'), get([4, 5], 'b')],
  ],
  [
    'a swap with an unknown outcome that must have swapped',
    false,
    [set([0, 1], 'a'), trySwap([2, 3], 'a', 'b'), get([4, 5], 'a')],
  ],
  ['a write that definitely failed', true, [{ ...set([0, 1], 'a'), outcome: 'fail' }, get([2, 3], null)]],
];

describe('linearizability', () => {
  it.each(histories)('%s: %s', (_, expected, operations) => {
    expect(isLinearizable(operations)).toBe(expected);
    expect(isLinearizable(operations.toReversed())).toBe(expected);
    expect(isLinearizableByBruteForce(operations.filter(({ outcome }) => outcome !== 'fail'))).toBe(expected);
  });

  it('checks each key independently', () => {
    const good = set([0, 1], 'a');
    const bad = { ...get([2, 3], null), key: 'other' };
    expect(isLinearizable([good, bad])).toBe(true);
    expect(checkLinearizable([{ ...good, key: 'x' }, { ...bad, key: 'x' }, bad]).map(({ key }) => key)).toEqual(['x']);
  });

  it('agrees with a brute-force search on thousands of small random histories', () => {
    const random = seededRandom(seed);
    const verdicts = { true: 0, false: 0 };
    for (let run = 0; run < 6000; run++) {
      const history = randomHistory(random);
      const expected = isLinearizableByBruteForce(history);
      verdicts[`${expected}`]++;
      expect(isLinearizable(history), `seed ${seed}, history ${run}: ${JSON.stringify(history)}`).toBe(expected);
    }
    // Make sure that both verdicts are well covered.
    expect(verdicts.true).toBeGreaterThan(1000);
    expect(verdicts.false).toBeGreaterThan(1000);
  });

  it('returns counterexamples that are not linearizable and contain no redundant reads', () => {
    const random = seededRandom(seed);
    let found = 0;
    for (let run = 0; run < 2000; run++) {
      const [anomaly] = checkLinearizable(randomHistory(random));
      if (anomaly === undefined) continue;
      found++;
      const { counterexample } = anomaly;
      expect(isLinearizableByBruteForce(counterexample)).toBe(false);
      for (const operation of counterexample.filter(({ op, ok }) => op === 'get' || ok === false)) {
        const fewer = counterexample.filter((other) => other !== operation);
        expect(isLinearizableByBruteForce(fewer), `${anomaly.report}\nwithout ${operation.client}`).toBe(true);
      }
    }
    expect(found).toBeGreaterThan(500);
  });

  it('shrinks a long history to the few calls that matter', () => {
    const history = [...longHistory(100), set([5000, 5001], 'x'), get([5002, 5003], '0-0')];
    const [anomaly] = checkLinearizable(history);
    expect(anomaly?.counterexample.length).toBeLessThanOrEqual(3);
    expect(anomaly?.report).toContain('get k = 0-0');
  });

  it('finds the one write that was lost among hundreds that were deleted', () => {
    const lost: Operation[] = Array.from({ length: 400 }, (_, i) => [
      set([i * 4, i * 4 + 1], `${i}`),
      remove([i * 4 + 2, i * 4 + 3]),
    ]).flat();
    lost.push(set([5000, 5001], 'new'), get([5002, 5003], null));
    expect(checkLinearizable(lost)[0]?.counterexample).toEqual(lost.slice(-2));
  });

  it('handles many concurrent calls and many calls without a response', () => {
    const history = longHistory(300);
    expect(isLinearizable(history)).toBe(true);
    expect(isLinearizable([...history, get([5000, 5001], '0-0')])).toBe(false);
  });

  it('finds an order for 10,000 calls by ten clients on one key within five choices per call', () => {
    for (const seed of [1, 2, 3]) {
      const history = busyHistory(seed, 10, 1000);
      expect(hasWitness(simplify(history), 5 * history.length), `seed ${seed}`).toBe(true);
      expect(isLinearizable(history)).toBe(true);
    }
  });

  it('finds an order within five choices per call for fifty clients whose swaps depend on deletes', () => {
    for (const seed of [1, 2, 3]) {
      const history = busyHistory(seed, 50, 400, 0);
      expect(hasWitness(simplify(history), 5 * history.length), `seed ${seed}`).toBe(true);
    }
  });

  it('accepts a valid history of fifty clients on one key, and detects a stale read in it', () => {
    const history = busyHistory(4, 50, 40);
    expect(isLinearizable(history)).toBe(true);
    const old = history.find(({ op, return: end }) => op === 'set' && end !== null);
    const altered = history.map((operation) =>
      operation.op === 'get' && operation.output !== undefined && operation.call > 900
        ? { ...operation, output: old?.value ?? null }
        : operation,
    );
    const [anomaly] = checkLinearizable(altered);
    expect(anomaly?.counterexample.length).toBeLessThanOrEqual(4);
  });

  it('throws if it cannot decide', () => {
    expect(() => firstUnexplained(withRepeatedValues(busyHistory(3, 40, 40)), 1)).toThrow(
      /^too many concurrent calls on k to decide .* write each value only once/,
    );
  });
});

/** Maps all values onto a few that repeat often, so that a read no longer identifies the write that it observed. */
function withRepeatedValues(history: readonly Operation[]): Operation[] {
  const last = (value: string | null | undefined): string | null => value?.at(-1) ?? null;
  return history.map((operation): Operation => {
    const { value, output, expected } = operation;
    return {
      ...operation,
      ...(value !== undefined && { value: last(value) as string }),
      ...(output !== undefined && { output: last(output) }),
      ...(expected !== undefined && { expected: last(expected) }),
    };
  });
}

/**
 * Generates a history in which every client starts its next call soon after the previous one returns. `lost` is the
 * fraction of calls that get no response.
 */
function busyHistory(seed: number, clients: number, calls: number, lost = 0.02): Operation[] {
  const random = seededRandom(seed);
  const times = Array.from({ length: clients }, (_, lane) => {
    let now = 0;
    return Array.from({ length: calls }, (__, turn) => {
      const call = now + random() * 5;
      const at = call + random() * 20;
      now = at + random() * 20;
      return { call, at, end: now, client: `c${lane}`, value: `${lane}-${turn}` };
    });
  }).flat();
  let held: string | null = null;
  return times
    .toSorted((a, b) => a.at - b.at)
    .map(({ call, end, client, value }): Operation => {
      const isLost = random() < lost;
      const common = { client, key: 'k', call, return: isLost ? null : end };
      const kind = random();
      if (kind < 0.4) return isLost ? { ...common, op: 'get' } : { ...common, op: 'get', output: held };
      if (kind < 0.7) {
        if (!isLost || random() < 0.5) held = value;
        return { ...common, op: 'set', value };
      }
      if (kind > 0.9) {
        const ok = held !== null;
        held = null;
        return isLost ? { ...common, op: 'delete' } : { ...common, op: 'delete', ok };
      }
      const before = held;
      const expected = random() < 0.6 ? before : 'never written';
      if (expected === before) held = value;
      if (isLost) return { ...common, op: 'cas', value, expected };
      return expected === before
        ? { ...common, op: 'cas', value, expected, ok: true }
        : { ...common, op: 'cas', value, expected, ok: false, output: before };
    });
}

/** Generates rounds of six concurrent writes, one of which never gets a response, each followed by a read. */
function longHistory(rounds: number): Operation[] {
  const history: Operation[] = [];
  for (let i = 0; i < rounds; i++) {
    for (let lane = 0; lane < 6; lane++)
      history.push(set([i * 10 + lane, lane === 5 ? null : i * 10 + 9], `${i}-${lane}`));
    history.push(get([i * 10 + 9.2, i * 10 + 9.8], i % 7 === 0 ? `${i}-5` : `${i}-3`));
  }
  return history;
}

/**
 * Generates a small history. Purely random histories are rarely linearizable, so most start from a valid execution and
 * may then have some results altered.
 */
function randomHistory(random: () => number): Operation[] {
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const values = ['a', 'b', 'c'];
  const any = (): string | null => pick([...values, null]);
  const count = 2 + Math.floor(random() * 5);
  const isHonest = random() < 0.6;
  let now: string | null = null;
  return Array.from({ length: count }, (_, position) => {
    const at = isHonest ? position * 2 + 1 : random() * 10;
    const call = at - random() * 4;
    const end = random() < 0.2 ? null : at + random() * 4;
    const op = pick(['get', 'set', 'delete', 'cas'] as const);
    const value = pick(values);
    const expected = random() < 0.5 ? now : any();
    const before = isHonest && random() < 0.9 ? now : any();
    const common = { client: `c${position}`, key: 'k', call, return: end };
    if (end === null && random() < 0.5) {
      if (op === 'cas') return { ...common, op, value, expected };
      return op === 'set' ? { ...common, op, value } : { ...common, op };
    }
    const swaps = before === expected;
    if (op === 'set' || (op === 'cas' && swaps)) now = value;
    if (op === 'delete') now = null;
    if (op === 'get') return end === null ? { ...common, op } : { ...common, op, output: before };
    if (op === 'set') return { ...common, op, value };
    if (op === 'delete') return random() < 0.5 ? { ...common, op } : { ...common, op, ok: before !== null };
    if (random() < 0.2) return { ...common, op, value, expected };
    if (swaps) return { ...common, op, value, expected, ok: true };
    return random() < 0.5
      ? { ...common, op, value, expected, ok: false }
      : { ...common, op, value, expected, ok: false, output: before };
  });
}
