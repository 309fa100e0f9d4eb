import type { Socket } from 'node:net';
import { realTime } from '@raft/core/internal';
import type { ConnectionLimits } from '../limits.js';
import { countOpenFiles, openFileBudget } from './open-files.js';
import type { ThrottledLog } from '../log/throttled-log.js';

export type AdmissionLimits = Pick<Required<ConnectionLimits>, 'maxHandshakes' | 'maxConnectionsPerAddress'>;

export interface ClientPolicy {
  /** Clients are not admitted while this many connections of the transport are established. Default: no limit. */
  readonly maxConnections?: number;
  /** Closes one idle connection that {@link ConnectionAdmission.admitClient} admitted. Returns false if there is none. */
  readonly evictIdle?: () => boolean;
}

/** The transports that have open connections. File descriptors belong to the process, so they share one budget. */
const active = new Set<ConnectionAdmission>();
/** Descriptors that are not accepted connections. Counting them takes a directory listing, so the count is cached. */
const otherFiles = { count: 0, countedAt: -Infinity };
const recountMs = 1000;

/**
 * Decides which accepted connections stay open, so that they never exhaust the file descriptors of the process. A new
 * connection is always accepted, because it may come from a peer. If too many handshakes are pending, the oldest is
 * closed, so a caller that sends its handshake promptly gets in however many others stall. After the handshake, a peer
 * always stays connected, and a client stays if the {@link openFileBudget} allows. A rejected connection counts as a
 * pending handshake until it closes.
 */
export class ConnectionAdmission {
  readonly #limits: AdmissionLimits;
  readonly #log: ThrottledLog;
  readonly #clients: ClientPolicy;
  /** The connections whose handshake is not complete, by {@link remoteName}, in the order of their arrival. */
  readonly #handshaking = new Map<string, Socket>();
  readonly #established = new Set<Socket>();
  readonly #openByHost = new Map<string, number>();

  constructor(limits: AdmissionLimits, log: ThrottledLog, clients: ClientPolicy = {}) {
    this.#limits = limits;
    this.#log = log;
    this.#clients = clients;
  }

  /** Registers an accepted socket. Closes it and returns false if its address has too many connections. */
  admits(socket: Socket): boolean {
    const { maxConnectionsPerAddress, maxHandshakes } = this.#limits;
    const { remoteAddress: host = 'unknown' } = socket;
    const name = remoteName(socket);
    const open = this.#openByHost.get(host) ?? 0;
    if (open >= maxConnectionsPerAddress) {
      this.#log(
        'accept',
        1,
        'warn',
        `refused a connection from ${host}: too many connections from that address (${open} open)`,
        { event: 'connection_refused' },
      );
      socket.destroy();
      return false;
    }
    this.#openByHost.set(host, open + 1);
    this.#handshaking.set(name, socket);
    active.add(this);
    socket.once('close', () => this.#closed(host, name, socket));
    if (this.#handshaking.size > maxHandshakes) this.#closeOldestHandshake();
    else if (sum((one) => one.#handshaking.size) > openFileBudget().handshakes) {
      // Close a handshake of the transport that has the most, so that a flood on one port does not block the others.
      [...active].reduce((a, b) => (b.#handshaking.size > a.#handshaking.size ? b : a)).#closeOldestHandshake();
    }
    return true;
  }

  /** Marks the connection with this {@link remoteName} as established. It stays open regardless of the budget. */
  completed(name: string): void {
    const socket = this.#handshaking.get(name);
    if (socket === undefined) return;
    this.#handshaking.delete(name);
    this.#established.add(socket);
  }

  /**
   * Like {@link completed}, but only if there is capacity for a client or, with `mayEvict`, an idle one can be evicted.
   * Otherwise returns the reason to reject it.
   */
  admitClient(name: string, mayEvict: boolean): string | undefined {
    if (!this.#handshaking.has(name)) return undefined;
    const { maxConnections = Infinity } = this.#clients;
    const evicts = (owner: ConnectionAdmission): boolean => mayEvict && owner.#clients.evictIdle?.() === true;
    if (this.#established.size >= maxConnections) {
      if (!evicts(this)) return `too many connections (at most ${maxConnections} for clients)`;
    } else if (!this.#hasDescriptorForClient() && ![...active].some(evicts)) {
      const fix = 'close unused clients or raise the limit (ulimit -n)';
      return `too many clients for the server's open file limit of ${openFileBudget().limit}; ${fix}`;
    }
    this.completed(name);
    return undefined;
  }

  /** Descriptors that the application and its storage backends hold beyond the baseline reduce the client budget. */
  #hasDescriptorForClient(): boolean {
    const { limit, baseline, clients } = openFileBudget();
    if (limit === Infinity) return true;
    const established = sum((one) => one.#established.size);
    const now = realTime.now();
    if (now - otherFiles.countedAt >= recountMs) {
      otherFiles.count = countOpenFiles() - established - sum((one) => one.#handshaking.size);
      otherFiles.countedAt = now;
    }
    return established + Math.max(0, otherFiles.count - baseline) < clients;
  }

  #closeOldestHandshake(): void {
    const [name, socket] = this.#handshaking.entries().next().value!;
    this.#handshaking.delete(name);
    const why = `too many pending handshakes (${this.#handshaking.size} newer ones)`;
    this.#log('accept', 1, 'warn', `closed the connection from ${name}: ${why}`, { event: 'connection_closed' });
    socket.destroy();
  }

  #closed(host: string, name: string, socket: Socket): void {
    if (this.#handshaking.get(name) === socket) this.#handshaking.delete(name);
    this.#established.delete(socket);
    const left = (this.#openByHost.get(host) ?? 1) - 1;
    if (left === 0) this.#openByHost.delete(host);
    else this.#openByHost.set(host, left);
    if (this.#openByHost.size === 0) active.delete(this);
  }
}

function sum(count: (admission: ConnectionAdmission) => number): number {
  let total = 0;
  for (const admission of active) total += count(admission);
  return total;
}

/** Address and port of the other side, in the format of grpc-js. */
export function remoteName({ remoteAddress, remotePort }: Pick<Socket, 'remoteAddress' | 'remotePort'>): string {
  return `${remoteAddress ?? 'unknown'}:${remotePort ?? 0}`;
}
