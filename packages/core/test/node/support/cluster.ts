import { setImmediate } from 'node:timers/promises';
import { memoryNetwork } from '@raft/transport-memory';
import type { MemoryNetwork } from '@raft/transport-memory';
import { stoppingLikeCrash } from '../../../../../tests/support/crash.js';
import { type VirtualClock, virtualClock } from '../../../../../tests/support/virtual-clock.js';
import { createNode } from '../../../src/index.js';
import type { LogLevel, Message, NodeId, RaftNode, RaftNodeOptions, Transport } from '../../../src/index.js';
import { watch } from './outcome.js';
import { recorder, versionedRecorder } from './recorder.js';
import type { Ask, Recorder } from './recorder.js';
import { tappedStorage } from './tapped-storage.js';
import type { TappedStorage } from './tapped-storage.js';

export type Options = RaftNodeOptions<string, string, Ask, readonly string[]>;
export type TestNode = RaftNode<string, string, Ask, readonly string[]>;

export interface Member {
  readonly id: NodeId;
  readonly node: TestNode;
  readonly machine: Recorder;
  readonly storage: TappedStorage;
  /** The messages that the node passed to its transport, one element per `send` call. */
  readonly sends: (readonly Message[])[];
  /** The addresses that the node passed to its transport, one element per `setPeers` call. */
  readonly peers: ReadonlyMap<NodeId, string>[];
  readonly log: { readonly level: LogLevel; readonly message: string }[];
  /** The `event` field of each log record. */
  readonly logEvents: unknown[];
}

export interface TestCluster {
  readonly clock: VirtualClock;
  readonly network: MemoryNetwork;
  readonly members: readonly Member[];
  member(id: NodeId): Member;
  /** Returns the member's underlying transport, whose sends are not recorded. */
  transport(id: NodeId): Transport;
  /** Starts any members that have not been started, and waits until the first member is the leader. */
  elect(): Promise<Member>;
  /** Creates and starts a node that waits to be added to the cluster. */
  join(id: NodeId, options?: Partial<Options>): Promise<Member>;
  /** Stops the member and recreates it on the same storage, or on `storage` if given. The test must start it. */
  recreate(
    id: NodeId,
    options?: Partial<Options>,
    storage?: TappedStorage,
    transport?: Partial<Transport>,
  ): Promise<Member>;
  /** Stops all members. Throws if any timers have leaked. */
  end(): Promise<void>;
}

export interface ClusterOptions {
  /** Defaults to 1, 2 and 3. The first has the shortest election timeout, so it wins the first election. */
  readonly ids?: readonly NodeId[];
  readonly machine?: () => Recorder;
  readonly options?: Partial<Options> | ((id: NodeId, clock: VirtualClock) => Partial<Options>);
  /** Methods to add to or override on a member's transport. */
  readonly transport?: (id: NodeId) => Partial<Transport>;
  /** Defaults to in-memory storage wrapped in {@link tappedStorage}. */
  readonly storage?: (id: NodeId, clock: VirtualClock) => TappedStorage;
  /** Lets a stopping leader name a successor. By default that message is lost, so tests can use `stop()` as a crash. */
  readonly namesSuccessors?: boolean;
}

const address = (id: NodeId): string => `127.0.0.1:700${id}`;

/** Runs the tasks that the clock holds, if `call` waits for them. */
async function driven(call: Promise<void>, clock: VirtualClock): Promise<void> {
  const outcome = watch(call);
  await setImmediate();
  while (outcome.end === 'hanging') await clock.turn();
  return call;
}

/** During `start`, a node with a `version` replays its log, and a founder reads its on-disk state. */
function driveStart(node: TestNode, clock: VirtualClock): void {
  const start = node.start.bind(node);
  node.start = () => driven(start(), clock);
}

/** For `describe.each`. A definition with a `version` adds steps to the start of a cluster and of a member. */
export const clusterKinds = [recorder, versionedRecorder].map((machine) => ({
  name: machine.name,
  isVersioned: machine === versionedRecorder,
  testCluster: (options?: ClusterOptions): TestCluster => testCluster({ machine, ...options }),
}));

export function testCluster({
  ids = ['1', '2', '3'],
  machine = recorder,
  options = {},
  transport: ownTransports = () => ({}),
  storage: makeStorage = () => tappedStorage(),
  namesSuccessors = false,
}: ClusterOptions = {}): TestCluster {
  const clock = virtualClock({ startMs: 1000, holdDeferred: true });
  const network = memoryNetwork({ clock });
  const bootstrap = Object.fromEntries(ids.map((id) => [id, address(id)]));
  const members = new Map<NodeId, Member>();
  const transports = new Map<NodeId, Transport>();

  function make(
    id: NodeId,
    storage: TappedStorage,
    own: Partial<Options>,
    ownTransport: Partial<Transport> = ownTransports(id),
  ): Member {
    const sends: (readonly Message[])[] = [];
    const peers: Member['peers'] = [];
    const log: Member['log'] = [];
    const logEvents: unknown[] = [];
    const inner = network.transport({ nodeId: id, address: address(id) });
    transports.set(id, inner);
    const transport: Transport = {
      ...inner,
      send(group, messages) {
        sends.push(messages);
        inner.send(group, messages);
      },
      setPeers: (_group, addresses) => void peers.push(addresses),
      ...ownTransport,
    };
    const common = typeof options === 'function' ? options(id, clock) : options;
    const all: Options = {
      id,
      storage,
      transport,
      stateMachine: machine(),
      bootstrap,
      // Tests name log indexes, and decide when the first snapshot is taken.
      bootstrapFromClock: false,
      clock,
      heartbeatIntervalMs: 50,
      electionTimeoutMs: { min: 200, max: 400 },
      // Each node gets a different constant, which makes elections deterministic.
      random: () => ids.indexOf(id) / ids.length,
      logger(level, message, fields) {
        log.push({ level, message });
        logEvents.push(fields?.['event']);
      },
      ...common,
      ...own,
    };
    const member = {
      id,
      node: createNode(all),
      machine: all.stateMachine as Recorder,
      storage,
      sends,
      peers,
      log,
      logEvents,
    };
    if (!namesSuccessors) stoppingLikeCrash(transport, () => member.node.status().state === 'stopped');
    if (machine === versionedRecorder || (ids.length > 1 && all.stateMachine.appliedIndex !== undefined))
      driveStart(member.node, clock);
    members.set(id, member);
    return member;
  }

  for (const id of ids) make(id, makeStorage(id, clock), {});

  return {
    clock,
    network,
    get members() {
      return [...members.values()];
    },
    member: (id) => members.get(id) as Member,
    transport: (id) => transports.get(id) as Transport,
    async elect() {
      for (const [id, { node, storage }] of members) {
        if (storage.isOpen || node.status().term > 0) continue;
        await transports.get(id)?.start();
        await node.start();
      }
      const [first] = [...members.values()];
      await clock.until(() => first?.node.status().role === 'leader', `node ${first?.id} leads`);
      await clock.advance(100);
      return first as Member;
    },
    async join(id, own = {}) {
      const joiner = { bootstrap: undefined, random: () => 0.9, ...own } as unknown as Partial<Options>;
      const member = make(id, makeStorage(id, clock), joiner);
      await transports.get(id)?.start();
      await member.node.start();
      return member;
    },
    async recreate(id, own = {}, storage?: TappedStorage, transport?: Partial<Transport>) {
      const old = members.get(id) as Member;
      await old.node.stop();
      await transports.get(id)?.close();
      const member = make(id, storage ?? old.storage, { stateMachine: machine(), ...own }, transport);
      await transports.get(id)?.start();
      return member;
    },
    async end() {
      for (const { id, node } of members.values()) {
        await driven(node.stop(), clock).catch(() => 'tests that make close fail check the error themselves');
        await transports.get(id)?.close();
      }
      await clock.settle();
      if (clock.timers > 0) throw new Error(`${clock.timers} timers leaked`);
    },
  };
}
