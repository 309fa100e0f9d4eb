import { createReadStream, statSync } from 'node:fs';
import { createNode, RaftError } from '@raft/core';
import type { CallHandler, CommandVersions, Logger } from '@raft/core';
import { describeThrown, firstVersion, internalsOf, secondVersion, versionPair } from '@raft/core/internal';
import { KvMemory, kvService, KvStateMachine, learnMemory } from '@raft/kv';
import type { Autopilot } from './autopilot/shared/api.js';
import { caughtUp } from './caught-up.js';
import type { ReadyLimits } from './caught-up.js';
import type { Discovery, prepareDiscovery } from './discovery.js';
import { Handover } from './handover.js';
import type { Identity, MemberNode, MemberOptions, Served } from './options.js';
import { findOtherCluster } from './other-cluster.js';
import { logMembershipMismatch } from './stored-membership.js';
import { renderingSuggestions } from './suggestions.js';

/** A running node with its transport and its service. */
export interface Member {
  /** Stopping it also closes the transport and ends all background work, as a fatal error does. */
  readonly node: MemberNode;
  /** Aborts when the node stops, for any reason. */
  readonly stopped: AbortSignal;
  /** Serves the requests of clients. */
  readonly handler: CallHandler;
  /** A logger that adds this cluster's connection flags to the commands that its messages suggest. */
  readonly logger: Logger;
  /** Resolves with an error message if the data and the peers belong to different clusters. Never rejects. */
  readonly otherCluster: Promise<string | undefined>;
  /** Use it before stopping the node. */
  readonly handover: Handover;
  /** Resolves once the node is a member and has caught up with a leader. */
  ready(limits: ReadyLimits): Promise<void>;
}

/** Starts a member. If that fails, nothing is left running. */
export async function startMember(options: MemberOptions): Promise<Member> {
  const { clusterId, members, storage, tuning, commandVersion, names, restoreFrom } = options;
  const memory = new KvMemory({ limitBytes: options.maxMemoryBytes, logger: options.logger, remedy: names.maxMemory });
  const store = new KvStateMachine({ memory });
  const { stateMachine, serve, saveInitialState } = options.extend?.(store) ?? {
    stateMachine: store,
    serve: kvService,
  };
  const isEphemeral = options.directory === undefined || options.scratch !== undefined;
  if ('discover' in members && isEphemeral) await saveInitialState?.();

  const { identity, start: startAutopilot } = await identify(options);
  const { id } = identity;
  const fixed = 'peers' in members ? members : undefined;
  const others = Object.entries(fixed?.peers ?? {}).flatMap(([other, address]) => (other === id ? [] : address));
  const logger = renderingSuggestions(options.logger, options.commands, others, identity.advertise);

  // No call arrives before the transport starts, and both are set by then.
  let handler: CallHandler;
  let served: Served;
  const transport = await options.createTransport({
    ...identity,
    logger,
    onCall: (call) => handler(call),
    served: () => served,
  });
  const node: MemberNode = createNode({
    ...tuning,
    id,
    clusterId,
    transport,
    storage,
    stateMachine,
    logger,
    ...(restoreFrom !== undefined && { restoreFrom: () => readBackup(restoreFrom) }),
    // A cluster may replace one that has lost its data, and must not reuse its revisions and fencing tokens.
    ...(fixed?.join === false && { bootstrap: fixed.peers, bootstrapFromClock: true }),
    ...(commandVersion !== undefined && { commandVersions: pin(stateMachine.commandVersions!, commandVersion) }),
  });
  const { min, max } = node.configure().electionTimeoutMs;

  const stopped = new AbortController();
  internalsOf(node)!.ownTransport(() => stopped.abort());
  if (fixed === undefined) internalsOf(node)!.expectManager();
  const remedy = soleFounderRemedy(options, isEphemeral);
  if (remedy !== undefined) internalsOf(node)!.bootstrapsAlone(remedy);
  let failure: RaftError | undefined;
  node.on('fatal', ({ error }) => (failure = error));

  let autopilot: Autopilot | undefined;
  try {
    const connector = transport.connector?.();
    served = { node, service: { ...options.serviceOptions(connector), logger, memory } };
    handler = serve(node, served.service);
    await transport.start();
    await options.beforeStart?.(served);
    await node.start();
    if (failure !== undefined) throw failure;
    if (connector !== undefined) {
      autopilot = startAutopilot?.(node, connector, stopped.signal);
      stopped.signal.addEventListener('abort', learnMemory(node, connector, memory));
    }
  } catch (error) {
    // Wait until the directory and the port are released. The node has logged any error in doing so.
    await node.stop().catch(() => 'the first error is the cause');
    throw error;
  }

  const status = node.status();
  if (fixed !== undefined) logMembershipMismatch(fixed, status, names, logger);
  return {
    node,
    stopped: stopped.signal,
    handler,
    logger,
    otherCluster: findOtherCluster(transport, status, { ...options, id, peers: fixed?.peers ?? {}, timeoutMs: min }),
    handover: new Handover(node, autopilot, max, logger),
    ready: (limits) => autopilot?.ready(limits) ?? caughtUp(node, limits, tuning.clock),
  };
}

/** If the settings let this member bootstrap a cluster alone, says how to change them once the cluster has grown. */
function soleFounderRemedy({ members, names }: MemberOptions, isEphemeral: boolean): string | undefined {
  if ('peers' in members)
    return !members.join && Object.keys(members.peers).length === 1 ? `list all members in ${names.peers}` : undefined;
  // A single ephemeral instance needs this value to heal or start over, and has a second member during every deploy.
  if (isEphemeral || members.settings.bootstrapExpect !== 1) return undefined;
  return `set ${names.bootstrapExpect} to 0, or to at least 2`;
}

let loadedDiscovery: typeof prepareDiscovery | undefined;

/**
 * Loads DNS discovery and the autopilot, which fixed members do not need. If the member starts much later, call this in
 * advance, because an upgrade may replace the files in the meantime.
 */
export async function loadDiscovery(): Promise<typeof prepareDiscovery> {
  return (loadedDiscovery ??= (await import('./discovery.js')).prepareDiscovery);
}

async function identify(options: MemberOptions): Promise<Partial<Discovery> & { readonly identity: Identity }> {
  const { members } = options;
  if ('discover' in members) return (await loadDiscovery())(options, members);
  const { id, listen, advertise } = members;
  return { identity: { id, listen, advertise: () => advertise, adaptTls: (tls) => tls } };
}

async function* readBackup(path: string): AsyncGenerator<Uint8Array> {
  try {
    if (path !== '-' && statSync(path).isDirectory())
      throw new Error('it is a directory; to start from a data directory, use raft-server storage recover');
    if (path === '-' || !statSync(path).isFile())
      throw new Error('not a regular file; a restore reads the backup twice, so save a pipe to a file first');
    yield* createReadStream(path, { highWaterMark: 256 * 1024 });
  } catch (cause) {
    throw new RaftError('RAFT_INVALID_ARGUMENT', `cannot read the backup ${path}: ${describeThrown(cause)}`, { cause });
  }
}

/** Pins the store's command version. The application's version, which is the second of the pair, is unchanged. */
function pin(versions: CommandVersions<Uint8Array>, version: number): CommandVersions<Uint8Array> {
  const { latest, automatic = latest } = versions;
  const pinned = Math.min(version, firstVersion(latest));
  return {
    ...versions,
    latest: versionPair(pinned, secondVersion(latest)),
    automatic: versionPair(pinned, secondVersion(automatic)),
  };
}
