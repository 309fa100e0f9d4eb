import assert from 'node:assert/strict';
import { CommandRejectedError, seededRandom, StorageError } from '@raft/core';
import { isBytes, isError, traitsOf } from '@raft/core/internal';
import { overrideGlobals } from '../globals.js';
import type { GlobalOverrides } from '../globals.js';
import { apply, collect, inChunks, indexAfter, restore, restored, runQueries, runQuery } from './fixture.js';
import type { Entry, Fixture, StateMachineCase } from './fixture.js';

/** Reduces a value to what a codec must preserve: no prototypes, no undefined fields, and only the message of an error. */
function plain(value: unknown): unknown {
  const withoutUndefined = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(withoutUndefined);
    if (isError(part)) return part.message;
    if (Object.prototype.toString.call(part) !== '[object Object]') return part;
    const fields = Object.entries(part as object).filter(([, field]) => field !== undefined);
    return Object.fromEntries(fields.map(([name, field]) => [name, withoutUndefined(field)]));
  };
  return withoutUndefined(structuredClone(value));
}

async function* failing(bytes: Uint8Array, error: Error): AsyncGenerator<Uint8Array> {
  yield* inChunks(bytes, 64);
  throw error;
}

/**
 * Applies all commands, swapping in a state machine restored from a snapshot halfway through. Returns the results of
 * all commands and queries.
 */
async function runWithRestore(fixture: Fixture): Promise<unknown> {
  const half = fixture.entries.length >> 1;
  let machine = fixture.create();
  const results: unknown[] = [];
  for (const [position, entry] of fixture.entries.entries()) {
    if (position === half) machine = await restored(fixture, await collect(machine.snapshot()), 100, half);
    results.push(...structuredClone(await apply(machine, [entry])));
  }
  return { results, runQueries: await runQueries(machine, fixture) };
}

async function runWithGlobals(overrides: GlobalOverrides, fixture: Fixture): Promise<unknown> {
  const restoreGlobals = overrideGlobals(overrides);
  try {
    return await runWithRestore(fixture);
  } finally {
    restoreGlobals();
  }
}

/** A clock that advances by `stepMs` at each read. */
function clock(stepMs: number): GlobalOverrides {
  let time = Date.now();
  return { now: () => (time += stepMs) };
}

/**
 * Returns a biased `Math.random`: seven in eight values are below 0.001 (`low`) or above 0.999 (`high`). The eighth is
 * at the opposite extreme, so that a loop waiting for such a value still terminates.
 */
function biasedRandom(usual: 'low' | 'high'): GlobalOverrides {
  const random = seededRandom(1);
  let draws = 0;
  return {
    random: () => {
      const isLow = (++draws % 8 === 0) !== (usual === 'low');
      return (random() + (isLow ? 0 : 999)) / 1000;
    },
  };
}

/** A clock step of 1,000 days, which is longer than typical expiry times. */
const yearsMs = 1000 * 24 * 60 * 60 * 1000;

export const cases: readonly StateMachineCase[] = [
  {
    name: 'queries see the commands as soon as apply completes',
    async run(fixture) {
      const machine = fixture.create();
      const applied = machine.apply(fixture.entries);
      if (applied instanceof Promise) await applied;
      const shown = structuredClone(await Promise.all(fixture.queries.map((query) => runQuery(machine, query))));
      await new Promise((resolve) => setImmediate(resolve));
      assert.deepEqual(await runQueries(machine, fixture), shown, 'apply completed before its commands took effect');
    },
  },
  {
    name: 'commands change query results',
    async run(fixture) {
      const machine = fixture.create();
      const before = await runQueries(machine, fixture);
      await apply(machine, fixture.entries);
      assert.notDeepEqual(await runQueries(machine, fixture), before, 'no query reflects the effects of the commands');
    },
  },
  {
    name: 'the same commands give the same results and state on every machine',
    async run(fixture) {
      const [one, other] = [fixture.create(), fixture.create()];
      const results = structuredClone(await apply(one, fixture.entries));
      assert.deepEqual(structuredClone(await apply(other, fixture.entries)), results, 'the results differ');
      assert.deepEqual(await runQueries(other, fixture), await runQueries(one, fixture), 'the states differ');
    },
  },
  {
    name: 'does not depend on the clock (Date, performance.now)',
    async run(fixture) {
      const problem = fixture.logsRows()
        ? 'a query or an index depends on the clock; pass the time to the query, or store it with a command'
        : 'the results depend on the clock; pass the time in the command, or use this.now';
      const soon = await runWithGlobals(clock(1), fixture);
      const late = await runWithGlobals(clock(yearsMs), fixture);
      assert.deepEqual(late, soon, problem);
    },
  },
  {
    name: 'does not depend on Math.random',
    async run(fixture) {
      const problem = fixture.logsRows()
        ? 'a query or an index depends on Math.random; draw random values in a command, and store them'
        : 'the results depend on Math.random; pass random values in the command instead';
      const low = await runWithGlobals(biasedRandom('low'), fixture);
      const high = await runWithGlobals(biasedRandom('high'), fixture);
      assert.deepEqual(high, low, problem);
    },
  },
  {
    name: 'does not depend on how commands are batched',
    async run(fixture) {
      const [whole, single, thirds] = [fixture.create(), fixture.create(), fixture.create()];
      const results = structuredClone(await apply(whole, fixture.entries));
      const alone: unknown[] = [];
      for (const entry of fixture.entries) alone.push(...structuredClone(await apply(single, [entry])));
      const inThrees: unknown[] = [];
      for (let at = 0; at < fixture.entries.length; at += 3)
        inThrees.push(...structuredClone(await apply(thirds, fixture.entries.slice(at, at + 3))));
      assert.deepEqual(alone, results, 'the results differ when commands are applied one at a time');
      assert.deepEqual(inThrees, results, 'the results differ when commands are applied in batches of three');
      assert.deepEqual(await runQueries(single, fixture), await runQueries(whole, fixture), 'the states differ');
    },
  },
  {
    name: 'with checkRejections, a command that throws leaves the state unchanged',
    async run(fixture) {
      const machine = fixture.create();
      const { valueDigest, versions } = traitsOf(machine);
      if (!(fixture.checkRejections ?? versions !== undefined)) return;
      const stateOf = async (): Promise<unknown> => [await runQueries(machine, fixture), await valueDigest?.()];
      for (const [position, entry] of fixture.entries.entries()) {
        const before = await stateOf();
        const [result] = await apply(machine, [entry]);
        if (!(result instanceof CommandRejectedError)) continue;
        const problem = `commands[${position}] changed the state and then threw "${result.message}"`;
        assert.deepEqual(await stateOf(), before, `${problem}; nothing is rolled back, so validate before you mutate`);
      }
    },
  },
  {
    name: 'queries do not change the state',
    async run(fixture) {
      const [queried, unqueried] = [fixture.create(), fixture.create()];
      const copies = fixture.entries;
      for (const [position, entry] of fixture.entries.entries()) {
        await runQueries(queried, fixture);
        const results = structuredClone(await apply(queried, [entry]));
        assert.deepEqual(
          results,
          structuredClone(await apply(unqueried, [copies[position]!])),
          'running queries changed the result of a later command',
        );
      }
      assert.deepEqual(
        await runQueries(queried, fixture),
        await runQueries(queried, fixture),
        'repeating a query returned a different result',
      );
      assert.deepEqual(await runQueries(queried, fixture), await runQueries(unqueried, fixture), 'the states differ');
    },
  },
  {
    name: 'command and query results do not change after they are returned',
    async run(fixture) {
      const machine = fixture.create();
      const half = fixture.entries.length >> 1;
      const results = await apply(machine, fixture.entries.slice(0, half));
      const given = [results, await Promise.all(fixture.queries.map((query) => runQuery(machine, query)))];
      const then = structuredClone(given);
      await apply(machine, fixture.entries.slice(half));
      assert.deepEqual(
        structuredClone(given),
        then,
        'a returned result changed later; return a copy instead of part of the state',
      );
    },
  },
  {
    name: 'a snapshot restores the state on another machine, regardless of chunk size',
    async run(fixture) {
      const machine = fixture.create();
      await apply(machine, fixture.entries);
      const bytes = await collect(machine.snapshot());
      for (const size of [1, 7, 4096, Math.max(1, bytes.length)]) {
        const copy = await restored(fixture, bytes, size);
        assert.deepEqual(
          await runQueries(copy, fixture),
          await runQueries(machine, fixture),
          `the state differs after restoring from chunks of ${size} bytes`,
        );
      }
    },
  },
  {
    name: 'an empty machine can be snapshotted and restored',
    async run(fixture) {
      const copy = await restored(fixture, await collect(fixture.create().snapshot()), 4096, 0);
      assert.deepEqual(await runQueries(copy, fixture), await runQueries(fixture.create(), fixture));
    },
  },
  {
    name: 'a restored machine gives the same results as the original',
    async run(fixture) {
      const half = fixture.entries.length >> 1;
      const machine = fixture.create();
      await apply(machine, fixture.entries.slice(0, half));
      const copy = await restored(fixture, await collect(machine.snapshot()), 100, half);
      const rest = (): Entry[] => fixture.entries.slice(half);
      const results = structuredClone(await apply(machine, rest()));
      assert.deepEqual(structuredClone(await apply(copy, rest())), results, 'the results differ');
      assert.deepEqual(await runQueries(copy, fixture), await runQueries(machine, fixture), 'the states differ');
    },
  },
  {
    name: 'restore replaces the whole state',
    async run(fixture) {
      const empty = await collect(fixture.create().snapshot());
      const machine = fixture.create();
      await apply(machine, fixture.entries);
      await machine.restore(inChunks(empty, 16), indexAfter(fixture, 0));
      assert.deepEqual(
        await runQueries(machine, fixture),
        await runQueries(fixture.create(), fixture),
        'some of the old state survived restore',
      );
      const results = structuredClone(await apply(machine, fixture.entries));
      assert.deepEqual(results, structuredClone(await apply(fixture.create(), fixture.entries)), 'the results differ');
    },
  },
  {
    name: 'a corrupt snapshot is not stored, and restore can be retried',
    async run(fixture) {
      const machine = fixture.create();
      await apply(machine, fixture.entries);
      const bytes = await collect(machine.snapshot());
      const copy = fixture.create();
      await apply(copy, fixture.entries.slice(0, 2));
      for (const good of [0, bytes.length >> 1, bytes.length]) {
        const corruption = new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is corrupt');
        const what = `a snapshot stream that failed after ${good} of ${bytes.length} bytes`;
        const indexBefore = await copy.appliedIndex?.();
        // Index 0 means that the node has not verified the snapshot.
        await assert.rejects(restore(copy, failing(bytes.subarray(0, good), corruption), 0), corruption);
        assert.equal(
          await copy.appliedIndex?.(),
          indexBefore,
          `restore stored ${what}; do not catch errors from chunks`,
        );
        await copy.restore(inChunks(bytes, 64), indexAfter(fixture));
        assert.deepEqual(
          await runQueries(copy, fixture),
          await runQueries(machine, fixture),
          `the state differs after retrying restore following ${what}`,
        );
      }
    },
  },
  {
    name: 'an abandoned snapshot blocks neither commands nor the next snapshot',
    async run(fixture) {
      const machine = fixture.create();
      const half = fixture.entries.length >> 1;
      await apply(machine, fixture.entries.slice(0, half));
      for await (const _ of machine.snapshot()) break;
      await apply(machine, fixture.entries.slice(half));
      const copy = await restored(fixture, await collect(machine.snapshot()), 1000);
      assert.deepEqual(await runQueries(copy, fixture), await runQueries(machine, fixture));
    },
  },
  {
    name: 'with sync, appliedIndex is the index of the last command or restore',
    async run(fixture) {
      const machine = fixture.create();
      if (typeof machine.sync !== 'function') return;
      assert.ok(machine.appliedIndex !== undefined, 'sync requires appliedIndex');
      assert.equal(await machine.appliedIndex(), 0, 'appliedIndex must be 0 for a new state');
      for (const entry of fixture.entries) {
        await apply(machine, [entry]);
        await machine.sync();
        const message = `apply must store index ${entry.index}, even if the command changes nothing`;
        assert.equal(await machine.appliedIndex(), entry.index, message);
      }
      const index = fixture.entries.at(-1)!.index + 1;
      await machine.restore(inChunks(await collect(machine.snapshot()), 4096), index);
      await machine.sync();
      assert.equal(await machine.appliedIndex(), index, 'restore must store the index that it is given');
    },
  },
  {
    name: 'sync does not affect commands that are applied while it runs',
    async run(fixture) {
      const machine = fixture.create();
      if (typeof machine.sync !== 'function') return;
      const unsynced = fixture.create();
      for (const entry of fixture.entries) await Promise.all([machine.sync(), apply(machine, [entry])]);
      await apply(unsynced, fixture.entries);
      assert.deepEqual(await runQueries(machine, fixture), await runQueries(unsynced, fixture), 'the states differ');
    },
  },
  {
    name: 'resultCodec round-trips every result',
    async run(fixture) {
      const machine = fixture.create();
      const { resultCodec } = machine;
      for (const result of await apply(machine, fixture.entries)) {
        if (resultCodec === undefined) continue;
        const bytes = resultCodec.encode(result);
        assert.ok(isBytes(bytes), 'resultCodec.encode must return a Uint8Array');
        assert.deepEqual(plain(resultCodec.decode(bytes)), plain(result));
      }
    },
  },
  {
    name: 'codec round-trips every command',
    async run(fixture) {
      const { codec } = fixture.create();
      for (const command of fixture.commands) {
        if (codec === undefined) {
          assert.ok(isBytes(command), 'commands must be Uint8Array if there is no codec');
          continue;
        }
        const bytes = codec.encode(command);
        assert.ok(isBytes(bytes), 'codec.encode must return a Uint8Array');
        assert.deepEqual(plain(codec.decode(bytes)), plain(command));
      }
    },
  },
];
