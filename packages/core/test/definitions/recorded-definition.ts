/** The application whose log and snapshots are in `recorded.json`. Changing it invalidates the recording. */

type Store = Record<string, unknown>;
type Functions = Record<string, (state: Store, ...args: unknown[]) => unknown>;

class Point {
  x = 1;
}

export const definition: { initial: Store; commands: Functions; queries: Functions } = {
  initial: Object.seal({ count: 0 }),
  commands: {
    put: (state, key, value) => (state[key as string] = value),
    putOddities(state) {
      const shared: Store = { zero: -0, nan: Number.NaN, none: undefined, mark: '\0frozen' };
      shared['self'] = shared;
      state['odd'] = [shared, Object.assign([], { 2: shared }), Object.freeze(Object.create(null))];
    },
    throwAfterChange(state) {
      state['count'] = (state['count'] as number) + 1;
      throw 'no money' as unknown;
    },
    // These values cannot be stored in a snapshot, but commands may use them between snapshots.
    stash: (state) => void (state['stash'] = [Object.seal({ a: 1 }), new Point(), new Map([[1, 2]])]),
    unstash(state) {
      const [sealed, point, map] = state['stash'] as [Store, Point, Map<number, number>];
      state['stash'] = [Object.isSealed(sealed), point instanceof Point, map.get(1)];
    },
    returnSealed: () => Object.seal({ a: 1 }),
  },
  queries: {},
};

export const calls: [string, ...unknown[]][] = [
  ['put', 'text', '\0héllo 😀'],
  ['put', 'sealed', Object.seal({ b: 1, a: -0, dropped: undefined })],
  ['put', 'list', new (class Stack extends Array {})()],
  ['putOddities'],
  ['throwAfterChange'],
  ['stash'],
  ['unstash'],
  ['returnSealed'],
];
