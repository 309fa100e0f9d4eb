import assert from 'node:assert/strict';
import { seededRandom, StorageError } from '@raft/core';
import type { Applied, StateMachine } from '@raft/core';
import { replaceSurroundings } from '../surroundings.js';
import type { Surroundings } from '../surroundings.js';

type Machine = StateMachine<unknown, unknown, unknown, unknown>;
type Entry = Applied<unknown>;

export interface Workbench {
  readonly create: () => Machine;
  /**
   * The commands with their log indices, which have gaps, as in a log that also holds other entry types. Each access
   * returns new copies, because a state machine may have modified the previous ones.
   */
  readonly entries: readonly Entry[];
  /** The commands as the caller passed them. */
  readonly commands: readonly unknown[];
  readonly queries: readonly unknown[];
}

export interface StateMachineCase {
  readonly name: string;
  readonly run: (bench: Workbench) => Promise<void>;
}

async function apply(machine: Machine, entries: readonly Entry[]): Promise<readonly unknown[]> {
  const results = await machine.apply(entries);
  assert.equal(
    results.length,
    entries.length,
    `apply returned ${results.length} results for ${entries.length} commands`,
  );
  return results;
}

/** Returns the result of a query, or the error that it throws, which is compared like any other result. */
async function answer(machine: Machine, query: unknown): Promise<unknown> {
  try {
    return await machine.query(query);
  } catch (error) {
    return error;
  }
}

async function answers(machine: Machine, { queries }: Workbench): Promise<unknown[]> {
  const all: unknown[] = [];
  for (const query of queries) all.push(structuredClone(await answer(machine, query)));
  return all;
}

/** Reduces a value to what a codec must preserve: no prototypes, no undefined fields, and only the message of an error. */
function plain(value: unknown): unknown {
  const withoutUndefined = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(withoutUndefined);
    if (part instanceof Error) return part.message;
    if (Object.prototype.toString.call(part) !== '[object Object]') return part;
    const fields = Object.entries(part as object).filter(([, field]) => field !== undefined);
    return Object.fromEntries(fields.map(([name, field]) => [name, withoutUndefined(field)]));
  };
  return withoutUndefined(structuredClone(value));
}

async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) {
    assert.ok(chunk instanceof Uint8Array, 'snapshot must yield Uint8Array chunks');
    parts.push(new Uint8Array(chunk));
  }
  return Buffer.concat(parts);
}

async function* cut(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.slice(at, at + size);
}

async function* failing(bytes: Uint8Array, error: Error): AsyncGenerator<Uint8Array> {
  yield* cut(bytes, 64);
  throw error;
}

async function restored(bench: Workbench, bytes: Uint8Array, size: number): Promise<Machine> {
  const machine = bench.create();
  await machine.restore(cut(bytes, size));
  return machine;
}

/**
 * Applies all commands, swapping in a state machine restored from a snapshot halfway through. Returns the results of
 * all commands and queries.
 */
async function wholeLife(bench: Workbench): Promise<unknown> {
  const half = bench.entries.length >> 1;
  let machine = bench.create();
  const results: unknown[] = [];
  for (const [place, entry] of bench.entries.entries()) {
    if (place === half) machine = await restored(bench, await collect(machine.snapshot()), 100);
    results.push(...structuredClone(await apply(machine, [entry])));
  }
  return { results, answers: await answers(machine, bench) };
}

async function wholeLifeIn(surroundings: Surroundings, bench: Workbench): Promise<unknown> {
  const putBack = replaceSurroundings(surroundings);
  try {
    return await wholeLife(bench);
  } finally {
    putBack();
  }
}

/** A clock that advances by `stepMs` at each read. */
function clock(stepMs: number): Surroundings {
  let time = Date.now();
  return { now: () => (time += stepMs) };
}

/**
 * Returns a biased `Math.random`: seven in eight values are below 0.001 (`low`) or above 0.999 (`high`). The eighth is
 * at the opposite extreme, so that a loop waiting for such a value still terminates.
 */
function chance(usual: 'low' | 'high'): Surroundings {
  const random = seededRandom(1);
  let throws = 0;
  return {
    random: () => {
      const isLow = (++throws % 8 === 0) !== (usual === 'low');
      return (random() + (isLow ? 0 : 999)) / 1000;
    },
  };
}

/** A clock step of 1,000 days, which is longer than typical expiry times. */
const yearsMs = 1000 * 24 * 60 * 60 * 1000;

export const cases: readonly StateMachineCase[] = [
  {
    name: 'apply does not modify the commands',
    async run(bench) {
      const { entries } = bench;
      const before = structuredClone(entries);
      await apply(bench.create(), entries);
      assert.deepEqual(structuredClone(entries), before, 'apply modified a command');
    },
  },
  {
    name: 'queries see the commands as soon as apply completes',
    async run(bench) {
      const machine = bench.create();
      const applied = machine.apply(bench.entries);
      if (applied instanceof Promise) await applied;
      const shown = structuredClone(await Promise.all(bench.queries.map((query) => answer(machine, query))));
      await new Promise((resolve) => setImmediate(resolve));
      assert.deepEqual(await answers(machine, bench), shown, 'apply completed before its commands took effect');
    },
  },
  {
    name: 'commands change query results',
    async run(bench) {
      const machine = bench.create();
      const before = await answers(machine, bench);
      await apply(machine, bench.entries);
      assert.notDeepEqual(await answers(machine, bench), before, 'no query reflects the effects of the commands');
    },
  },
  {
    name: 'the same commands give the same results and state on every machine',
    async run(bench) {
      const [one, other] = [bench.create(), bench.create()];
      const results = structuredClone(await apply(one, bench.entries));
      assert.deepEqual(structuredClone(await apply(other, bench.entries)), results, 'the results differ');
      assert.deepEqual(await answers(other, bench), await answers(one, bench), 'the states differ');
    },
  },
  {
    name: 'does not depend on the clock (Date, performance.now)',
    async run(bench) {
      const soon = await wholeLifeIn(clock(1), bench);
      const late = await wholeLifeIn(clock(yearsMs), bench);
      assert.deepEqual(late, soon, 'the results depend on the clock; pass the time in the command instead');
    },
  },
  {
    name: 'does not depend on Math.random',
    async run(bench) {
      const low = await wholeLifeIn(chance('low'), bench);
      const high = await wholeLifeIn(chance('high'), bench);
      assert.deepEqual(high, low, 'the results depend on Math.random; pass random values in the command instead');
    },
  },
  {
    name: 'does not depend on how commands are batched',
    async run(bench) {
      const [whole, single, thirds] = [bench.create(), bench.create(), bench.create()];
      const results = structuredClone(await apply(whole, bench.entries));
      const alone: unknown[] = [];
      for (const entry of bench.entries) alone.push(...structuredClone(await apply(single, [entry])));
      const inThrees: unknown[] = [];
      for (let at = 0; at < bench.entries.length; at += 3)
        inThrees.push(...structuredClone(await apply(thirds, bench.entries.slice(at, at + 3))));
      assert.deepEqual(alone, results, 'the results differ when commands are applied one at a time');
      assert.deepEqual(inThrees, results, 'the results differ when commands are applied in batches of three');
      assert.deepEqual(await answers(single, bench), await answers(whole, bench), 'the states differ');
    },
  },
  {
    name: 'queries do not change the state',
    async run(bench) {
      const [asked, left] = [bench.create(), bench.create()];
      for (const entry of bench.entries) {
        await answers(asked, bench);
        const results = structuredClone(await apply(asked, [entry]));
        assert.deepEqual(
          results,
          structuredClone(await apply(left, [entry])),
          'running queries changed the result of a later command',
        );
      }
      assert.deepEqual(
        await answers(asked, bench),
        await answers(asked, bench),
        'repeating a query returned a different result',
      );
      assert.deepEqual(await answers(asked, bench), await answers(left, bench), 'the states differ');
    },
  },
  {
    name: 'command and query results do not change after they are returned',
    async run(bench) {
      const machine = bench.create();
      const half = bench.entries.length >> 1;
      const results = await apply(machine, bench.entries.slice(0, half));
      const given = [results, await Promise.all(bench.queries.map((query) => answer(machine, query)))];
      const then = structuredClone(given);
      await apply(machine, bench.entries.slice(half));
      assert.deepEqual(
        structuredClone(given),
        then,
        'a returned result changed later; return a copy instead of part of the state',
      );
    },
  },
  {
    name: 'a snapshot restores the state on another machine, regardless of chunk size',
    async run(bench) {
      const machine = bench.create();
      await apply(machine, bench.entries);
      const bytes = await collect(machine.snapshot());
      for (const size of [1, 7, 4096, Math.max(1, bytes.length)]) {
        const copy = await restored(bench, bytes, size);
        assert.deepEqual(
          await answers(copy, bench),
          await answers(machine, bench),
          `the state differs after restoring from chunks of ${size} bytes`,
        );
      }
    },
  },
  {
    name: 'an empty machine can be snapshotted and restored',
    async run(bench) {
      const copy = await restored(bench, await collect(bench.create().snapshot()), 4096);
      assert.deepEqual(await answers(copy, bench), await answers(bench.create(), bench));
    },
  },
  {
    name: 'a restored machine gives the same results as the original',
    async run(bench) {
      const half = bench.entries.length >> 1;
      const machine = bench.create();
      await apply(machine, bench.entries.slice(0, half));
      const copy = await restored(bench, await collect(machine.snapshot()), 100);
      const rest = bench.entries.slice(half);
      const results = structuredClone(await apply(machine, rest));
      assert.deepEqual(structuredClone(await apply(copy, rest)), results, 'the results differ');
      assert.deepEqual(await answers(copy, bench), await answers(machine, bench), 'the states differ');
    },
  },
  {
    name: 'a snapshot has the state at the time of the call, despite later commands',
    async run(bench) {
      const half = bench.entries.length >> 1;
      const machine = bench.create();
      await apply(machine, bench.entries.slice(0, half));
      const then = await answers(machine, bench);
      const chunks = machine.snapshot()[Symbol.asyncIterator]();
      // A node requests the first chunk immediately, and the rest while it keeps applying commands.
      const first = chunks.next();
      await apply(machine, bench.entries.slice(half, half + 2));
      const parts: Uint8Array[] = [];
      const rest = bench.entries.slice(half + 2);
      for (let next = await first; next.done !== true; next = await chunks.next()) {
        parts.push(new Uint8Array(next.value));
        await apply(machine, rest.splice(0, 1));
      }
      await apply(machine, rest);
      const copy = await restored(bench, Buffer.concat(parts), 64);
      assert.deepEqual(await answers(copy, bench), then, 'the snapshot includes later commands or lacks earlier ones');
    },
  },
  {
    name: 'restore replaces the whole state',
    async run(bench) {
      const empty = await collect(bench.create().snapshot());
      const machine = bench.create();
      await apply(machine, bench.entries);
      await machine.restore(cut(empty, 16));
      assert.deepEqual(
        await answers(machine, bench),
        await answers(bench.create(), bench),
        'some of the old state survived restore',
      );
      const results = structuredClone(await apply(machine, bench.entries));
      assert.deepEqual(results, structuredClone(await apply(bench.create(), bench.entries)), 'the results differ');
    },
  },
  {
    name: 'restore rejects with the error of a corrupt snapshot, and can be retried',
    async run(bench) {
      const machine = bench.create();
      await apply(machine, bench.entries);
      const bytes = await collect(machine.snapshot());
      const copy = bench.create();
      await apply(copy, bench.entries.slice(1, 3));
      for (const good of [0, bytes.length >> 1, bytes.length]) {
        const damage = new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is corrupt');
        const outcome = await copy.restore(failing(bytes.subarray(0, good), damage)).then(
          () => 'restored',
          (error: unknown) => error,
        );
        const what = `a snapshot stream that failed after ${good} of ${bytes.length} bytes`;
        assert.ok(outcome === damage, `restore must reject with the error of ${what}, got: ${String(outcome)}`);
        await copy.restore(cut(bytes, 64));
        assert.deepEqual(
          await answers(copy, bench),
          await answers(machine, bench),
          `the state differs after retrying restore following ${what}`,
        );
      }
    },
  },
  {
    name: 'an abandoned snapshot blocks neither commands nor the next snapshot',
    async run(bench) {
      const machine = bench.create();
      const half = bench.entries.length >> 1;
      await apply(machine, bench.entries.slice(0, half));
      for await (const _ of machine.snapshot()) break;
      await apply(machine, bench.entries.slice(half));
      const copy = await restored(bench, await collect(machine.snapshot()), 1000);
      assert.deepEqual(await answers(copy, bench), await answers(machine, bench));
    },
  },
  {
    name: 'resultCodec round-trips every result',
    async run(bench) {
      const machine = bench.create();
      const { resultCodec } = machine;
      for (const result of await apply(machine, bench.entries)) {
        if (resultCodec === undefined) continue;
        const bytes = resultCodec.encode(result);
        assert.ok(bytes instanceof Uint8Array, 'resultCodec.encode must return a Uint8Array');
        assert.deepEqual(plain(resultCodec.decode(bytes)), plain(result));
      }
    },
  },
  {
    name: 'codec round-trips every command',
    async run(bench) {
      const { codec } = bench.create();
      for (const command of bench.commands) {
        if (codec === undefined) {
          assert.ok(command instanceof Uint8Array, 'commands must be Uint8Array if there is no codec');
          continue;
        }
        const bytes = codec.encode(command);
        assert.ok(bytes instanceof Uint8Array, 'codec.encode must return a Uint8Array');
        assert.deepEqual(plain(codec.decode(bytes)), plain(command));
      }
    },
  },
];
