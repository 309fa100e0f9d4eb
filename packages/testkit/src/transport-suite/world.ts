import assert from 'node:assert/strict';
import type {
  Address,
  CallHandler,
  Connector,
  InstallSnapshot,
  Message,
  NodeId,
  Receiver,
  Transport,
} from '@raft/core';

/** The test environment for one case, which provides the network. The author of the transport implements it. */
export interface TransportWorld {
  /** Creates and starts the transport of a node. */
  start(options: NodeOptions): Promise<StartedNode>;
  /** Returns an address where no node listens. */
  unusedAddress(): Promise<Address>;
  /** Required by `supports.clients`. Returns a connector that opens channels to the nodes of this world. */
  connector?(): Connector;
  /** Required by `supports.silence`. Makes a node unresponsive without closing its connections. */
  silence?(node: StartedNode): void;
  /** Closes all transports and channels. */
  dispose(): Promise<void>;
}

export type TransportWorldFactory = () => TransportWorld | Promise<TransportWorld>;

export interface NodeOptions {
  readonly nodeId: NodeId;
  /** Address of an earlier node of this world, or an unused one. By default the world chooses an address. */
  readonly address?: Address;
  readonly onCall?: CallHandler;
  /** Used with `supports.clusters`. By default, all nodes of a world are in the same cluster. */
  readonly clusterId?: string;
  /** Size limit of each peer's send queue, in bytes. The default must exceed the amount that any case sends. */
  readonly maxQueuedBytes?: number;
  /** Used with `supports.silence`. Whether the case may call {@link TransportWorld.silence} for this node. */
  readonly silenceable?: boolean;
}

export interface StartedNode {
  readonly transport: Transport;
  readonly address: Address;
}

/** The optional features of a transport. Cases that need an unsupported feature are skipped. */
export interface TransportAbilities {
  /** The transport connects to the addresses passed to `setPeers`. An in-process transport may not need them. */
  readonly addresses: boolean;
  /** The transport knows the id of its cluster, and rejects nodes of other clusters. */
  readonly clusters: boolean;
  /** The world has `silence`, and the other nodes detect a silent one within `patienceMs`. */
  readonly silence: boolean;
  /** The transport serves clients, and the world has a `connector`. */
  readonly clients: boolean;
}

/** The world as a case sees it. All optional methods are present, because cases that need a missing one are skipped. */
export interface TransportStage extends Required<TransportWorld> {
  /** Resolves once `condition` holds. Fails with `what` after the suite's `patienceMs`. */
  until(condition: () => boolean, what: string | (() => string)): Promise<void>;
}

export interface TransportCase {
  readonly name: string;
  readonly needs?: keyof TransportAbilities;
  /** Throws an `AssertionError` if the transport violates its contract. */
  run(stage: TransportStage): Promise<void>;
}

/** Resolves once `condition` holds. Fails with `what` after `withinMs`. */
export async function until(condition: () => boolean, what: string | (() => string), withinMs = 20_000): Promise<void> {
  const end = performance.now() + withinMs;
  while (!condition()) {
    if (performance.now() > end)
      assert.fail(`timed out after ${withinMs} ms waiting until ${typeof what === 'string' ? what : what()}`);
    await turn();
  }
}

/** Number of event-loop iterations to wait for duplicates after the last expected message. */
const DUPLICATE_WAIT_ITERATIONS = 10;

/** Waits until all sent messages have arrived. Fails with the count if any are missing or duplicated. */
export async function allArrive(
  stage: Pick<TransportStage, 'until'>,
  arrived: readonly unknown[],
  sent: number,
): Promise<void> {
  await stage.until(
    () => arrived.length >= sent,
    () => `all messages arrive (received ${arrived.length} of ${sent})`,
  );
  for (let i = 0; i < DUPLICATE_WAIT_ITERATIONS && arrived.length === sent; i += 1) await turn();
  assert.ok(
    arrived.length === sent,
    `received ${arrived.length} messages, expected ${sent}; check for duplicate delivery`,
  );
}

/** Prevents an unhandled rejection if the test fails before it awaits the promise. */
export function observed<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => {});
  return promise;
}

/** Waits for one event-loop iteration, including timers and socket I/O. */
export function turn(): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, 1);
  });
}

/** A receiver that records its calls. */
export interface Inbox extends Receiver {
  readonly messages: Message[];
  /** The messages of each `receive` call. */
  readonly calls: (readonly Message[])[];
  /** Peers reported by `peerDown`. */
  readonly down: NodeId[];
  /** Peers reported by `peerUp`. */
  readonly up: NodeId[];
}

export function inbox(): Inbox {
  const messages: Message[] = [];
  const calls: (readonly Message[])[] = [];
  const down: NodeId[] = [];
  const up: NodeId[] = [];
  return {
    messages,
    calls,
    down,
    up,
    receive(received) {
      calls.push(received);
      messages.push(...received);
    },
    peerDown: (peer) => void down.push(peer),
    peerUp: (peer) => void up.push(peer),
  };
}

/** Returns a small message whose term serves as its number. */
export function numbered(from: NodeId, to: NodeId, term: number): Message {
  return { type: 'requestVoteResponse', from, to, term, preVote: false, granted: true, storeId: '' };
}

export function withData(from: NodeId, to: NodeId, index: number, data: Uint8Array): Message {
  return {
    type: 'appendEntries',
    from,
    to,
    term: 1,
    prevLogIndex: index - 1,
    prevLogTerm: index === 1 ? 0 : 1,
    leaderCommit: 0,
    round: 0,
    entries: [{ index, term: 1, type: 1, data }],
    quiesce: false,
  };
}

/** Returns a snapshot chunk. */
export function piece(from: NodeId, to: NodeId, offset: number, data: Uint8Array): InstallSnapshot {
  const configuration = {
    voters: ['1', '2'],
    outgoing: [],
    learners: [],
    addresses: { 1: 'a:1' },
    stores: {},
    returning: [],
  };
  return {
    type: 'installSnapshot',
    from,
    to,
    term: 1,
    round: 0,
    snapshot: { index: 9, term: 1, configuration, configurationIndex: 3 },
    streamId: 1,
    offset,
    data,
    checksum: 0xffff_fffe,
    done: false,
  };
}

/** Returns bytes that depend on their position and the seed, so that misplaced data is detected. */
export function pattern(bytes: number, seed: number): Uint8Array {
  const data = new Uint8Array(bytes);
  for (let i = 0; i < bytes; i += 1) data[i] = (i * 31 + seed * 17 + (i >> 8)) & 0xff;
  return data;
}

export interface SuiteNode extends StartedNode {
  readonly nodeId: NodeId;
  readonly inbox: Inbox;
}

/** Sets the node's peers in the group `g`. */
export function setPeers({ transport }: SuiteNode, addresses: Readonly<Record<NodeId, Address>>): void {
  transport.setPeers('g', new Map(Object.entries(addresses)));
}

/** Starts a node with an inbox in group `g`. */
export async function startMember(world: TransportWorld, options: NodeOptions): Promise<SuiteNode> {
  const node = await world.start(options);
  const box = inbox();
  node.transport.attach('g', box);
  return { ...node, nodeId: options.nodeId, inbox: box };
}

/** Starts nodes `1` to `count` as peers in group `g`, each with an inbox. */
export async function startNodes(
  world: TransportWorld,
  count: number,
  options: Omit<NodeOptions, 'nodeId'> = {},
): Promise<SuiteNode[]> {
  const nodes: SuiteNode[] = [];
  for (let i = 1; i <= count; i += 1) nodes.push(await startMember(world, { ...options, nodeId: String(i) }));
  const addresses = new Map(nodes.map((node) => [node.nodeId, node.address]));
  for (const node of nodes) node.transport.setPeers('g', addresses);
  return nodes;
}

/** Like {@link startNodes}, for two nodes. */
export async function startPair(
  world: TransportWorld,
  options: Omit<NodeOptions, 'nodeId'> = {},
): Promise<[SuiteNode, SuiteNode]> {
  const [a, b] = await startNodes(world, 2, options);
  return [a!, b!];
}

/**
 * Sends a numbered message in each event-loop iteration until one arrives, because messages may be lost until the
 * connection is established. Returns the next unused number.
 */
export async function sendUntilReceived(
  from: Transport,
  message: (number: number) => Message,
  box: Inbox,
  wait: TransportStage['until'] = until,
): Promise<number> {
  const before = box.messages.length;
  let number = 1;
  await wait(() => {
    from.send('g', [message(number)]);
    number += 1;
    return box.messages.length > before;
  }, `a message arrives`);
  await wait(() => box.messages.slice(before).some(({ term }) => term === number - 1), 'the last message arrives');
  return number;
}

/** Sends from one member to another until a message arrives, and then empties the inbox. */
export async function connect(stage: TransportStage, from: SuiteNode, to: SuiteNode): Promise<void> {
  const message = (number: number): Message => numbered(from.nodeId, to.nodeId, number);
  await sendUntilReceived(from.transport, message, to.inbox, stage.until);
  to.inbox.messages.length = 0;
  to.inbox.calls.length = 0;
}

/** Starts nodes and waits until every pair is connected, because messages may be lost until then. */
export async function connectedNodes(
  stage: TransportStage,
  count: number,
  options: Omit<NodeOptions, 'nodeId'> = {},
): Promise<SuiteNode[]> {
  const nodes = await startNodes(stage, count, options);
  for (const from of nodes) for (const to of nodes) if (from !== to) await connect(stage, from, to);
  return nodes;
}

/** Like {@link connectedNodes}, for two nodes. */
export async function connectedPair(
  stage: TransportStage,
  options: Omit<NodeOptions, 'nodeId'> = {},
): Promise<[SuiteNode, SuiteNode]> {
  const [a, b] = await connectedNodes(stage, 2, options);
  return [a!, b!];
}
