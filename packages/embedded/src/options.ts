import { inspect } from 'node:util';
import { InvalidArgumentError } from '@raft/core';
import type { Address, Logger, NodeId, RaftError } from '@raft/core';
import {
  checkInteger,
  checkObject,
  checkOptional,
  checkOptions,
  checkType,
  escapeControls,
  guardLogger,
  MAX_TIMER_MS,
  wrongNumber,
} from '@raft/core/internal';
import type { TcpTransportOptions } from '@raft/transport-tcp';
import type { AppStateMachine } from './app/types.js';
import { parseTokens } from './client-tokens.js';
import type { ClientTokens } from './client-tokens.js';
import { expandDirectory } from './directory.js';

export interface JoinOptions {
  /** This instance's key in `peers`. A number is converted to a string. Optional without `peers`. */
  readonly id?: NodeId | number | undefined;
  /**
   * All members, including this one, as `'1=a:7001,2=b:7001,3=c:7001'` or as addresses by id. Must be the same on every
   * instance. Default: a single node that opens no port.
   */
  readonly peers?: string | Readonly<Record<NodeId, Address>> | undefined;
  /** Where this instance stores its log and snapshots. It is created if necessary, and must survive restarts. A leading `~` is the home directory. */
  readonly directory: string;
  /** Waits to be added to a running cluster, instead of forming a new one with `peers`. Default false. */
  readonly join?: boolean | undefined;
  /** The `host:port` to listen on. Default: this instance's address in `peers`. */
  readonly listen?: Address | undefined;
  /** Nodes with different cluster ids reject each other. Default `raft`, as in `raft-client`. */
  readonly clusterId?: string | undefined;
  /**
   * TLS for both peers and remote clients. It is mutual unless `clientAuth` is `token`, which requires `clusterToken`.
   * Default: false.
   */
  readonly tls?: TcpTransportOptions['tls'] | false | undefined;
  /**
   * A secret that the members use to authenticate each other. During a rotation, list several: the first is used to
   * connect, and all are accepted. Setting it also rejects remote clients, except those in `clientTokens`.
   */
  readonly clusterToken?: string | readonly string[] | undefined;
  /** The tokens that remote clients such as `raft-client` must present. `cluster.kv` needs none. */
  readonly clientTokens?: ClientTokens | undefined;
  /** Milliseconds without a leader before an election. `min` must exceed event-loop stalls. Default 500 to 1000. */
  readonly electionTimeoutMs?: { readonly min: number; readonly max: number } | undefined;
  /** Milliseconds that `close` gives running jobs to finish. Default 5000. */
  readonly closeGraceMs?: number | undefined;
  /**
   * Memory for the key-value store in bytes. At 85% of the lowest limit of any instance, writes fail with
   * `RAFT_MEMORY_FULL`. Default: a quarter of the container's memory, or of the machine's outside a container.
   */
  readonly maxMemoryBytes?: number | undefined;
  /**
   * Your own state machine, or a function that creates it, to replicate next to the key-value store. Use it through
   * `cluster.app`. Once every member has started with it, none can start without it.
   */
  readonly stateMachine?: AppStateMachine | undefined;
  /** Default: warnings and errors go to stderr. */
  readonly logger?: Logger | undefined;
  /**
   * Called when the node has stopped after an error, such as a failed fsync. Default: the error is thrown as an
   * uncaught exception, which ends the process.
   */
  readonly onFatal?: ((error: RaftError) => void) | undefined;
}

const optionNames: Readonly<Record<keyof JoinOptions, true>> = {
  id: true,
  peers: true,
  directory: true,
  join: true,
  listen: true,
  clusterId: true,
  tls: true,
  clusterToken: true,
  clientTokens: true,
  electionTimeoutMs: true,
  closeGraceMs: true,
  maxMemoryBytes: true,
  stateMachine: true,
  logger: true,
  onFatal: true,
};

/**
 * The cluster id of a node without peers. Storage records its cluster id and refuses to open under another. This keeps
 * a single node's directory out of a real cluster, where that node would keep leading a separate cluster, and every
 * leader-only job would run twice.
 */
export const singleNodeClusterId = 'single-node';

export interface ResolvedOptions {
  readonly id: NodeId;
  readonly clusterId: string;
  readonly directory: string;
  readonly listen: Address | undefined;
  readonly tls: TcpTransportOptions['tls'] | undefined;
  /** Undefined for a single node. */
  readonly network: { readonly peers: Readonly<Record<NodeId, Address>>; readonly address: Address } | undefined;
  readonly clusterTokens: readonly string[] | undefined;
  readonly logger: Logger;
}

/** Throws {@link InvalidArgumentError}. The node and the transport validate the options that are passed on to them. */
export function resolveOptions(options: JoinOptions): ResolvedOptions {
  checkShape(options);
  const { clusterId = 'raft', clusterToken, listen } = options;
  const logger = guardLogger(options.logger ?? logToStderr);
  const id = typeof options.id === 'number' ? String(options.id) : options.id;
  const tls = options.tls === false ? undefined : options.tls;
  const clusterTokens = clusterToken === undefined ? undefined : parseTokens('clusterToken', clusterToken);
  const common = { directory: expandDirectory(options.directory, logger), listen, tls, clusterTokens, logger };
  if (options.peers === undefined) {
    if (options.join === true) throw new InvalidArgumentError('cannot join a cluster without peers');
    return { ...common, id: id ?? '1', clusterId: singleNodeClusterId, network: undefined };
  }
  const peers = parsePeers(options.peers);
  const address = id !== undefined && Object.hasOwn(peers, id) ? peers[id] : undefined;
  if (typeof id !== 'string' || address === undefined) {
    const ids = Object.keys(peers).map((known) => JSON.stringify(known));
    throw new InvalidArgumentError(`invalid id ${JSON.stringify(id)}: must be one of peers (${ids.join(', ')})`);
  }
  if (clusterId === singleNodeClusterId) {
    throw new InvalidArgumentError(`invalid clusterId "${clusterId}": reserved for nodes without peers`);
  }
  if (tls !== undefined) checkObject('tls', tls);
  if (listen !== undefined && !isAddress(listen))
    throw new InvalidArgumentError('invalid listen: must be host:port, not a URL or a port alone');
  if (tls?.clientAuth === 'token' && clusterTokens === undefined) {
    throw new InvalidArgumentError(
      'tls.clientAuth "token" requires clusterToken: otherwise anyone can connect as a peer',
    );
  }
  if (options.clientTokens !== undefined && clusterTokens === undefined && tls === undefined) {
    throw new InvalidArgumentError('clientTokens requires clusterToken or tls: otherwise anyone can connect as a peer');
  }
  return { ...common, id, clusterId, network: { peers, address } };
}

/** A lower limit is probably given in the wrong unit. */
const minMemoryBytes = 8 * 1024 * 1024;

function checkShape(options: JoinOptions): void {
  checkOptions('joinCluster', options, Object.keys(optionNames));
  const { id, directory, closeGraceMs = 0, maxMemoryBytes = minMemoryBytes } = options;
  checkType('directory', directory, 'string');
  if (directory === '') throw new InvalidArgumentError('invalid directory: must not be empty');
  if (typeof (id ?? '') !== 'string' && !Number.isSafeInteger(id))
    throw wrongNumber('id', 'a string or an integer', id);
  checkInteger('closeGraceMs', closeGraceMs, 0, MAX_TIMER_MS);
  if (!Number.isSafeInteger(maxMemoryBytes) || maxMemoryBytes < minMemoryBytes) {
    throw wrongNumber('maxMemoryBytes', `an integer of at least ${minMemoryBytes} (8 MiB)`, maxMemoryBytes);
  }
  if (options.tls) checkObject('tls', options.tls);
  checkOptional('join', options.join, 'boolean');
  checkOptional('logger', options.logger, 'function');
  checkOptional('onFatal', options.onFatal, 'function');
}

function isAddress(address: unknown): address is Address {
  const [, port] = (typeof address === 'string' && /^(?:\[[^\][\s/]+\]|[^:[\]\s/]+):(\d{1,5})$/.exec(address)) || [];
  return Number(port) <= 65_535;
}

export function parsePeers(given: NonNullable<JoinOptions['peers']>): Record<NodeId, Address> {
  const invalid = (reason: string): Error =>
    new InvalidArgumentError(`invalid peers: ${reason}; expected a list such as "1=a:7001,2=b:7001,3=c:7001"`);
  if (typeof given !== 'string' && (typeof given !== 'object' || given === null || Array.isArray(given))) {
    throw invalid('not a string or an object of addresses by id');
  }
  const entries =
    typeof given === 'string'
      ? given
          .replace(/,\s*$/, '')
          .split(',')
          .map((entry) => entry.split('=').map((part) => part.trim()))
      : Object.entries(given);
  const peers = new Map<NodeId, Address>();
  for (const entry of entries) {
    const [id, address] = entry;
    // The message omits the URL, which may contain a password.
    if (entry.join().includes('://') && !isAddress(address)) throw invalid('an address must be host:port, not a URL');
    if (entry.length !== 2 || !id || !isAddress(address)) {
      throw invalid(`${JSON.stringify(entry.join('='))} is not id=host:port`);
    }
    if (peers.has(id)) throw invalid(`id ${id} is listed twice`);
    if ([...peers.values()].includes(address)) throw invalid(`address ${address} is listed twice`);
    peers.set(id, address);
  }
  if (peers.size === 0) throw invalid('no members are listed');
  return Object.fromEntries(peers);
}

export const logToStderr: Logger = (level, message, fields) => {
  if (level !== 'warn' && level !== 'error') return;
  const error = fields?.['error'];
  // Messages can contain text from the network. Indenting the error keeps its lines from passing for log entries.
  const details = error === undefined ? '' : ` ${escapeControls(inspect(error), '\n').replaceAll('\n', '\n  ')}`;
  console.error(`raft ${level}: ${escapeControls(message)}${details}`);
};
