import { Readable } from 'node:stream';
import { defineStateMachine, systemClock } from '@raft/core';
import { traitsOf, versionPair } from '@raft/core/internal';
import { KvStateMachine } from '@raft/kv';
import { describe, expect, it } from 'vitest';
import { AppCall, ComposedMachine } from '../src/app/composed-machine.js';
import type { AppMachine } from '../src/app/composed-machine.js';

const defined = defineStateMachine({
  initial: { count: 10 },
  commands: { add: (state) => ++state.count },
  queries: { count: (state) => state.count },
});

/** Shares its state with its snapshots. An upgrade adds 100. */
function handWritten(): AppMachine {
  let state: Uint8Array = Uint8Array.of(10);
  return {
    apply: (entries) => entries.map(() => (state[0] = state.at(0)! + 1)),
    query: () => state[0],
    upgraded: () => void (state[0] = state.at(0)! + 100),
    async *snapshot() {
      yield state;
    },
    async restore(chunks) {
      for await (const chunk of chunks) state = chunk;
    },
  };
}

async function start(app: AppMachine, version = 0): Promise<ComposedMachine> {
  const machine = new ComposedMachine(new KvStateMachine(), app);
  await machine.saveInitialState();
  machine.upgraded(versionPair(1, version));
  return machine;
}

async function joinEmptyCluster(machine: ComposedMachine, version = 0): Promise<void> {
  await machine.restore(new KvStateMachine().snapshot(), 1000);
  machine.upgraded(versionPair(1, version));
}

const add = async (machine: ComposedMachine) => machine.apply([{ index: 1, term: 1, command: new AppCall(['add']) }]);
const count = (machine: ComposedMachine) => machine.query(new AppCall(['count']));

describe('a survivor that joins an empty cluster', () => {
  it.each(Object.entries({ defined, handWritten }))(
    'returns to the initial state each time (%s)',
    async (_, create) => {
      const machine = await start(create());
      for (let round = 0; round < 2; round++) {
        await add(machine);
        expect(count(machine)).toBe(11);
        await joinEmptyCluster(machine);
        expect(count(machine)).toBe(10);
      }
    },
  );

  it('resets an instance that an earlier node has used', async () => {
    const app = defined();
    await add(await start(app));
    const machine = await start(app);
    await joinEmptyCluster(machine);
    expect(count(machine)).toBe(10);
  });

  it('resets a state that only an upgrade has changed', async () => {
    const machine = await start(handWritten(), 1);
    await joinEmptyCluster(machine, 1);
    expect(count(machine)).toBe(110);
  });

  it('returns to command version 0 only without an upgraded hook', async () => {
    await joinEmptyCluster(await start(defined(), 1));
    await expect(joinEmptyCluster(await start(handWritten(), 1))).rejects.toThrow('command version 0');
  });

  it('fails if the initial state has no snapshot, although it could start', async () => {
    const machine = await start({ ...handWritten(), snapshot: () => expect.unreachable() });
    await expect(joinEmptyCluster(machine)).rejects.toThrow('cannot reset the stateMachine');
  });
});

it.for(['alone', 'as the previous version'])(
  'stores the rejection of an unversioned definition without its code, as earlier releases do: %s',
  async (how) => {
    function add(): never {
      throw Object.assign(new Error('no'), { code: 'SOLD_OUT' });
    }
    const definition = { replicate: 'commands', initial: {}, commands: { add }, queries: {} } as const;
    const previous = defineStateMachine(definition);
    const next = defineStateMachine({ ...definition, version: 1, previous, migrate: (state) => state });
    const app = how === 'alone' ? previous() : next();
    traitsOf(app).hosts!.add({ clock: systemClock(), maxBlockMs: Infinity, fieldsMissing() {}, paused() {} });
    const machine = await start(app);
    const results = await machine.apply([{ index: 1, term: 1, command: new AppCall(['add']) }]);
    const stored = results.map((result) => Buffer.from(machine.resultCodec.encode(result)).toString('latin1'));
    expect(stored).toEqual(['\x00\x01\x0a\x1d\x0a\x15RAFT_COMMAND_REJECTED\x12\x02no\x28\x01']);
  },
);

it("copies the application's snapshot chunks and commands, whose buffer it may reuse", async () => {
  const app = handWritten();
  const buffer = Uint8Array.of(0);
  const machine = await start({ ...app, codec: { encode: (n) => buffer.fill(n as number), decode: ([n]) => n } });
  const commands = [1, 2].map((n) => machine.codec.encode(new AppCall(n)));
  expect(commands.map((bytes) => (machine.codec.decode(bytes) as AppCall).value)).toEqual([1, 2]);
  const chunks: Uint8Array[] = [];
  for await (const chunk of machine.snapshot()) {
    await add(machine);
    chunks.push(new Uint8Array(chunk));
  }
  await machine.restore(Readable.from(chunks));
  expect(count(machine)).toBe(10);
});
