// Takes random values of every type along every path that stores, sends or prints them, and compares them with a model.
// VALUE_SEEDS=300 RAFT_SEED=1000 pnpm test tests/cluster/clients/values.slow.test.ts
import assert from 'node:assert/strict';
import { createReadStream, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { archive, readChanges, readRows, writeBackup } from '@raft/archive';
import { defineObjects, defineStateMachine, defineTables, silent, startNode, table } from '@raft/core';
import type { RaftNode } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import type { Client } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { runClient } from '../../../apps/client/src/cli.js';
import { restoreTypes } from '../../../apps/client/src/input/types.js';
import { memoryDirectory } from '../../support/memory-directory.js';
import { freeBasePort } from '../../support/ports.js';
import { exactly, RandomValues } from '../../support/random-values.js';
import type { Order } from '../../support/random-values.js';
import { seed as firstSeed } from '../../support/seed.js';

interface Row {
  rank: unknown;
  values: unknown[];
}
type Item = { readonly key: string; readonly row: Row };
type Call = [name: string, ...args: unknown[]];

const count = Number(process.env['VALUE_SEEDS'] ?? 2);
const seeds = Array.from({ length: count }, (_, at) => firstSeed + at);
const keys = ['a', 'b', 'c', 'd'];
const patient = { timeoutMs: 60_000 };

/** A rejected edit must leave no trace. */
function edit(row: Row, seed: number, isRejected: boolean): Row {
  const random = new RandomValues(seed);
  for (let edits = 1 + random.below(3); edits > 0; edits--) random.edit(row.values);
  if (row.rank instanceof Date) row.rank.setTime(seed % 3);
  if (isRejected) throw new Error('rejected');
  return row;
}

/** A line can also be the output of the query `get`. */
const rowOf = (item: Item | { result: Item }): Row => ('result' in item ? item.result : item).row;

const noRow: { row?: Row } = {};

// Every call has a key as its first argument, which `defineObjects` takes.
const definitions = {
  defineTables: defineTables({
    version: 1,
    tables: { items: table<Row>().index('byRank', ({ rank }) => [rank as number]) },
    commands: {
      put: (db, key: string, [item]: Item[]) => db.items.set(key, rowOf(item!)),
      edit: (db, key: string, seed: number, isRejected: boolean) => edit(db.items.get(key)!, seed, isRejected),
      load(db, items: Item[]) {
        for (const { key, row } of items) db.items.set(key, row);
      },
    },
    queries: {
      get: (db, key: string) => ({ row: db.items.get(key) }),
      list: (db, range: object) => db.items.list({ index: 'byRank', limit: 10, ...range }).items,
    },
  }),
  defineObjects: defineObjects({
    initial: noRow,
    commands: {
      put: (state, [item]: Item[]) => (state.row = rowOf(item!)),
      edit: (state, seed: number, isRejected: boolean) => edit(state.row!, seed, isRejected),
    },
    queries: { get: (state) => state },
  }),
  defineStateMachine: defineStateMachine({
    initial: new Map<string, Row>(),
    commands: {
      put: (rows, key: string, [item]: Item[]) => rows.set(key, rowOf(item!)).get(key),
      edit: (rows, key: string, seed: number, isRejected: boolean) => edit(rows.get(key)!, seed, isRejected),
    },
    queries: { get: (rows, key: string) => ({ row: rows.get(key) }) },
  }),
};

const expectSame = (actual: unknown, expected: unknown, what: string): void =>
  expect({ [what]: exactly(actual) }).toEqual({ [what]: exactly(expected) });

/** One node, a remote client, and the rows that they should have. */
class World {
  readonly model = new Map<string, Row>();
  readonly directory: string = memoryDirectory();
  readonly random: RandomValues;
  readonly order: Order;
  node!: RaftNode<Call, unknown, Call, unknown>;
  client!: Client<Call, unknown, Call, unknown>;
  readonly #stateMachine: never;
  readonly #address: string;
  #storage = memoryStorage();

  constructor(stateMachine: unknown, seed: number, address: string) {
    this.#stateMachine = stateMachine as never;
    this.#address = address;
    this.random = new RandomValues(seed);
    const { orders } = this.random;
    this.order = orders[seed % orders.length]!;
    onTestFinished(() => this.stop());
  }

  /** With a backup, starts a new cluster from it. */
  async start(backup?: string): Promise<void> {
    if (backup !== undefined) this.#storage = memoryStorage();
    const common = { stateMachine: this.#stateMachine, logger: silent };
    this.node = (await startNode({
      ...common,
      id: '1',
      bootstrap: { 1: this.#address },
      transport: tcpTransport,
      storage: this.#storage,
      service: nodeService,
      bootstrapFromClock: false,
      // A single voter cannot lose an election, however busy the machine is.
      heartbeatIntervalMs: 5,
      electionTimeoutMs: { min: 10, max: 11 },
      ...(backup !== undefined && { restoreFrom: () => createReadStream(backup) }),
    })) as never;
    await this.node.barrier(patient);
    this.client = connect({ ...common, ...patient, peers: [this.#address], connector: tcpConnector() }) as never;
  }

  /** Without a final snapshot, the next start replays the log. */
  async stop({ isCrash = false } = {}): Promise<void> {
    this.client.close();
    const snapshots = vi.spyOn(this.#storage, 'createSnapshot');
    if (isCrash) snapshots.mockRejectedValue(new Error('killed'));
    await this.node.stop();
    snapshots.mockRestore();
  }

  async put(key: string): Promise<void> {
    const row = { rank: this.order.make(), values: [this.random.value(), this.random.value(), this.random.value(0)] };
    const caller = this.random.pick([this.node, this.client]);
    expectSame(await caller.propose(['put', key, [{ row }]], patient), row, 'the result of put');
    this.model.set(key, row);
  }

  async write(): Promise<void> {
    const { model, random } = this;
    const key = random.pick(keys);
    if (random.below(5) === 0) return this.put(key);
    const [seed, isRejected] = [random.below(2 ** 30), random.below(6) === 0];
    const result = random.pick([this.node, this.client]).propose(['edit', key, seed, isRejected], patient);
    if (isRejected) await assert.rejects(result, /^\w+: rejected$/);
    else expectSame(await result, edit(model.get(key)!, seed, false), 'the result of edit');
  }

  async expectModel(what: string): Promise<void> {
    for (const [key, row] of this.model)
      for (const caller of [this.node, this.client])
        expectSame(await caller.read(['get', key], patient), { row }, what);
  }

  /** Runs raft-client, with `input` as its `--file`. */
  async run(args: string[], input?: string): Promise<string> {
    const file = join(this.directory, 'input');
    if (input !== undefined) writeFileSync(file, input);
    let [stdout, stderr] = ['', ''];
    const exitCode = await runClient(input === undefined ? args : [...args, '--file', file], {
      env: { RAFT_PEERS: this.#address, RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '1m' },
      directory: '.',
      stdout: (output) => void (stdout += String(output)),
      stderr: (text) => void (stderr += text),
    });
    assert.deepEqual([exitCode, stderr], [0, '']);
    return stdout;
  }

  get items(): Item[] {
    return keys.map((key) => ({ key, row: this.model.get(key)! }));
  }
}

const parseLines = (text: string): unknown[] =>
  text
    .split('\n')
    .slice(0, -1)
    .map((line) => restoreTypes(JSON.parse(line)));
const itemsOf = (rows: readonly unknown[]): Item[] => (rows as Item[]).map(({ key, row }) => ({ key, row }));

/** Each write must reach a local and a remote subscriber. */
async function writeWithSubscribers(world: World, writes: number): Promise<void> {
  const seen = [world.node, world.client].map((caller) => {
    const rows = new Map<string, unknown>();
    const ends = keys.map((key) => caller.subscribe(['get', key], (result) => void rows.set(key, result)));
    return { rows, ends };
  });
  for (let at = 0; at < writes; at++) {
    await world.write();
    for (const { rows } of seen)
      for (const { key, row } of world.items)
        await vi.waitFor(() => expectSame(rows.get(key), { row }, 'a subscription'), { interval: 1, timeout: 20_000 });
  }
  for (const end of seen.flatMap(({ ends }) => ends)) end();
}

async function checkIndex(world: World): Promise<void> {
  const compare = world.order.compare as (a: unknown, b: unknown) => number;
  const sorted = world.items.toSorted((a, b) => compare(a.row.rank, b.row.rank));
  const { key, row } = world.random.pick(sorted);
  const bound = row.rank;
  const where = (sign: number[]): Item[] => sorted.filter((item) => sign.includes(compare(item.row.rank, bound)));
  const ranges: [object, Item[]][] = [
    [{}, sorted],
    [{ reverse: true }, sorted.toReversed()],
    [{ from: bound }, where([0, 1])],
    [{ before: bound }, where([-1])],
    [{ match: [bound] }, where([0])],
  ];
  for (const [range, expected] of ranges)
    expectSame(await world.client.read(['list', range]), expected, `a list with ${Object.keys(range).join()}`);

  // A user copies a bound and its type from a printed row.
  const printed = JSON.parse(await world.run(['rows', 'items', key])) as Item & { $types?: Record<string, string> };
  const type = printed.$types?.['/row/rank']?.replace('number', 'json') ?? 'json';
  const json = JSON.stringify(printed.row.rank).replaceAll('\ufffd', String.raw`\ufffd`);
  const flags: [string, Item[]][] = [
    [`--match=[${json}]`, where([0])],
    [`--start=${type === 'json' ? json : String(printed.row.rank)}`, where([0, 1])],
  ];
  for (const [flag, expected] of flags) {
    const lines = await world.run(['rows', 'items', '--index', 'byRank', flag, '--types', type]);
    expectSame(itemsOf(parseLines(lines)), expected, flag);
  }
}

async function checkArchive(world: World): Promise<void> {
  const [directory, file] = [join(world.directory, 'archive'), join(world.directory, 'archived.backup')];
  const save = (): Promise<unknown> => archive(world.client, directory, { once: true, logger: silent });
  await save();
  for (let at = 0; at < 8; at++) await world.write();
  await save();
  await writeBackup(directory, file, { logger: silent });
  for (const source of [directory, file, world.client])
    expectSame(itemsOf(await Array.fromAsync(readRows(source))), world.items, 'readRows');

  const printed = parseLines(await world.run(['archive', 'changes', directory]));
  for (const events of [await Array.fromAsync(readChanges(directory)), printed]) {
    const rows = new Map<string, unknown>();
    for (const { changes } of events as { changes: { key: string; before?: Row; after?: Row }[] }[])
      for (const { key, before, after } of changes) {
        expectSame(before, rows.get(key), 'the row before a change');
        rows.set(key, after);
      }
    expectSame(rows, world.model, 'the rows after all changes');
  }

  for (const source of [[], ['--all'], ['--backup', file], ['--archive', directory]]) {
    const lines = await world.run(['rows', 'items', ...source]);
    for (const key of keys) await world.node.propose(['put', key, [{ row: { rank: 0 } }]], patient);
    await world.run(['call', 'load', '--lines'], lines);
    await world.expectModel(`an import of rows ${source.join(' ')}`);
  }
}

/** Without tables, a query exports a row. */
async function checkQueryExport(world: World): Promise<void> {
  const key = world.random.pick(keys);
  const line = await world.run(['query', 'get', key, '--output', 'json']);
  await world.node.propose(['put', key, [{ row: { rank: 0 } }]], patient);
  await world.run(['call', 'put', key, '--lines'], line);
  await world.expectModel('an import of a result');
}

describe.each(Object.entries(definitions))('%s', (name, definition) => {
  test.each(seeds)('returns every value with its type, with RAFT_SEED=%d', async (seed) => {
    const world = new World(definition, seed, `127.0.0.1:${await freeBasePort()}`);
    const hasTables = name === 'defineTables';
    await world.start();
    for (const key of keys) await world.put(key);
    for (const isCrash of [true, false]) {
      await writeWithSubscribers(world, 10);
      if (hasTables) await checkIndex(world);
      await world.stop({ isCrash });
      await world.start();
      await world.expectModel(isCrash ? 'a replay' : 'a snapshot');
    }
    if (hasTables) await checkArchive(world);
    await checkQueryExport(world);

    const backup = join(world.directory, 'backup');
    await writeFile(backup, world.client.backup());
    await world.stop();
    await world.start(backup);
    await world.expectModel('a restore');
    if (hasTables) await checkIndex(world);
  });
});
