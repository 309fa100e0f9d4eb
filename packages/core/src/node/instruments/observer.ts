import { guard, guardLogger, logFailure } from '../../util/callbacks.js';
import { checkObject, checkOptional, checkType } from '../../util/check-arguments.js';
import { checkOptions } from '../../util/check-options.js';
import { systemClock } from '../../clock.js';
import type { Clock } from '../../clock.js';
import type { Logger } from '../../logger.js';
import type { Message } from '../../messages.js';
import type { RaftNode } from '../api.js';
import type { Storage, StorageIdentity } from '../../storage.js';
import type { Receiver, Transport } from '../../transport.js';
import type { GroupId, LogIndex, NodeId } from '../../types.js';
import { RoundTrips } from './round-trips.js';

/** Listeners run synchronously on the node's hot path, so they should be fast. Times are in milliseconds. */
export interface ObserverListeners {
  /** Called when a log write is durable, with its latency. */
  readonly synced?: ((ms: number) => void) | undefined;
  /** Called when entries have been applied to the state machine, with the time since the first was committed. */
  readonly applied?: ((ms: number) => void) | undefined;
  /** Called on a leader when a peer responds to a heartbeat, with the round-trip time. */
  readonly roundTrip?: ((peer: NodeId, ms: number) => void) | undefined;
  /** Called when the node passes messages to its transport, which may still drop them. Do not modify them. */
  readonly sent?: ((messages: readonly Message[]) => void) | undefined;
}

export interface ObserverOptions {
  /** Default: the system clock. */
  readonly clock?: Clock | undefined;
  /** Logs errors thrown by listeners. These errors never propagate to the node. Default: the console. */
  readonly logger?: Logger | undefined;
}

/** @inline */
type ObservedNode = Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'on'>;

interface Watch extends Pick<ObserverListeners, 'synced' | 'sent'> {
  readonly id: NodeId;
  readonly trips: RoundTrips | undefined;
}

const listenerNames = ['synced', 'applied', 'roundTrip', 'sent'];

const none: readonly Watch[] = [];

/**
 * Collects measurements that a node's status and events do not provide. Wrap the node's storage and transport with the
 * observer, then call `watch` at any time. One observer can serve any number of nodes and groups in a cluster.
 */
export class Observer {
  readonly #watches = new Map<GroupId | undefined, readonly Watch[]>();
  readonly #clock: Clock;
  readonly #logger: Logger;

  constructor(options: ObserverOptions = {}) {
    checkObject('options', options);
    const { clock = systemClock(), logger } = options;
    checkOptional('logger', logger, 'function');
    this.#clock = clock;
    this.#logger = guardLogger(logger);
  }

  /** Starts the measurements that the given listeners need. Returns a function that stops them. */
  watch(node: ObservedNode, listeners: ObserverListeners): () => void {
    checkType('node.status', node?.status, 'function');
    checkOptions('watch', listeners, listenerNames, this.#logger);
    const { synced, applied, roundTrip, sent } = listeners;
    for (const [name, listener] of Object.entries({ synced, applied, roundTrip, sent })) {
      checkOptional(name, listener ?? undefined, 'function');
    }
    const { id, groupId } = node.status();
    const watch: Watch = {
      id,
      synced: synced && this.#guarded(synced),
      sent: sent && this.#guarded(sent),
      trips: roundTrip && new RoundTrips(this.#guarded(roundTrip)),
    };
    this.#watches.set(groupId, [...this.#of(groupId), watch]);
    const stops = applied === undefined ? [] : this.#timeApplies(node, this.#guarded(applied));
    return () => {
      for (const stop of stops) stop();
      const others = this.#of(groupId).filter((other) => other !== watch);
      if (others.length > 0) this.#watches.set(groupId, others);
      else this.#watches.delete(groupId);
    };
  }

  /** Wraps a storage backend. Pass the result to the node to enable `synced`. */
  storage(storage: Storage): Storage {
    let owner: StorageIdentity | undefined;
    return {
      open: (identity, onFailure) => storage.open((owner = identity), onFailure),
      append: (batch) => {
        const watches = this.#of(owner?.groupId);
        if (watches.length === 0) return storage.append(batch);
        const start = this.#clock.now();
        const written = storage.append(batch);
        const report = (): void => {
          const ms = this.#clock.now() - start;
          for (const { id, synced } of this.#of(owner?.groupId)) if (id === owner?.nodeId) synced?.(ms);
        };
        written.then(report, () => 'the node handles it');
        return written;
      },
      entries: (from, to, maxBytes) => storage.entries(from, to, maxBytes),
      compact: (through) => storage.compact(through),
      createSnapshot: (meta) => storage.createSnapshot(meta),
      openSnapshot: () => storage.openSnapshot(),
      volatile: storage.volatile,
      ...(storage.markAsCopy && { markAsCopy: storage.markAsCopy.bind(storage) }),
      saveDifferingState: storage.saveDifferingState?.bind(storage),
      close: () => storage.close(),
    };
  }

  /**
   * Wraps a transport. Pass the result to the node to enable `roundTrip` and `sent`. Groups that share a transport can
   * share the wrapper.
   */
  transport(transport: Transport): Transport {
    return {
      send: (group, messages) => {
        for (const { id, trips, sent } of this.#of(group)) {
          if (id !== messages[0]?.from) continue;
          trips?.sent(messages, this.#clock.now());
          sent?.(messages);
        }
        transport.send(group, messages);
      },
      attach: (group, receiver) => transport.attach(group, this.#receiver(group, receiver)),
      start: () => transport.start(),
      detach: (group) => transport.detach(group),
      setPeers: (...peers) => transport.setPeers(...peers),
      close: () => transport.close(),
      ...(transport.sendLimits === undefined ? {} : { sendLimits: transport.sendLimits }),
      ...(transport.reachedAt === undefined ? {} : { reachedAt: transport.reachedAt.bind(transport) }),
      ...(transport.isConnecting === undefined ? {} : { isConnecting: transport.isConnecting.bind(transport) }),
      ...(transport.serve === undefined ? {} : { serve: transport.serve.bind(transport) }),
      ...(transport.connector === undefined ? {} : { connector: transport.connector.bind(transport) }),
      ...(transport.checkForCopy === undefined ? {} : { checkForCopy: transport.checkForCopy.bind(transport) }),
      ...(transport.probe === undefined ? {} : { probe: transport.probe.bind(transport) }),
    };
  }

  #receiver(group: GroupId, receiver: Receiver): Receiver {
    return {
      receive: (messages) => {
        for (const { id, trips } of this.#of(group))
          if (id === messages[0]?.to) trips?.received(messages, this.#clock.now());
        receiver.receive(messages);
      },
      peerDown: (...report) => receiver.peerDown?.(...report),
      peerUp: (peer) => receiver.peerUp?.(peer),
      copyDetected: (address) => receiver.copyDetected?.(address),
      ...(receiver.identity === undefined ? {} : { identity: receiver.identity.bind(receiver) }),
    };
  }

  #timeApplies(node: ObservedNode, applied: (ms: number) => void): (() => void)[] {
    /** The oldest commit that is not applied yet. */
    let waiting: { readonly index: LogIndex; readonly at: number } | undefined;
    return [
      node.on('commit', ({ index }) => (waiting ??= { index, at: this.#clock.now() })),
      node.on('applied', ({ index }) => {
        if (waiting === undefined || index < waiting.index) return;
        applied(this.#clock.now() - waiting.at);
        waiting = undefined;
      }),
    ];
  }

  #of(group: GroupId | undefined): readonly Watch[] {
    return this.#watches.get(group) ?? none;
  }

  #guarded<Values extends unknown[]>(listener: (...values: Values) => unknown): (...values: Values) => void {
    return guard(listener, logFailure(this.#logger, 'an observer listener'));
  }
}
