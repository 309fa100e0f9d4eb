// Three releases of an application that counts by key. A thread needs a module whose default export is the state
// machine, so the query of this module's URL selects one, as in `?v1`.
import { defineObjects, defineStateMachine } from '@raft/core';
import { editedRowsShop, indexedShop, movedShop, rowsShop, shop } from './tables-machines.mjs';

/** @type {(state: unknown, key: string, code: string | number) => never} */
function fail(_state, _key, code) {
  throw Object.assign(new Error('sold out'), { code });
}

/** @type {Record<string, number>} */
const noCounts = {};
/** @type {{ count: number, expiresAt?: number }} */
const newCounter = { count: 0 };

/** @param {'rows' | 'commands'} replicate */
export function counters(replicate) {
  const v0 = defineStateMachine({
    replicate,
    initial: noCounts,
    commands: { add: (counts, /** @type {string} */ key) => (counts[key] = (counts[key] ?? 0) + 1) },
    queries: { count: (counts, /** @type {string} */ key) => counts[key] ?? 0 },
  });

  /** @param {(old: Record<string, number>) => { counts: Record<string, number> }} migrate */
  const defineV1 = (migrate, automatic = true) =>
    defineStateMachine({
      automatic,
      replicate,
      version: 1,
      previous: v0,
      initial: { counts: noCounts },
      migrate,
      commands: {
        add: ({ counts }, /** @type {string} */ key) => (counts[key] = (counts[key] ?? 0) + 1),
        now(_state, /** @type {string} */ _key) {
          return this.now;
        },
        fail,
      },
      queries: { count: ({ counts }, /** @type {string} */ key) => counts[key] ?? 0, fail },
    });

  // The migrations change the counts, so that one which is skipped or runs twice shows in the results.
  const v1 = defineV1((old) => ({
    counts: Object.fromEntries(Object.entries(old).map(([key, count]) => [key, count + 100])),
  }));

  const held = defineV1((counts) => ({ counts }), false);

  const faulty = defineV1((old) => {
    if ('a' in old) throw new Error('the migration has a bug');
    return { counts: old };
  });

  const v2 = defineObjects({
    version: 2,
    previous: v1,
    replicate,
    initial: newCounter,
    split: ({ counts }) => Object.entries(counts).map(([key, count]) => [key, { count: count + 1000 }]),
    commands: {
      add: (counter) => ++counter.count,
      now() {
        return this.now;
      },
      fail: (counter, /** @type {string | number} */ code) => fail(counter, '', code),
      expire(counter, /** @type {number} */ afterMs) {
        return (counter.expiresAt = this.now + afterMs);
      },
    },
    queries: {
      count: (counter) => counter.count,
      fail: (counter, /** @type {string | number} */ code) => fail(counter, '', code),
    },
    alarm: {
      at: (counter) => counter.expiresAt,
      run() {
        this.delete();
      },
    },
  });

  return { v0, v1, v2, held, faulty };
}

export const definitions = { ...counters('rows'), shop, indexedShop, rowsShop, editedRowsShop, movedShop };

export default definitions[/** @type {keyof typeof definitions} */ (new URL(import.meta.url).search.slice(1))];
