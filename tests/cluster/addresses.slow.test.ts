import { createNode } from '@raft/core';
import type { Address, MembershipChange, NodeId, RaftNode, RaftNodeOptions, Storage } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freeBasePort } from '../support/ports.js';
import { stallFreeClock } from '../support/stall-free-clock.js';
import { eventually } from './support/eventually.js';

type Book = Readonly<Record<NodeId, Address>>;
type Node = RaftNode<Uint8Array, undefined, undefined, number>;

/** A membership change fails if its leader is deposed, so a stall of the machine must not cause an election. */
const clock = stallFreeClock();

interface Running {
  readonly node: Node;
  stop(): Promise<void>;
}

/** Nodes over sockets that may restart elsewhere, with what their disks would hold. */
class Town {
  readonly running = new Map<NodeId, Running>();
  readonly log: string[] = [];
  readonly #storages = new Map<NodeId, Storage>();
  makeTransport: typeof tcpTransport | typeof grpcTransport = tcpTransport;

  /** `peers`: as with the flag of this name; its own address there is where it listens. */
  async start(id: NodeId, peers: Book | undefined, listen: Address = peers?.[id] ?? ''): Promise<void> {
    const logger = (_: string, message: string): void => void this.log.push(`${id}: ${message}`);
    const limits = { minBackoffMs: 10, maxBackoffMs: 100, handshakeTimeoutMs: 60_000, peerTimeoutMs: 60_000 };
    const transport = this.makeTransport({ nodeId: id, clusterId: 'raft', listen, logger, limits, clock });
    await transport.start();
    const storage = this.#storages.get(id) ?? memoryStorage();
    this.#storages.set(id, storage);
    let applied = 0;
    const options: RaftNodeOptions<Uint8Array, undefined, undefined, number> = {
      id,
      storage,
      transport,
      logger,
      clock,
      heartbeatIntervalMs: 50,
      electionTimeoutMs: { min: 250, max: 500 },
      retainedEntries: 0,
      ...(peers === undefined ? {} : { bootstrap: peers }),
      stateMachine: {
        apply: (commands) => commands.map(() => void applied++),
        query: () => applied,
        async *snapshot() {
          yield Uint8Array.of(applied);
        },
        async restore(chunks) {
          for await (const chunk of chunks) applied = chunk[0] ?? 0;
        },
      },
    };
    const node = createNode(options);
    const stop = async (): Promise<void> => {
      await node.stop();
      await transport.close();
    };
    this.running.set(id, { node, stop });
    await node.start();
  }

  async stop(...ids: readonly NodeId[]): Promise<void> {
    await Promise.all(ids.map(async (id) => this.running.get(id)?.stop()));
    for (const id of ids) this.running.delete(id);
  }

  /** Waits until a majority of all that are to be there has taken a command. */
  async writes(): Promise<Node> {
    let leader: Node | undefined;
    await eventually(() => {
      const leaders = [...this.running.values()]
        .map(({ node }) => node)
        .filter((each) => each.status().role === 'leader');
      leader = leaders.toSorted((a, b) => b.status().term - a.status().term)[0];
      return leader !== undefined;
    }, 'a node leads');
    await (leader as Node).propose(new Uint8Array(1), { timeoutMs: 10_000 });
    return leader as Node;
  }

  async change(change: MembershipChange, timeoutMs = 10_000): Promise<unknown> {
    return (await this.writes()).changeMembership(change, { timeoutMs });
  }

  /** Waits until every node that runs has these addresses. */
  async agree(addresses: Book): Promise<void> {
    const known = (): Book[] => [...this.running.values()].map(({ node }) => node.status().membership.addresses);
    const wanted = JSON.stringify(addresses);
    await eventually(
      () => known().every((each) => JSON.stringify(each) === wanted),
      `all know ${wanted}: ${this.log.slice(-20).join('\n')}`,
    );
  }
}

let town: Town;
let port: number;
beforeEach(async () => {
  town = new Town();
  port = await freeBasePort();
});
afterEach(() => town.stop(...town.running.keys()));

/** Of three members: the ports from the base on, by how much each is moved. */
const at = (...places: readonly [number, number, number]): Book =>
  Object.fromEntries(places.map((place, index) => [String(index + 1), `127.0.0.1:${port + place}`]));

async function found(peers: Book): Promise<void> {
  for (const id of Object.keys(peers)) await town.start(id, peers);
  await town.writes();
}

test('a changed address survives the compaction of its entry, and outdated flags do not revert it', async () => {
  const first = at(0, 1, 2);
  await found(first);
  await town.stop('3');
  const moved = at(0, 1, 5);
  await town.start('3', undefined, moved['3']);
  await town.change({ add: ['3'], addresses: { 3: moved['3'] ?? '' } });
  await town.agree(moved);
  for (const { node } of town.running.values()) await node.snapshot();
  for (const id of ['1', '2']) {
    await town.stop(id);
    await town.start(id, first);
  }
  await town.writes();
  await town.stop('2');
  await town.writes();
  await town.agree(moved);
});

test('a cluster whose members all change addresses together elects a leader again, each time, and reports the new addresses', async () => {
  await found(at(0, 1, 2));
  for (const place of [at(3, 4, 5), at(4, 5, 3), at(0, 1, 2)]) {
    await town.stop('1', '2', '3');
    for (const id of ['1', '2', '3']) await town.start(id, place);
    await town.writes();
    await town.agree(place);
  }
});

test.each([
  ['tcp', tcpTransport],
  ['grpc', grpcTransport],
])('over %s, a member that restarts at another port, known only from its own flags, is found', async (_, make) => {
  town.makeTransport = make;
  await found(at(0, 1, 2));
  await town.stop('2');
  await town.start('2', at(0, 6, 2));
  await town.agree(at(0, 6, 2));
  await town.stop('1');
  await town.writes();
});

test('mistyped member addresses are reported, and cost no vote', async () => {
  const peers = at(0, 1, 2);
  await found(peers);
  const leader = (await town.writes()).id;
  const others = ['1', '2', '3'].filter((id) => id !== leader);
  const addresses = Object.fromEntries(others.map((id) => [id, `127.0.0.1:${port + 6 + Number(id)}`]));
  await expect(town.change({ add: others, addresses }, 2000)).rejects.toMatchObject({
    code: 'RAFT_MEMBER_UNREACHABLE',
    message: expect.stringContaining('nobody listens at'),
  });
  expect((await town.writes()).id).toBe(leader);
  await town.agree(peers);
});

test('a node of another cluster with the same name is not added, and the reason is reported', async () => {
  const stranger = new Town();
  try {
    await stranger.start('6', { 6: `127.0.0.1:${port + 6}` });
    await stranger.writes();
    await found(at(0, 1, 2));
    await expect(town.change({ add: ['6'], addresses: { 6: `127.0.0.1:${port + 6}` } })).rejects.toMatchObject({
      code: 'RAFT_MEMBER_UNREACHABLE',
      message: expect.stringMatching(/6 .*it belongs to the cluster .*: a node joins another cluster with an empty/),
    });
    await town.agree(at(0, 1, 2));
    await stranger.writes();
  } finally {
    await stranger.stop('6');
  }
});

test('an unreachable member is reported with all addresses tried and the remedy', async () => {
  await found(at(0, 1, 2));
  await town.stop('1', '2', '3');
  await town.start('1', at(0, 6, 2));
  const line = new RegExp(
    `^1: cannot reach peer 2 at 127.0.0.1:${port + 1} .*ECONNREFUSED.* nor at 127.0.0.1:${port + 6} .*: members move 2=HOST:PORT\\)$`,
  );
  const told = (): number => town.log.filter((each) => line.test(each)).length;
  await eventually(() => told() > 0, 'the warning is logged');
  // The maximum backoff is 100 ms, so several more attempts have failed when this timer fires.
  await new Promise<void>((resolve) => void clock.setTimer(clock.now() + 500, resolve));
  expect(told()).toBe(1);
});
