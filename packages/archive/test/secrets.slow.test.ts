import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { defineTables, type Logger, type RaftNode, seededRandom, structuredCodec, table } from '@raft/core';
import { connect } from '@raft/service';
import { type } from 'arktype';
import * as v from 'valibot';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { seed } from '../../../tests/support/seed.js';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { readRows } from '../src/index.js';
import { collect, World } from './support.js';

skipStalls();

const MARK = 'S3CR';
const patient = { timeoutMs: 60_000 };
const custom = {
  encode: (value: unknown) => Buffer.from(`#${JSON.stringify(value)}`),
  decode: (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString().slice(1)),
};

/** Each throws an error that has the secret in its message or in a property. */
const throwers: Record<string, (secret: string) => unknown> = {
  zod: (secret) => z.object({ pin: z.number() }).parse({ pin: secret }, { reportInput: true }),
  zodKeys: (secret) => z.strictObject({}).parse({ [secret]: 1 }),
  valibot: (secret) => v.parse(v.object({ email: v.pipe(v.string(), v.email()) }), { email: secret }),
  arktype: (secret) => type({ '+': 'reject' }).assert({ [secret]: 1 }),
  json: (secret) => JSON.parse(secret),
  url: (secret) => new URL(`postgres://ada:${secret}@bad host/db`),
  assert: (secret) => assert.equal(secret, 'another'),
  bigint: (secret) => BigInt(secret),
  cause: (secret) => assert.fail(new Error('failed', { cause: new RangeError(secret) })),
  name: (secret) => assert.fail(Object.assign(new Error('failed'), { name: secret, code: 7 })),
  object: (secret) => {
    // oxlint-disable-next-line typescript/only-throw-error -- applications do this
    throw { code: 'OBJECT', value: [secret] };
  },
};
const tables = {
  orders: table<{ price: number }>(),
  zod: table(z.object({ pin: z.string().refine(() => false, { error: ({ input }) => `not ${String(input)}` }) })),
  valibot: table(v.object({ pin: v.pipe(v.string(), v.email()) })),
  arktype: table(type({ pin: type('string').narrow((pin, context) => context.mustBe(`not ${pin}`)) })),
};
const kinds = [...Object.keys(throwers), 'row zod', 'row valibot', 'row arktype', 'row key'];

const define = (codec?: typeof custom | ReturnType<typeof structuredCodec>) =>
  defineTables({
    version: 1,
    ...(codec && { codec }),
    tables,
    queries: {},
    commands: {
      put: (db, key: string, price: number) => void db.orders.set(key, { price }),
      issue: (db, key: string, secret: string) => ({ secret, row: db.orders.set(key, { price: 0 }) }),
      fail(db, kind: string, secret: string) {
        db.orders.set('rejected', { price: 0 });
        if (kind === 'row key') db.valibot.insert(secret, { pin: '' });
        else if (kind.startsWith('row ')) db[kind.slice(4) as 'zod'].insert('key', { pin: secret });
        else throwers[kind]!(secret);
      },
    },
  });

type Call = ['put', string, number] | ['issue', string, string] | ['fail', string, string];
type Node = RaftNode<Call, unknown, never, never>;

const filesWith = (directory: string, text: string): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name, parentPath }) => join(parentPath, name))
    .filter((path) => readFileSync(path).includes(text));

/** Everything that a caller can learn from a rejection, except the stack. */
async function detailsOf(call: Promise<unknown>): Promise<string> {
  const { cause, code, message } = await call.then(
    () => expect.unreachable('the command was accepted'),
    (error) => error,
  );
  expect(code).toBe('RAFT_COMMAND_REJECTED');
  return JSON.stringify([message, cause.name, cause.code, { ...cause }, cause.cause?.message]);
}

test(`no file and no log line has a secret of a rejection, and every caller gets all of it (RAFT_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)]!;
  const records: unknown[] = [];
  const logger: Logger = (...record) => void records.push(record);
  const stateMachine = define();
  const timing = { heartbeatIntervalMs: 20, electionTimeoutMs: { min: 100, max: 200 } };
  const world = await World.start({ stateMachine, logger, ...timing, retainedEntries: 20, cacheBytes: 2000 }, 3);
  const nodes = [...world.nodes.values()] as unknown as Node[];
  const client = connect({
    peers: ['1', '2', '3'],
    connector: world.network.connector(),
    stateMachine,
    logger,
    ...patient,
  });
  onTestFinished(() => client.close());
  const sessions = await Promise.all(nodes.map((node) => node.openSession(patient)));
  const id = await nodes[0]!.registerSession(patient);
  const earlier: { call: Call; sequence: number; details: string }[] = [];
  let backups = 0;
  for (const node of nodes) node.whileLeader(() => node.propose(['fail', pick(kinds), `${MARK}job`]));
  await client.propose(['put', 'first', 1]);
  await world.sync({ logger });

  const events: (() => Promise<unknown>)[] = [
    () => world.node.transferLeadership(pick(nodes.filter((node) => node.status().role !== 'leader')).id, patient),
    () => pick(nodes).snapshot(patient),
    () => writeFile(join(world.root, `${++backups}.backup`), pick(nodes).backup(patient)),
    () => world.sync({ logger }),
    () => world.backUp({ logger }),
    () => client.propose(['put', 'other', random()]),
  ];
  for (let round = 0; round < 3 * kinds.length; round++) {
    const secret = `${MARK}${Math.floor(random() * 1e5)}`;
    const call: Call = ['fail', kinds[round % kinds.length]!, secret];
    const sequence = round + 1;
    const attempt = (of: { call: Call; sequence: number }) =>
      detailsOf(
        pick(nodes).propose(of.call, { ...patient, session: { id, sequence: of.sequence, firstUnacknowledged: 1 } }),
      );
    const details = await attempt({ call, sequence });
    expect(details).toContain(secret);
    earlier.push({ call, sequence, details });
    const callers = [pick(sessions).propose(call, patient), client.propose(call as never)].map(detailsOf);
    const [all] = await Promise.all([Promise.all(callers), (round < events.length ? events[round]! : pick(events))()]);
    // A call without a session can lose its outcome if its member has not learned of the new leader.
    await Promise.all(nodes.map((node) => node.barrier(patient)));
    expect([...all, await detailsOf(pick(nodes).propose(call, patient))]).toEqual([details, details, details]);
    const retried = pick(earlier);
    expect(await attempt(retried)).toBe(retried.details);
  }

  await client.propose(['put', 'last', 1]);
  await world.sync({ logger });
  expect(await world.node.check(patient)).toMatchObject({ ok: true });
  await Promise.all(nodes.map((node) => node.snapshot(patient)));
  expect(filesWith(world.directory, 'orders/last')).not.toEqual([]);
  expect(filesWith(join(world.root, 'data'), 'ERR_ASSERTION')).not.toEqual([]);
  expect(filesWith(world.root, MARK)).toEqual([]);
  const logged = inspect(records, { depth: null, showHidden: true, maxArrayLength: null, maxStringLength: null });
  expect(logged).toContain('job_failed');
  expect(logged).not.toContain(MARK);
});

test.each([
  ['JSON', undefined],
  ['structuredCodec', structuredCodec()],
  ['a custom codec', custom],
])('the archive has the rows of a call, but not its result, with %s', async (_, codec) => {
  const stateMachine = define(codec);
  const world = await World.start({ stateMachine });
  const node = world.node as unknown as Node;
  await node.propose(['put', 'first', 1]);
  await world.sync();
  expect(await node.propose(['issue', 'key', `${MARK}key`])).toEqual({ secret: `${MARK}key`, row: { price: 0 } });
  await world.sync();
  const rows = await collect(readRows(world.directory, { stateMachine }));
  expect(rows.map(({ key, row }) => [key, row])).toEqual([
    ['first', { price: 1 }],
    ['key', { price: 0 }],
  ]);
  expect(world.files('backup')).toHaveLength(1);
  expect(world.filesWith(MARK)).toEqual([]);
});
