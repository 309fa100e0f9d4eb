// A node keeps commands and reads apart. These cases check the overlaps that it cannot prevent: those within a call of
// `apply`, and those that a state machine has allowed with a flag.
import assert from 'node:assert/strict';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { traitsOf } from '@raft/core/internal';
import { apply, indexAt, restored, runQueries, runQuery } from './fixture.js';
import type { Entry, Fixture, StateMachineCase, SuiteMachine } from './fixture.js';

const PROBES_BEFORE = 3;
const MAX_PROBES = 32;

const hasViews = (machine: SuiteMachine): boolean =>
  machine.hasIsolatedSnapshots === true || machine.hasIsolatedReads === true;

const untrue = (machine: SuiteMachine, problem: string): string => {
  const flag = machine.hasIsolatedReads === true ? 'hasIsolatedReads' : 'hasIsolatedSnapshots';
  return `${problem}; take a point-in-time view before the first await or yield, or remove ${flag}`;
};

/**
 * Returns each command twice in a row, and then all of them in reverse. A command conflicts with its own copy, even if the
 * caller's commands all change different records, and the reversal lets a quick command overtake a slow one.
 */
function conflicting(fixture: Fixture): Entry[] {
  const copies = fixture.entries;
  const pairs = fixture.entries.flatMap((entry, position) => [entry, copies[position]!]);
  return [...pairs, ...fixture.entries.toReversed()].map(({ command }, position) => ({
    index: indexAt(position),
    term: 1,
    command,
  }));
}

/** Reads a snapshot of the first half of the commands, and applies `batchSize` more whenever a chunk has been requested. */
async function checkSnapshotView(fixture: Fixture, batchSize: number): Promise<void> {
  const half = fixture.entries.length >> 1;
  const machine = fixture.create();
  await apply(machine, fixture.entries.slice(0, half));
  const then = await runQueries(machine, fixture);
  const rest = fixture.entries.slice(half);
  const parts: Uint8Array[] = [];
  const chunks = machine.snapshot()[Symbol.asyncIterator]();
  for (let isDone = false; !isDone;) {
    const received = chunks.next().then((next) => {
      if (next.done !== true) parts.push(new Uint8Array(next.value));
      return next.done === true;
    });
    // A proposal can be encoded between a `yield` and the node's copy of the chunk.
    machine.codec?.encode(fixture.commands[0]);
    [isDone] = await Promise.all([received, apply(machine, rest.splice(0, batchSize))]);
  }
  const problem = untrue(machine, 'the snapshot changed while it was read, or shares a buffer with the codec');
  const copy = await restored(fixture, Buffer.concat(parts), 64, half).catch((cause: unknown) => {
    throw new Error(problem, { cause });
  });
  assert.deepEqual(await runQueries(copy, fixture), then, problem);
}

/** Starts the queries after each `pause`, shortly before each command and during it. */
async function checkQueryViews(fixture: Fixture, pause: () => Promise<void>): Promise<void> {
  const machine = fixture.create();
  const probe = (query: unknown): Promise<unknown> => runQuery(machine, query).then(structuredClone);
  for (const [position, entry] of fixture.entries.entries()) {
    const before = await runQueries(machine, fixture);
    const probes: Promise<unknown[]>[] = [];
    let applied: Promise<unknown> | undefined;
    let isSettled = false;
    const settle = (): boolean => (isSettled = true);
    while (!isSettled && probes.length < MAX_PROBES) {
      probes.push(Promise.all(fixture.queries.map(probe)));
      if (probes.length === PROBES_BEFORE) void (applied = apply(machine, [entry])).then(settle, settle);
      await pause();
    }
    await applied;
    const seen = await Promise.all(probes);
    const after = await runQueries(machine, fixture);
    for (const [at, result] of seen.flatMap((results) => [...results.entries()])) {
      if (isDeepStrictEqual(result, before[at])) continue;
      assert.deepEqual(result, after[at], untrue(machine, `queries[${at}] saw half of commands[${position}]`));
    }
  }
}

export const overlapCases: readonly StateMachineCase[] = [
  {
    name: 'an asynchronous apply finishes each command before it starts the next',
    async run(fixture) {
      const trial = fixture.create().apply(fixture.entries);
      if (Array.isArray(trial)) return;
      await trial;
      const [whole, single] = [fixture.create(), fixture.create()];
      const alone: unknown[] = [];
      for (const entry of conflicting(fixture)) alone.push(...structuredClone(await apply(single, [entry])));
      const together = structuredClone(await apply(whole, conflicting(fixture)));
      assert.deepEqual(
        [together, await runQueries(whole, fixture)],
        [alone, await runQueries(single, fixture)],
        'the commands of one batch do not see each other; await each one in a for loop, not with Promise.all',
      );
    },
  },
  {
    name: 'an isolated snapshot has the state at the time of the call, despite later commands',
    async run(fixture) {
      const machine = fixture.create();
      // Commands never wait for the snapshot of a definition either.
      if (!hasViews(machine) && traitsOf(machine).hasStableChunks !== true) return;
      for (const batchSize of [1, fixture.entries.length]) await checkSnapshotView(fixture, batchSize);
    },
  },
  {
    name: 'an isolated digest describes the state at the time of the call, despite later commands',
    async run(fixture) {
      const machine = fixture.create();
      if (!hasViews(machine) || machine.digest === undefined) return;
      for (const entry of fixture.entries) {
        const then: unknown = structuredClone(await machine.digest());
        const [during]: unknown[] = await Promise.all([machine.digest(), apply(machine, [entry])]);
        assert.deepEqual(structuredClone(during), then, untrue(machine, 'the digest includes a later command'));
      }
    },
  },
  {
    name: 'an isolated query never sees half of a command',
    async run(fixture) {
      if (fixture.create().hasIsolatedReads !== true) return;
      // A state machine can wait for another promise, for I/O or for a timer.
      for (const pause of [() => Promise.resolve(), () => setImmediate(), () => setTimeout(1)])
        await checkQueryViews(fixture, pause);
    },
  },
];
