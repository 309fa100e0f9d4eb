import { buffer } from 'node:stream/consumers';
import { ChannelError, type Clock, type Connector, type RaftNodeOptions, seededRandom, startNode } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork, type MemoryNetwork } from '@raft/transport-memory';
import { onTestFinished } from 'vitest';
import { type VirtualClock, virtualClock } from '../../../../tests/support/virtual-clock.js';
import { KvClient, type KvClientOptions, kvService, KvStateMachine, type LeaseInfo } from '../../src/index.js';
import { commandVersions } from '../../src/state-machine/commands.js';
import { watch } from './outcome.js';

export interface TestClient {
  readonly client: KvClient;
  /** The requests that the client has sent. */
  readonly sent: kvV1.Request[];
  readonly warnings: string[];
  /** Called just before a request is sent. */
  onSend: (request: kvV1.Request) => void;
  /** Responses to the requests that this selects are lost. */
  losesResponse: (request: kvV1.Request) => boolean;
  /** Replaces the fields of a response. */
  rewrite?: (response: kvV1.Response) => kvV1.Response.$Properties;
  /** The requests that this selects are refused with `refusal`, by default as by a full store. */
  isRefused: (request: kvV1.Request) => boolean;
  refusal: { code: string; message: string };
  /** Added to the client's clock readings without firing timers, as after a blocked event loop. */
  blockedMs: number;
  setConnected(isConnected: boolean): void;
}

type Founding = Pick<RaftNodeOptions<never, never, never, never>, 'bootstrapFromClock' | 'restoreFrom'>;

export interface VirtualCluster {
  readonly network: MemoryNetwork;
  /** Moves the wall clock of all nodes and clients. */
  wallOffsetMs: number;
  advance(ms: number): Promise<void>;
  /** Advances time until the promise settles. */
  run<Value>(promise: Promise<Value>): Promise<Value>;
  connect(options?: Partial<KvClientOptions>): TestClient;
  leaderId(): string;
  leases(): Promise<LeaseInfo[]>;
  /** Replaces all nodes with empty ones, which starts a new history. */
  restartEmpty(founding?: Founding): Promise<void>;
  backup(): Promise<Uint8Array>;
}

const members = { 1: '1', 2: '2', 3: '3' };

/** Starts three real nodes in virtual time. Everything is stopped when the test ends. */
export async function virtualCluster(
  time: VirtualClock = virtualClock(),
  commandVersion = commandVersions.latest,
  maxHistoryChanges?: number,
  automatic = commandVersion,
): Promise<VirtualCluster> {
  const clock: Clock = {
    now: () => time.now(),
    wallNow: () => time.now() + cluster.wallOffsetMs,
    setTimer: (at, task) => time.setTimer(at, task),
    defer: (task) => void time.setTimer(time.now(), task),
  };
  const network = memoryNetwork({ clock });
  const clients: KvClient[] = [];
  let starts = 0;

  async function run<Value>(promise: Promise<Value>): Promise<Value> {
    const outcome = watch(promise);
    for (let ms = 0; ms < 60_000; ms += 5) {
      await time.advance(ms === 0 ? 0 : 5);
      if (outcome.settled) return promise;
    }
    throw new Error('the promise did not settle within a minute of virtual time');
  }

  const start = (founding?: Founding) =>
    run(
      Promise.all(
        Object.keys(members).map((id) =>
          startNode({
            id,
            clock,
            random: seededRandom(++starts),
            storage: memoryStorage(),
            transport: network.transport({ nodeId: id, address: id }),
            stateMachine: new KvStateMachine({ maxHistoryChanges }),
            commandVersions: { ...commandVersions, latest: commandVersion, automatic },
            service: kvService,
            bootstrap: members,
            // Tests name revisions, and need each history to reuse them.
            bootstrapFromClock: false,
            ...founding,
            heartbeatIntervalMs: 50,
            electionTimeoutMs: { min: 200, max: 300 },
          }),
        ),
      ),
    );
  const stop = () => run(Promise.all(nodes.map((node) => node.stop())));

  function connect(options: Partial<KvClientOptions> = {}): TestClient {
    const id = `client-${clients.length}`;
    const connector: Connector = {
      connect(address, connectOptions) {
        const channel = network.connector({ id }).connect(address, connectOptions);
        const request = channel.request.bind(channel);
        channel.request = async (payload, requestOptions) => {
          const decoded = kvV1.Request.decode(payload);
          result.sent.push(decoded);
          result.onSend(decoded);
          if (result.isRefused(decoded)) return kvV1.Response.encode({ error: result.refusal }).finish();
          const response = await request(payload, requestOptions);
          if (result.rewrite) return kvV1.Response.encode(result.rewrite(kvV1.Response.decode(response))).finish();
          if (kvV1.Response.decode(response).error || !result.losesResponse(decoded)) return response;
          throw new ChannelError('RAFT_CHANNEL_LOST', 'the response was lost', 'maybe');
        };
        return channel;
      },
    };
    const result: TestClient = {
      sent: [],
      warnings: [],
      onSend: () => {},
      losesResponse: () => false,
      isRefused: () => false,
      refusal: { code: 'RAFT_MEMORY_FULL', message: 'full' },
      blockedMs: 0,
      client: new KvClient({
        peers: members,
        connector,
        random: seededRandom(clients.length),
        clock: { ...clock, now: () => time.now() + result.blockedMs },
        logger: (_level, message) => void result.warnings.push(message),
        ...options,
      }),
      setConnected(isConnected) {
        for (const node of Object.keys(members)) {
          if (isConnected) network.heal(id, node);
          else network.cut(id, node);
        }
      },
    };
    clients.push(result.client);
    return result;
  }

  async function listLeases(): Promise<LeaseInfo[]> {
    const found: LeaseInfo[] = [];
    for await (const lease of connect().client.leases()) found.push(lease);
    return found;
  }

  const cluster: VirtualCluster = {
    network,
    wallOffsetMs: 0,
    advance: (ms) => time.advance(ms),
    run,
    connect,
    leaderId: () => nodes.map((node) => node.status()).find(({ role }) => role === 'leader')!.id,
    leases: () => run(listLeases()),
    backup: () => run(buffer(nodes[0]!.backup())),
    async restartEmpty(founding) {
      await stop();
      nodes = await start(founding);
      await time.advance(600);
    },
  };
  let nodes = await start();
  await time.advance(600);
  onTestFinished(async () => {
    for (const client of clients) client.close();
    await stop();
  });
  return cluster;
}
