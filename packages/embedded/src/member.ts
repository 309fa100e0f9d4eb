import { randomUUID } from 'node:crypto';
import { startNode, StorageError, TransportError } from '@raft/core';
import type { CallHandler, RaftError, RaftNode } from '@raft/core';
import { KvMemory, kvService, KvStateMachine, learnMemory } from '@raft/kv';
import type { KvAnswer, KvQuery, KvResult } from '@raft/kv';
import { totalMemoryBytes } from '@raft/kv/internal';
import { createDiscovery } from '@raft/net/internal';
import { loadAutopilot } from '@raft/member/internal';
import { transferBeforeStop } from '@raft/service/internal';
import type { Autopilot } from '@raft/member/internal';
import { memoryStorage } from '@raft/storage-memory';
import { caughtUp } from './caught-up.js';
import type { ReadyLimits } from './caught-up.js';
import { tokenLookup } from './client-tokens.js';
import { identify } from './discovered.js';
import { localAddress } from './local-connector.js';
import { singleNodeClusterId } from './options.js';
import type { JoinOptions, ResolvedOptions } from './options.js';
import { warningOfNewCluster, warnOfWaitingToJoin } from './startup-warnings.js';
import { createMemberConnector, createTransport } from './transport.js';

export type EmbeddedNode = RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>;

/** A running node and its service, without any client. */
export interface Member {
  readonly node: EmbeddedNode;
  /** Serves the requests of local clients. */
  readonly handler: CallHandler;
  /** Makes a local client an administrator. */
  readonly localToken: string;
  ready(limits: ReadyLimits): Promise<void>;
  /** Hands over leadership, and the vote with `discover`, and stops the node. Call it once, after closing the clients. */
  stop(options?: StopOptions): Promise<void>;
}

export interface StopOptions {
  /** Gives up the membership too. */
  readonly leave?: boolean | undefined;
  /** Keeps the vote, because another process is about to start the same node. */
  readonly restarting?: boolean | undefined;
}

/** How long `stop` waits for a leadership transfer. */
const maxTransferMs = 2000;

/** Starts this instance's node. If that fails, nothing is left running. */
export async function startMember(options: JoinOptions, given: ResolvedOptions): Promise<Member> {
  const { clusterId, directory, discovery, clusterTokens, logger } = given;
  const { join, clientTokens, electionTimeoutMs } = options;
  // Peers and clients share a port, so a cluster token would protect nothing if clients could connect without one.
  const isOpen = clusterTokens === undefined && clientTokens === undefined;
  const localToken = randomUUID();
  const tokens = isOpen ? undefined : tokenLookup(clientTokens ?? {}, localToken);

  // Most of the memory belongs to the application.
  const limitBytes = options.maxMemoryBytes ?? Math.floor(totalMemoryBytes() / 4);
  const memory = new KvMemory({ limitBytes, logger, remedy: 'the maxMemoryBytes option' });

  const store = new KvStateMachine({ memory });
  const { stateMachine, serve } =
    options.stateMachine === undefined
      ? { stateMachine: store, serve: kvService }
      : (await import('./app/host.js')).hostApp(store, options.stateMachine);

  // Load the file backend on demand, because clients and ephemeral instances do not need it.
  const storage =
    directory === undefined ? memoryStorage() : (await import('@raft/storage-file')).fileStorage({ directory, logger });
  const startAutopilot = discovery && (await loadAutopilot());
  const explain = (error: unknown): never => explainStartError(error, options.shared === true);
  const resolved = discovery === undefined ? given : await identify(given, discovery, storage).catch(explain);
  const { id, network } = resolved;
  const members = network && createMemberConnector(resolved);

  let handler!: CallHandler;
  let failure: RaftError | undefined;
  const node: EmbeddedNode = await startNode({
    id,
    clusterId,
    transport: createTransport(options, resolved, tokens),
    storage,
    stateMachine,
    service(served) {
      served.on('fatal', ({ error }) => (failure = error));
      return (handler = serve(served, { tokens, logger, memory }));
    },
    logger: network === undefined ? logger : warningOfNewCluster(logger),
    ...(join !== true && discovery === undefined && { bootstrap: network?.peers ?? { [id]: localAddress } }),
    ...(electionTimeoutMs !== undefined && { electionTimeoutMs }),
  }).catch(explain);

  const stopped = new AbortController();
  let autopilot: Autopilot | undefined;
  let stopLearningMemory: (() => void) | undefined;
  try {
    if (failure !== undefined) throw failure;
    if (join === true && node.status().lastIndex === 0) warnOfWaitingToJoin(resolved);
    autopilot =
      discovery &&
      startAutopilot!({
        ...discovery.settings,
        node,
        address: network!.address,
        connector: members!,
        discover: createDiscovery(discovery.source, { listen: discovery.listen, signal: stopped.signal }),
        ephemeral: directory === undefined,
      });
    stopLearningMemory = members && learnMemory(node, members, memory);
  } catch (error) {
    // Wait until the directory and the port are released. The node has logged any error in doing so.
    await node.stop().catch(() => 'the first error is the cause');
    stopped.abort();
    throw error;
  }
  const endBackgroundWork = (): void => {
    stopLearningMemory?.();
    stopped.abort();
  };
  node.on('fatal', endBackgroundWork);
  const stop = async ({ leave, restarting }: StopOptions = {}): Promise<void> => {
    if (autopilot !== undefined && restarting !== true) await autopilot.handOver({ leave });
    else if (node.status().membership.voters.length > 1) {
      await transferBeforeStop(node, maxTransferMs).catch((error: unknown) => {
        // This is expected when all instances stop together. Any that remain elect a leader.
        logger('info', 'leadership transfer failed', { event: 'transfer_failed', error });
      });
    }
    // Stop the node first, so that the autopilot does not report the canceled lookup.
    const stopping = node.stop();
    endBackgroundWork();
    await stopping;
  };
  const ready = (limits: ReadyLimits): Promise<void> => autopilot?.ready(limits) ?? caughtUp(node, limits);
  return { node, handler, localToken, ready, stop };
}

const sharingAdvice =
  'To run several workers on one machine, as pm2 and node:cluster do, give all of them the same directory and shared: true';

/** Adds the most likely cause to the error for a directory or a port that belongs to another node. */
function explainStartError(error: unknown, isShared: boolean): never {
  if (!isShared && error instanceof TransportError && error.code === 'RAFT_ADDRESS_IN_USE') {
    throw new TransportError(error.code, `${error.message}. ${sharingAdvice}`, { cause: error.cause });
  }
  if (error instanceof StorageError && error.code === 'RAFT_STORAGE_IN_USE') {
    throw new StorageError(error.code, `${error.message}. ${sharingAdvice}`, { cause: error.cause });
  }
  if (!(error instanceof StorageError) || error.code !== 'RAFT_STORAGE_IDENTITY') throw error;
  const advice =
    `A directory that was created without peers belongs to cluster ${singleNodeClusterId} and cannot be used with ` +
    "peers or discover, and a member's directory cannot be used without peers or discover. The data was not changed";
  throw new StorageError(error.code, `${error.message}. ${advice}`, { cause: error });
}
