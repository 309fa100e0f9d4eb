import { createNode } from '@raft/core';
import type { Address, MembershipChange, NodeId, RaftNode, RaftNodeOptions, Storage } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { stallFreeClock } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

type AddressBook = Readonly<Record<NodeId, Address>>;
type Node = RaftNode<Uint8Array, undefined, undefined, number>;

/** A membership change fails if its leader is deposed, so a stall of the machine must not cause an election. */
const clock = stallFreeClock();

interface Running {
  readonly node: Node;
  stop(): Promise<void>;
}

/** Nodes on real sockets that keep their storage when they restart, possibly at another address. */
class MovableCluster {
  readonly running = new Map<NodeId, Running>();
  readonly log: string[] = [];
  readonly #storages = new Map<NodeId, Storage>();
  makeTransport: typeof tcpTransport | typeof grpcTransport = tcpTransport;

  /** `peers` works like the `--peers` flag. By default, the node listens on its own address in it. */
  async start(id: NodeId, peers: AddressBook | undefined, listen: Address = peers?.[id] ?? ''): Promise<void> {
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

  /** Waits for a leader, commits one command, and returns the leader. */
  async writes(): Promise<Node> {
    let leader: Node | undefined;
    await until(() => {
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

  /** Waits until every running node has these addresses in its membership. */
  async agree(addresses: AddressBook): Promise<void> {
    const known = (): AddressBook[] => [...this.running.values()].map(({ node }) => node.status().membership.addresses);
    const wanted = JSON.stringify(addresses);
    await until(
      () => known().every((each) => JSON.stringify(each) === wanted),
      `all know ${wanted}: ${this.log.slice(-20).join('\n')}`,
    );
  }
}

let cluster: MovableCluster;
let port: number;
beforeEach(async () => {
  cluster = new MovableCluster();
  port = await freeBasePort();
});
afterEach(() => cluster.stop(...cluster.running.keys()));

/** Returns the addresses of three members, given their offsets from the base port. */
const at = (...offsets: readonly [number, number, number]): AddressBook =>
  Object.fromEntries(offsets.map((offset, index) => [String(index + 1), `127.0.0.1:${port + offset}`]));

async function bootstrap(peers: AddressBook): Promise<void> {
  for (const id of Object.keys(peers)) await cluster.start(id, peers);
  await cluster.writes();
}

test('a changed address survives the compaction of its entry, and outdated flags do not revert it', async () => {
  const first = at(0, 1, 2);
  await bootstrap(first);
  await cluster.stop('3');
  const moved = at(0, 1, 5);
  await cluster.start('3', undefined, moved['3']);
  await cluster.change({ add: ['3'], addresses: { 3: moved['3'] ?? '' } });
  await cluster.agree(moved);
  for (const { node } of cluster.running.values()) await node.snapshot();
  for (const id of ['1', '2']) {
    await cluster.stop(id);
    await cluster.start(id, first);
  }
  await cluster.writes();
  await cluster.stop('2');
  await cluster.writes();
  await cluster.agree(moved);
});

test('a cluster elects a leader and records the new addresses each time all its members move at once', async () => {
  await bootstrap(at(0, 1, 2));
  for (const addresses of [at(3, 4, 5), at(4, 5, 3), at(0, 1, 2)]) {
    await cluster.stop('1', '2', '3');
    for (const id of ['1', '2', '3']) await cluster.start(id, addresses);
    await cluster.writes();
    await cluster.agree(addresses);
  }
});

test.each([
  ['tcp', tcpTransport],
  ['grpc', grpcTransport],
])(
  'over %s, a member that restarts on another port is found, although only its own flags have the new address',
  async (_, make) => {
    cluster.makeTransport = make;
    await bootstrap(at(0, 1, 2));
    await cluster.stop('2');
    await cluster.start('2', at(0, 6, 2));
    await cluster.agree(at(0, 6, 2));
    await cluster.stop('1');
    await cluster.writes();
  },
);

test('mistyped member addresses are rejected without disrupting the leader', async () => {
  const peers = at(0, 1, 2);
  await bootstrap(peers);
  const leader = (await cluster.writes()).id;
  const others = ['1', '2', '3'].filter((id) => id !== leader);
  const addresses = Object.fromEntries(others.map((id) => [id, `127.0.0.1:${port + 6 + Number(id)}`]));
  await expect(cluster.change({ add: others, addresses }, 2000)).rejects.toMatchObject({
    code: 'RAFT_MEMBER_UNREACHABLE',
    message: expect.stringContaining('nothing is listening on'),
  });
  expect((await cluster.writes()).id).toBe(leader);
  await cluster.agree(peers);
});

test('a node of another cluster with the same name is not added, and the reason is reported', async () => {
  const otherCluster = new MovableCluster();
  try {
    await otherCluster.start('6', { 6: `127.0.0.1:${port + 6}` });
    await otherCluster.writes();
    await bootstrap(at(0, 1, 2));
    await expect(cluster.change({ add: ['6'], addresses: { 6: `127.0.0.1:${port + 6}` } })).rejects.toMatchObject({
      code: 'RAFT_MEMBER_UNREACHABLE',
      message: expect.stringMatching(/6 .*it belongs to cluster .*; to move a node .* an empty data directory/),
    });
    await cluster.agree(at(0, 1, 2));
    await otherCluster.writes();
  } finally {
    await otherCluster.stop('6');
  }
});

test('an unreachable member is logged once, with every address that was tried and the fix', async () => {
  await bootstrap(at(0, 1, 2));
  await cluster.stop('1', '2', '3');
  await cluster.start('1', at(0, 6, 2));
  const line = new RegExp(
    `^1: cannot reach peer 2 at 127.0.0.1:${port + 1} .*ECONNREFUSED.* or at 127.0.0.1:${port + 6} .*raft-client members move 2=HOST:PORT"$`,
  );
  const warnings = (): number => cluster.log.filter((each) => line.test(each)).length;
  await until(() => warnings() > 0, 'the warning is logged');
  // The maximum backoff is 100 ms, so several more attempts have failed when this timer fires.
  await new Promise<void>((resolve) => void clock.setTimer(clock.now() + 500, resolve));
  expect(warnings()).toBe(1);
});

test.each([
  ['follower', 2],
  ['leader', 2],
  ['follower', 3],
  ['leader', 3],
])(
  'a %s of %i voters that advertises no address is removed, learns it, and is then disconnected',
  async (role, size) => {
    // A node that listens on a wildcard address advertises none, so a transport can reach only the listed peers.
    const listed = new Map<NodeId, ReadonlyMap<NodeId, Address>>();
    cluster.makeTransport = (options: Parameters<typeof tcpTransport>[0]) => {
      const transport = tcpTransport(options);
      const [send, setPeers] = [transport.send.bind(transport), transport.setPeers.bind(transport)];
      transport.setPeers = (group, addresses, others) => {
        listed.set(options.nodeId, addresses);
        setPeers(group, addresses, others);
      };
      transport.send = (group, messages) =>
        send(
          group,
          messages.filter(({ from, to }) => listed.get(from)?.has(to)),
        );
      return transport;
    };
    await bootstrap(Object.fromEntries(Object.entries(at(0, 1, 2)).slice(0, size)));
    const { node } = [...cluster.running.values()].find((each) => each.node.status().role === role)!;
    const { id } = node.status();
    await cluster.change({ remove: [id] });
    await expect.poll(() => node.status().removed).toBe(true);
    await cluster.writes();
    await expect.poll(() => [...listed.values()].some((addresses) => addresses.has(id))).toBe(false);
  },
);
