import { defineStateMachine } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../src/index.js';
import { encodeBatch } from './fakes/batch.js';
import { bank, closedAfterTest, startCluster } from './support.js';

it('serves a batch for a custom state machine through a follower, with an outcome for each command', async () => {
  const { nodes, reach, leader } = await startCluster(bank);
  const { id, codecs } = await leader();
  const follower = nodes.find((node) => node.id !== id)!;
  const channel = reach.connector.connect(follower.id);
  onTestFinished(() => channel.close());
  const propose = (command: Uint8Array): Uint8Array => kvV1.Request.encode({ propose: { command } }).finish();
  const deposit = propose(codecs.codec!.encode(['deposit', 'ada', 2]));
  const overdraw = propose(codecs.codec!.encode(['withdraw', 'ada', 100]));
  const set = kvV1.Request.encode({ set: { key: deposit } }).finish();
  const commands = [deposit, overdraw, deposit, propose(Uint8Array.of(0xff)), set, deposit];
  const session = { id: await follower.registerSession(), sequence: 1 };
  const send = async (forward: boolean): Promise<kvV1.Response> =>
    kvV1.Response.decode(await channel.request(encodeBatch({ timeoutMs: 5000, session, forward }, commands)));

  expect((await send(false)).error).toMatchObject({ code: 'RAFT_NOT_LEADER', leaderId: id });
  for (let attempt = 0; attempt < 2; attempt++) {
    const responses = (await send(true)).batch!.responses!.map((bytes) => kvV1.Response.decode(bytes));
    const outcomes = responses.map(
      ({ error, propose: done }) => error?.code ?? codecs.resultCodec!.decode(done!.result!),
    );
    expect(outcomes).toEqual([2, 'RAFT_COMMAND_REJECTED', 4, 'RAFT_INVALID_ARGUMENT', 'RAFT_INVALID_ARGUMENT', 6]);
    expect(responses[4]!.error!.message).toContain('use connect()');
    expect(responses[5]!.propose!.index).toBeGreaterThanOrEqual(session.id + 4);
  }
});

it('returns the large results of concurrent proposals without a session', async () => {
  const filler = defineStateMachine({
    queries: {},
    initial: {},
    commands: { fill: (_: object, size: number) => 'x'.repeat(size) },
  });
  const { reach, leader } = await startCluster(filler);
  const peers = [(await leader()).id];
  const client = closedAfterTest(connect({ ...reach, peers, stateMachine: filler, sessions: false }));
  const fill = (sizes: number[]) => Promise.all(sizes.map((size) => client.propose(['fill', size])));
  // Concurrent commands would let the client learn that the server accepts batches.
  await fill([1, 1]);
  const sizes = Array.from({ length: 8 }, (_, at) => 1_000_000 + at);
  expect((await fill(sizes)).map(({ length }) => length)).toEqual(sizes);
});
