// The cases for `defineTables`, on the tables of `definition.mjs`.
import { setTimeout as sleep } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { jsonShapes, order, range, structuredShapes } from './inputs.mjs';
import { mapStore, sqliteStore } from './json-stores.mjs';
import { callsFor, patient, together } from './measuring.mjs';

/** @import { App, Node } from './interfaces.mjs' */
/** @import { JsonStore } from './json-stores.mjs' */
/** @import { Survey } from './measuring.mjs' */

/** @type {(store: JsonStore, key: string) => unknown} */
const update = (store, key) => store.set(key, Object.assign(store.get(key), { n: 1 }));

/** Returns a function that turns a job into one for each baseline. */
function createBaselines() {
  const [map, sqlite] = [mapStore(), sqliteStore()];
  return (/** @type {(store: JsonStore) => unknown} */ job) => ({
    baseline: () => job(map),
    sqlite: () => job(sqlite),
  });
}

/** @param {Record<string, () => unknown>} jobs */
const runEach = (jobs) => Object.values(jobs).forEach((job) => job());

/**
 * Without `isFull`, it leaves out the cases whose cost does not depend on the interface.
 * @type {(survey: Survey, app: App, isFull?: boolean) => Promise<void>}
 */
export async function tableCases(survey, app, isFull = false) {
  await rowCases(survey, app, isFull);
  await listCases(survey, app, isFull);
}

/** @type {(survey: Survey, app: App, isFull: boolean) => Promise<void>} */
async function rowCases(survey, app, isFull) {
  const baselines = createBaselines();
  /** @type {(table: string, row: object) => Promise<number>} */
  async function store(table, row) {
    runEach(baselines((each) => each.set('k', row)));
    await app.propose(['set', table, 'k', row], patient);
    return callsFor(row);
  }
  /** @type {(name: string, shape: string, table: string, command: unknown[]) => Promise<void>} */
  const measureUpdate = (name, shape, table, command) =>
    survey.measure(name, jsonShapes[shape].sizes, async (size) => ({
      ...together(await store(table, jsonShapes[shape].rowOf(size)), () => app.propose(command, patient)),
      ...baselines((each) => update(each, 'k')),
    }));
  const get = () => app.read(['get', 'rows', 'k'], patient);

  await store('rows', order(0));
  await survey.warmUp(together(64, (at) => (at < 32 ? app.propose(['update', 'rows', 'k'], patient) : get())).ours);
  for (const shape of isFull ? Object.keys(jsonShapes) : ['characters', 'objects']) {
    const { sizes, rowOf } = jsonShapes[shape];
    await survey.measure(`set a row of N ${shape}`, sizes, (size) => {
      const row = rowOf(size);
      let n = 0;
      return {
        ...together(callsFor(row), () => app.propose(['set', 'rows', 'k', { ...row, n: ++n }], patient)),
        ...baselines((each) => each.set('k', row)),
      };
    });
    await survey.measure(`get a row of N ${shape}`, sizes, async (size) => ({
      ...together(await store('rows', rowOf(size)), get),
      ...baselines((each) => each.get('k')),
    }));
    if (isFull) await measureUpdate(`update one field beside N ${shape}`, shape, 'rows', ['update', 'rows', 'k']);
  }
  if (!isFull) return;
  for (const table of ['two', 'eight'])
    await measureUpdate(`update one field beside N objects, ${table} indexes`, 'objects', table, [
      'update',
      table,
      'k',
    ]);
  await measureUpdate('append to an array of N objects', 'objects', 'rows', ['append', 'k']);
}

/** @type {(survey: Survey, app: App, isFull: boolean) => Promise<void>} */
async function listCases(survey, app, isFull) {
  const baselines = createBaselines();
  const items = range(10_000, (at) => /** @type {const} */ ([`order-${String(at).padStart(5, '0')}`, order(at)]));
  const keys = items.map(([key]) => key);
  /** @type {(store: JsonStore, some: typeof items) => void} */
  const setMany = (store, some) => some.forEach(([key, row]) => store.set(key, row));

  await survey.measure('insert N rows, then list and delete them', [10, 1000], (size) => {
    const some = items.slice(0, size);
    const commands = [
      ['setMany', 'listed', some],
      ['clear', 'listed', size],
    ];
    return {
      ours: () => Promise.all(commands.map((command) => app.propose(command, patient))),
      ...baselines((each) => [setMany(each, some), each.list(keys.slice(0, size))]),
    };
  });

  runEach(baselines((each) => setMany(each, items)));
  for (let at = 0; at < items.length; at += 1000)
    await app.propose(['setMany', 'listed', items.slice(at, at + 1000)], patient);
  for (const index of isFull ? [undefined, 'byUser'] : [undefined])
    await survey.measure(`list N rows${index ? ' by an index' : ''}`, [10, 10_000], (limit) => {
      const some = keys.slice(0, limit);
      return {
        ...together(limit > 100 ? 1 : 32, () => app.read(['list', 'listed', { limit, index }], patient)),
        ...baselines((each) => each.list(some)),
      };
    });
  await survey.measure('one change in a subscribed list of N rows', [10, 1000], async (limit) => {
    const some = keys.slice(0, limit);
    let next = Promise.withResolvers();
    const end = app.subscribe(['list', 'listed', { limit }], (page) => next.resolve(page));
    await next.promise;
    function ours() {
      next = Promise.withResolvers();
      return Promise.all([next.promise, app.propose(['update', 'listed', keys[0]], patient)]);
    }
    return { ours, end, ...baselines((each) => [update(each, keys[0]), each.list(some)]) };
  });
}

/** @type {(survey: Survey, node: Node) => Promise<void>} */
export async function batchCases(survey, node) {
  const store = mapStore();
  await survey.measure('proposeMany of N commands', [50, 5000], (size) => {
    const commands = range(size, (at) => /** @type {const} */ (['set', 'rows', `many-${at}`, order(at)]));
    return {
      ours: () => node.proposeMany(commands, patient),
      baseline: () => commands.forEach(([, , key, row]) => store.set(key, row)),
    };
  });
  await survey.measure('N alarms that are due together', [50, 2000], (size) => {
    const items = range(size, (at) => /** @type {const} */ ([`due-${at}`, { at: 1 }]));
    const firstPage = () => /** @type {Promise<{ items: [] }>} */ (node.read(['list', 'due', { limit: 1 }], patient));
    return {
      async ours() {
        await node.propose(['setMany', 'due', items], patient);
        while ((await firstPage()).items.length > 0) await sleep(10);
      },
      baseline() {
        for (const [key, row] of items) store.set(key, row);
        for (const [key] of items) store.get(key);
      },
    };
  });
}

/**
 * Copies first, because `deserialize` returns views of its input, through which a caller could change the stored row.
 * @param {Uint8Array} bytes
 */
const decode = (bytes) => deserialize(Buffer.from(bytes));

/**
 * The baseline is the serializer of V8.
 * @type {(survey: Survey, node: Node) => Promise<void>}
 */
export async function structuredCases(survey, node) {
  for (const [shape, { sizes, rowOf }] of Object.entries(structuredShapes)) {
    /** @type {(name: string, call: () => unknown, baseline: (bytes: Uint8Array) => unknown) => Promise<void>} */
    const measure = (name, call, baseline) =>
      survey.measure(name, sizes, async (size) => {
        const bytes = serialize(rowOf(size));
        await node.propose(['set', 'two', 'k', rowOf(size)], patient);
        return { ...together(bytes.length > 5000 ? 1 : 32, call), baseline: () => baseline(bytes) };
      });
    await measure(`get a row of N ${shape}`, () => node.read(['get', 'two', 'k'], patient), decode);
    await measure(
      `update one field beside N ${shape}, two indexes`,
      () => node.propose(['update', 'two', 'k'], patient),
      (bytes) => serialize(decode(bytes)),
    );
  }
}
