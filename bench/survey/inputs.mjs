// The values that the survey stores. Each row has a counter `n`, which the updates change.

/** @type {<T>(length: number, each: (at: number) => T) => T[]} */
export const range = (length, each) => Array.from({ length }, (_, at) => each(at));

/** @param {number} at */
export const order = (at) => ({
  n: 0,
  user: `user-${at % 97}`,
  price: at + 0.5,
  isPaid: at % 2 === 0,
  tags: ['new', 'gift'],
});

/** @typedef {{ sizes: number[], rowOf: (size: number) => object }} Shape */

/** @type {Record<string, Shape>} */
export const jsonShapes = {
  characters: { sizes: [1000, 100_000], rowOf: (size) => ({ n: 0, text: 'é'.padEnd(size, 'lorem ipsum ') }) },
  fields: {
    sizes: [20, 2000],
    rowOf: (size) => Object.fromEntries([['n', 0], ...range(size, (at) => [`field${at}`, at])]),
  },
  numbers: { sizes: [100, 10_000], rowOf: (size) => ({ n: 0, items: range(size, (at) => at) }) },
  objects: { sizes: [10, 1000], rowOf: (size) => ({ n: 0, items: range(size, order) }) },
};

/** @type {Record<string, Shape>} */
export const structuredShapes = {
  bytes: { sizes: [1000, 100_000], rowOf: (size) => ({ n: 0, bytes: new Uint8Array(size).fill(7) }) },
  dates: { sizes: [10, 1000], rowOf: (size) => ({ n: 0, items: range(size, (at) => ({ id: at, at: new Date(at) })) }) },
  'entries of a Map': {
    sizes: [10, 1000],
    rowOf: (size) => ({ n: 0, map: new Map(range(size, (at) => [`key${at}`, at])) }),
  },
};
