import { ChannelError, type Clock, type Connector, seededRandom, startNode } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished } from 'vitest';
import { tappedStorage } from '../../../core/test/node/support/tapped-storage.js';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { KvClient, kvService, KvStateMachine } from '../../src/index.js';
import type { InternalProposeOptions } from '@raft/core/internal';
import { watch } from './outcome.js';

const members = { 1: '1', 2: '2', 3: '3' };
const forwardField = kvV1.Request.encode({ forward: true }).finish();

interface Setup {
  readonly maxUncommittedBytes?: number;
  readonly maxValueBytes?: number;
  /** The bandwidth from the client to its server. */
  readonly bytesPerMs?: number;
  readonly roundTripMs?: number;
  /** How long every command seems to have waited in the server's queue, which makes the node shed those with less time. */
  readonly waitedMs?: number;
  /** Whether every address leads to the first server, so that the client cannot fail over. */
  readonly isPinned?: boolean;
}

/** Three nodes in virtual time, and a client. An embedded client has one server, which forwards its writes. */
export async function start(
  where: 'remote' | 'leader' | 'follower',
  {
    maxUncommittedBytes = 2 ** 26,
    maxValueBytes = 2 ** 20,
    bytesPerMs,
    roundTripMs = 4,
    waitedMs,
    isPinned = false,
  }: Setup = {},
) {
  const time = virtualClock();
  const clock: Clock = { ...time, defer: (task) => void time.setTimer(time.now(), task) };
  const network = memoryNetwork({ clock, faults: { delayMs: { min: roundTripMs / 2, max: roundTripMs / 2 } } });
  async function run<Value>(promise: Promise<Value>): Promise<Value> {
    const outcome = watch(promise);
    while (!outcome.settled && time.now() < 60_000) await time.advance(10);
    expect(outcome.settled).toBe(true);
    return promise;
  }
  const disks = new Map(Object.keys(members).map((id) => [id, tappedStorage(memoryStorage(), { hasIdentity: true })]));
  const starting = Object.keys(members).map((id) =>
    startNode({
      id,
      clock,
      random: seededRandom(Number(id)),
      storage: disks.get(id)!,
      transport: network.transport({ nodeId: id, address: id }),
      stateMachine: new KvStateMachine(),
      service(node) {
        const proposeMany = node.proposeMany.bind(node);
        if (waitedMs !== undefined)
          node.proposeMany = (commands, options) =>
            proposeMany(commands, { ...options, waitedMs } as InternalProposeOptions);
        return kvService(node, { maxValueBytes });
      },
      bootstrap: members,
      heartbeatIntervalMs: 150,
      electionTimeoutMs: { min: 500, max: 700 },
      maxUncommittedBytes,
    }),
  );
  const nodes = await run(Promise.all(starting));
  await time.advance(1500);
  while (!nodes.every((node) => node.status().leaderId !== undefined)) await time.advance(100);
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  const follower = nodes.find((node) => node !== leader)!;

  let linkFreeAt = 0;
  /** A round trip starts with a request that is sent while no other is in flight. */
  const sent = { requests: 0, roundTrips: 0, inFlight: 0 };
  const silent = new Set<string>();
  const connector: Connector = {
    connect(address) {
      const channel = network.connector().connect(isPinned ? peers[0]! : address);
      const send = channel.request.bind(channel);
      channel.request = async (payload, options) => {
        // Requests to a silent server are accepted, and time out.
        if (silent.has(address)) {
          await new Promise<void>((resolve) => void time.setTimer(time.now() + options!.timeoutMs!, resolve));
          throw new ChannelError('RAFT_TIMEOUT', 'no response', 'maybe');
        }
        sent.requests++;
        if (sent.inFlight++ === 0) sent.roundTrips++;
        if (bytesPerMs !== undefined) {
          linkFreeAt = Math.max(linkFreeAt, time.now()) + payload.length / bytesPerMs;
          await new Promise<void>((resolve) => void time.setTimer(linkFreeAt, resolve));
        }
        return send(where === 'remote' ? payload : Buffer.concat([payload, forwardField]), options).finally(
          () => sent.inFlight--,
        );
      };
      return channel;
    },
  };
  const peers = { remote: [follower.id, ...Object.keys(members)], leader: [leader.id], follower: [follower.id] }[where];
  const client = new KvClient({ peers, connector, clock, random: seededRandom(1), refreshMs: 0 });
  onTestFinished(async () => {
    client.close();
    for (const disk of disks.values()) disk.release();
    await run(Promise.all(nodes.map((node) => node.stop())));
  });

  /** Starts one write per millisecond without waiting, and returns their revisions in call order. */
  async function overlap(count: number, write: (step: number) => Promise<{ readonly revision: number }>) {
    const writes: Promise<{ readonly revision: number }>[] = [];
    for (let step = 0; step < count; step++) {
      writes.push(write(step));
      await time.advance(1);
    }
    return (await run(Promise.all(writes))).map(({ revision }) => revision);
  }
  return { client, disks, network, nodes, leader, follower, time, run, overlap, sent, silent };
}
