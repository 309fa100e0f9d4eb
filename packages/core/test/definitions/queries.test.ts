import { inspect, isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { structuredCodec } from '../../src/index.js';
import { scripted } from './support.js';
import type { Code, State } from './support.js';

function plainState(): State {
  const first = { n: 3 };
  return {
    list: [first, { n: 1 }],
    first,
    frozen: Object.freeze({ prices: Object.freeze(Object.assign([], { 1: { n: 1 } })) }),
    sealed: Object.seal({ first }),
    pinned: Object.defineProperty({}, 'first', { value: first, enumerable: true }),
  };
}

function structuredState(): State {
  const state = plainState();
  const { first } = state;
  const map = new Map([['a', first]]).set(first, { n: 2 });
  return { ...state, map, set: new Set([first]), date: new Date(1234), bytes: Uint8Array.of(104, 105) };
}

const plainReads: Code[] = [
  (state) => structuredClone(state)['list'],
  ({ list }) => structuredClone(list).sort((a: State, b: State) => a['n'] - b['n']),
  ({ list, first }) => [list[0].n, structuredClone({ list, first }), list.indexOf(first)],
  ({ list, first }) => [structuredClone(first), list.includes(first), list.lastIndexOf(first)],
  ({ list, first }) => [{ ...first, n: 0 }, [...list].splice(1), list.concat(list), JSON.stringify(list)],
  ({ list }) => list.toSorted((a: State, b: State) => a['n'] - b['n']),
  ({ first }) => Object.assign(Object.create(first), { n: 4 }).n,
  ({ frozen }) => [Object.keys(frozen.prices), frozen.prices.length, frozen.prices[1]],
  ({ frozen, sealed }) => [Object.isFrozen(frozen), Object.isSealed(sealed), Object.freeze(frozen) === frozen],
  ({ pinned, sealed, first }) => [pinned.first === first, sealed.first === first],
  // Node.js 26 labels proxies in its output.
  ({ list }) => [
    inspect(list).replace(/^Proxy\((.*)\)$/, '$1'),
    isDeepStrictEqual(list, [{ n: 3 }, { n: 1 }]),
    Array.isArray(list),
  ],
];

const structuredReads: Code[] = [
  ({ map, set }) => [[...map], [...map.keys()], [...map.values()], [...set], [...set.entries()], map.size],
  ({ map, set, first }) => [map.get(first), map.get('a') === first, set.has(first), map.has('b')],
  ({ map, set }) => [new Map(map).set('b', 1), new Set(set), map, set instanceof Set],
  ({ map }) => {
    const seen: unknown[] = [];
    map.forEach((value: unknown, key: unknown, self: unknown) => seen.push(value, key, self === map));
    return seen;
  },
  ({ map, set, first }) => [structuredClone(map), set.has(first), map.get(first)],
  ({ map, set }) => [isDeepStrictEqual(set, new Set([{ n: 3 }])), isDeepStrictEqual(map, new Map()), inspect(map)],
  ({ date }) => [new Date(date), date.toISOString(), JSON.stringify(date), date],
  ({ bytes }) => [new TextDecoder().decode(bytes), bytes.subarray(1), Buffer.from(bytes).toString('hex')],
];

const plainWrites: Code[] = [
  ({ list }) => list.pop(),
  ({ frozen }) => frozen.prices[1].n++,
  ({ pinned }) => pinned.first.n++,
  ({ first }) => Object.freeze(first),
  (state) => Object.getOwnPropertyDescriptor(state, 'first')!.value.n++,
  ({ first }) => [structuredClone(first), first.n++],
  (state) => [structuredClone(state), state['list'].pop()],
];

const structuredWrites: Code[] = [
  ({ map }) => map.set('b', 1),
  ({ map }) => map.delete('a'),
  ({ set }) => set.clear(),
  ({ map }) => map.get('a').n++,
  ({ set }) => [...set][0].n++,
  ({ date }) => date.setTime(0),
  ({ bytes }) => bytes.fill(0),
];

describe.for([
  { name: 'JSON', structured: false, make: plainState, reads: plainReads, writes: plainWrites },
  {
    name: 'structuredCodec',
    structured: true,
    make: structuredState,
    reads: [...plainReads, ...structuredReads],
    writes: [...plainWrites, ...structuredWrites],
  },
])('with $name', ({ structured, make, reads, writes }) => {
  function machineWith(state: State) {
    const machine = scripted(structured ? structuredCodec() : undefined);
    machine.command((target) => void Object.assign(target, state));
    return machine;
  }

  test.for(reads.map((code, i) => ({ code, i })))('read $i returns what it would without the guard', ({ code }) => {
    expect(machineWith(make()).query(code)).toEqual(code(make()));
  });

  test.for(writes.map((code, i) => ({ code, i })))('write $i is rejected and changes nothing', ({ code }) => {
    const state = make();
    expect(() => machineWith(state).query(code)).toThrow('a query must not change the state');
    expect(state).toEqual(make());
  });
});

test('cloning one record does not copy the rest of the state', () => {
  const { command, query } = scripted();
  let reads = 0;
  const other = Object.defineProperty({}, 'n', { value: 1 });
  const watched = new Proxy(other, { ownKeys: (target) => (reads++, Reflect.ownKeys(target)) });
  command((state) => void (state['users'] = { ada: { n: 1 }, bob: watched }));
  expect(query(({ users }) => structuredClone(users.ada))).toEqual({ n: 1 });
  expect(reads).toBe(0);
});

test('a value that structuredClone really cannot copy is reported', () => {
  expect(() => scripted().query((state) => structuredClone([state, () => {}]))).toThrow('could not be cloned');
});
