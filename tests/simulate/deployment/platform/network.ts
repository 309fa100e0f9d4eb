import type { Address, CallHandler } from '@raft/core';
import type { EventQueue, ScheduledEvent } from '../../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Process } from '../../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';

/** The default timeouts of the TCP transport, in milliseconds. */
export const tcpTimeouts = { handshakeMs: 3000, peerSilenceMs: 3000, clientSilenceMs: 5000 } as const;
const SYN_RETRY_MS = 1000;

/** Every IP address also has a host name. */
export const nameOf = (address: Address): Address => address.replace('10.0.0.', 'host-');

export interface Host {
  readonly address: Address;
  readonly process: Process;
}

export type Listener = { readonly host: Host; readonly onCall: CallHandler };

interface ConnectionOptions {
  readonly silenceMs: number;
  /** Decides on the handshake at the server. Returns a listener for the end of the connection, or false to reject it. */
  accept(server: Listener): (() => void) | false;
  opened(): void;
  /** Called once at the client, also if the connection never opened. */
  closed(): void;
}

type InFlight = { readonly at: number; readonly arrive: () => void }[];

/** A TCP connection: it delivers everything in order, however late, until it closes and loses what is in flight. */
export class Connection {
  readonly client: Host;
  readonly to: Address;
  server: Listener | undefined;
  /** As the client sees it, which learns of a reset only after a delay. */
  state: 'connecting' | 'refused' | 'open' = 'connecting';
  readonly #network: Network;
  readonly #options: ConnectionOptions;
  readonly #up: InFlight = [];
  readonly #down: InFlight = [];
  #dropped: (() => void) | false = false;
  /** Set while the path is blocked. */
  #silence: ScheduledEvent | undefined;

  constructor(network: Network, client: Host, to: Address, options: ConnectionOptions) {
    this.#network = network;
    this.#options = options;
    this.client = client;
    this.to = to.replace('host-', '10.0.0.');
    network.connections.add(this);
    const timeout = network.agenda.after(tcpTimeouts.handshakeMs, () => this.close());
    network.agenda.after(network.delayMs(), () => this.#connect(timeout));
  }

  toServer(arrive: () => void): void {
    this.#send(this.#up, () => this.server?.host.process.run('arrival', arrive));
  }

  toClient(arrive: () => void): void {
    this.#send(this.#down, () => this.client.process.run('arrival', arrive));
  }

  /** Closes the connection once the data that `host` has sent has arrived. */
  end(host: Host): void {
    this.#send(host === this.client ? this.#up : this.#down, () => this.close());
  }

  /** Each end notices within a one-way delay. Whatever it sends until then is lost too. */
  close(): void {
    const network = this.#network;
    if (!network.connections.delete(this)) return;
    this.#up.length = this.#down.length = 0;
    const notify = ({ process }: Host, task: () => void): void =>
      void network.agenda.after(network.rng.between(0, network.delayMs()), () => process.run('arrival', task));
    notify(this.client, () => this.#options.closed());
    if (this.#dropped) notify(this.server!.host, this.#dropped);
  }

  /** A blocked path holds the data back until it works again, or until the connection times out. */
  checkPath(): void {
    const network = this.#network;
    if (!network.connects(this.client.address, this.to)) {
      this.#silence ??= network.agenda.after(this.#options.silenceMs, () => this.close());
    } else if (this.#silence !== undefined) {
      this.#silence.cancel();
      this.#silence = undefined;
      for (const inFlight of [this.#up, this.#down])
        network.agenda.after(network.delayMs(), () => this.#flush(inFlight));
    }
  }

  #connect(timeout: ScheduledEvent): void {
    const { agenda, connections, hosts, listeners, refusesAcross, rng } = this.#network;
    if (!connections.has(this)) return;
    const isReachable = this.#network.connects(this.client.address, this.to);
    const server = (this.server = listeners.get(this.to));
    if (isReachable ? server === undefined && (hosts.has(this.to) || rng.chance(0.5)) : refusesAcross) {
      this.state = 'refused';
      return this.close();
    }
    if (server === undefined) return void agenda.after(SYN_RETRY_MS, () => this.#connect(timeout));
    const open = (): void => {
      timeout.cancel();
      this.state = 'open';
      this.#options.opened();
    };
    const greet = (): void => {
      this.#dropped = connections.has(this) && this.#options.accept(server);
      this.toClient(this.#dropped ? open : () => this.close());
    };
    this.checkPath();
    this.toClient(() => this.toServer(greet));
  }

  #send(inFlight: InFlight, arrive: () => void): void {
    const { agenda, connections, resetRate, rng } = this.#network;
    if (!connections.has(this) || rng.chance(resetRate)) return this.close();
    const at = Math.max(agenda.now + this.#network.delayMs(), inFlight.at(-1)?.at ?? 0);
    inFlight.push({ at, arrive });
    agenda.at(at, () => this.#flush(inFlight));
  }

  #flush(inFlight: InFlight): void {
    if (this.#silence !== undefined) return;
    while ((inFlight[0]?.at ?? Infinity) <= this.#network.agenda.now) inFlight.shift()!.arrive();
  }
}

/** Routes by address, unlike the network of the other levels, because here addresses outlive their nodes. */
export class Network {
  readonly agenda: EventQueue;
  readonly rng: Rng;
  readonly connections: Set<Connection> = new Set();
  readonly listeners: Map<Address, Listener> = new Map();
  /** Hosts that are up, and so refuse connections whenever nothing listens. Others may also ignore them. */
  readonly hosts: Set<Address> = new Set();
  /** Whether connections over a blocked path are refused, as by a firewall, instead of ignored. */
  refusesAcross = false;
  /** The probability that sending resets a connection. */
  resetRate = 0;
  /** The number of requests between members. */
  requests = 0;
  readonly #roundTripMs: number;
  readonly #blocks = new Set<(from: Address, to: Address) => boolean>();

  constructor(agenda: EventQueue, rng: Rng, roundTripMs: number) {
    this.agenda = agenda;
    this.rng = rng;
    this.#roundTripMs = roundTripMs;
  }

  delayMs(): number {
    return this.#roundTripMs * this.rng.between(0.45, 0.5);
  }

  connects(from: Address, to: Address): boolean {
    return ![...this.#blocks].some((matches) => matches(from, to));
  }

  /** Blocks the matching paths until the returned function is called. */
  block(matches: (from: Address, to: Address) => boolean): () => void {
    this.#blocks.add(matches);
    for (const connection of this.connections) connection.checkPath();
    return () => {
      this.#blocks.delete(matches);
      this.refusesAcross = false;
      for (const connection of this.connections) connection.checkPath();
    };
  }

  /** Lets these hosts reach only each other until the returned function is called. */
  isolate(hosts: readonly Host[]): () => void {
    const inside = new Set(hosts.map(({ address }) => address));
    return this.block((from, to) => inside.has(from) !== inside.has(to));
  }

  closeSockets(host: Host): void {
    this.listeners.delete(host.address);
    for (const one of this.connections) if (one.client === host || one.server?.host === host) one.end(host);
  }
}
