import { CommandRejectedError, defineObjects, defineStateMachine, defineTables, silent, table } from '@raft/core';
import type { RaftError, StateMachine } from '@raft/core';
import { expect, it } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { connect } from '../src/index.js';
import { errorFrom, errorToProto } from '../src/wire/errors.js';
import { closedAfterTest, startCluster } from './support.js';

skipStalls();

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

let runs = 0;
function fail(): never {
  runs++;
  throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT' });
}

const functions = { commands: { fail }, queries: {} };
const tables = { version: 1, tables: { rows: table<{ n: number }>() }, ...functions };
const logged = defineStateMachine({ replicate: 'commands', initial: {}, ...functions });
const handwritten = () => ({
  codec: logged().codec,
  resultCodec: logged().resultCodec,
  apply: (entries: readonly unknown[]) => entries.map(() => new CommandRejectedError('sold out')),
  query() {},
  async *snapshot() {},
  async restore(chunks: AsyncIterable<Uint8Array>) {
    await Array.fromAsync(chunks);
  },
});

const errorOf = (call: Promise<unknown>): Promise<RaftError> =>
  call.then(
    () => expect.unreachable(),
    (error: RaftError) => error,
  );

it.each<[string, boolean, () => unknown]>([
  ['tables', false, defineTables(tables)],
  ['one value', false, defineStateMachine({ initial: {}, ...functions })],
  ['objects', false, defineObjects({ initial: {}, ...functions })],
  ['tables with logged commands', true, defineTables({ ...tables, replicate: 'commands' })],
  ['one value with logged commands', true, logged],
  ['a handwritten state machine', true, handwritten],
])('a rejection of %s has maybeDone %s for every caller', async (_, maybeDone, create) => {
  const stateMachine = create as () => Machine;
  const cluster = await startCluster(stateMachine, { logger: silent });
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader)!;
  const call = ['fail', 'key'];
  const options = { timeoutMs: 60_000 };
  const session = await follower.openSession(options);
  const clients = [true, false].map((sessions) =>
    closedAfterTest(connect({ ...cluster.reach, stateMachine, sessions })),
  );
  const position = { ...options, session: { id: await leader.registerSession(), sequence: 1, firstUnacknowledged: 1 } };

  runs = 0;
  // Calls of the same tick share a batch.
  const callers = [leader, follower, session, ...clients, ...clients];
  const errors = await Promise.all(callers.map((caller) => errorOf(caller.propose(call, options))));
  errors.push(await errorOf(leader.propose(call, position)));
  errors.push(await errorOf(follower.propose(call, position)));
  // After a restart, a retry has only what the session has stored.
  await cluster.restart(follower.id, leader.status().appliedIndex);
  const restarted = cluster.nodes.find(({ id }) => id === follower.id)!;
  errors.push(await errorOf(restarted.propose(call, position)));
  // The sessions of `cluster.app` store responses, with the same bytes as in the previous release.
  const stored = errorToProto(errors[0]!, true);
  expect(stored.maybeDone).toBe(true);
  errors.push(errorFrom(stored).error);

  expect(errors).toMatchObject(errors.map(() => ({ code: 'RAFT_COMMAND_REJECTED', maybeDone })));
  if (!maybeDone) expect(runs, 'no caller retries a rejection').toBe(callers.length + 1);
});
