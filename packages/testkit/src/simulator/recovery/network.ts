import type { EventQueue } from '../shared/event-queue.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';

/** The default timeouts of the TCP transport, in milliseconds. */
export const tcpTimeouts = { handshakeMs: 3000, peerSilenceMs: 3000, clientSilenceMs: 5000 } as const;

/** One end of a connection. */
export interface Host {
  readonly name: string;
  readonly process: Process;
}

export interface ConnectionEvents {
  /** The handshake has reached the server. */
  accepted?(): void;
  /** The handshake has completed at the client. */
  opened(): void;
  /** Called once at the client, also if the connection never opened. */
  closed(): void;
  /** Called once at the server, if it had accepted the connection. */
  dropped(): void;
}

/** The data that travels one way. */
interface Direction {
  readonly to: Host;
  readonly inFlight: { readonly at: number; readonly arrive: () => void }[];
}

/** A TCP connection: it delivers everything in order, however late, until it closes and loses what is in flight. */
export class Connection {
  readonly client: Host;
  readonly server: Host;
  readonly silenceMs: number;
  /** As the client sees it, which learns of a reset only after a delay. */
  isOpen = false;
  #isAccepted = false;
  readonly #network: TcpNetwork;
  readonly #events: ConnectionEvents;
  readonly #up: Direction;
  readonly #down: Direction;

  constructor(network: TcpNetwork, client: Host, server: Host, silenceMs: number, events: ConnectionEvents) {
    this.#network = network;
    this.client = client;
    this.server = server;
    this.silenceMs = silenceMs;
    this.#events = events;
    this.#up = { to: server, inFlight: [] };
    this.#down = { to: client, inFlight: [] };
    network.connections.add(this);
    network.agenda.after(tcpTimeouts.handshakeMs, () => this.isOpen || this.close());
    if (server.process.isAlive) this.toServer(() => this.toClient(() => this.#greet()));
    else network.agenda.after(network.delayMs(), () => this.close());
  }

  toServer(arrive: () => void): void {
    this.#send(this.#up, arrive);
  }

  toClient(arrive: () => void): void {
    this.#send(this.#down, arrive);
  }

  /** Delivers the data that is due, unless the path is blocked. */
  flush(): void {
    const { agenda, connections } = this.#network;
    if (!connections.has(this) || this.#network.isBlocked(this)) return;
    for (const { to, inFlight } of [this.#up, this.#down])
      while ((inFlight[0]?.at ?? Infinity) <= agenda.now) to.process.run('arrival', inFlight.shift()!.arrive);
  }

  /** Each end notices within a one-way delay. Whatever it sends until then is lost too. */
  close(): void {
    const network = this.#network;
    if (!network.connections.delete(this)) return;
    const notify = ({ process }: Host, task: () => void): void =>
      void network.agenda.after(network.rng.between(0, network.delayMs()), () => process.run('arrival', task));
    notify(this.client, () => this.#events.closed());
    if (this.#isAccepted) notify(this.server, () => this.#events.dropped());
  }

  #greet(): void {
    this.toServer(() => {
      this.#isAccepted = true;
      this.#events.accepted?.();
      this.toClient(() => {
        this.isOpen = true;
        this.#events.opened();
      });
    });
  }

  #send({ inFlight }: Direction, arrive: () => void): void {
    const { agenda, connections } = this.#network;
    if (!connections.has(this)) return;
    const at = Math.max(agenda.now + this.#network.delayMs(), inFlight.at(-1)?.at ?? 0);
    inFlight.push({ at, arrive });
    agenda.at(at, () => this.flush());
  }
}

/** The connections between all hosts, and the faults that block them. */
export class TcpNetwork {
  readonly agenda: EventQueue;
  readonly rng: Rng;
  readonly connections: Set<Connection> = new Set();
  readonly #roundTripMs: number;
  #blocks: ((connection: Connection) => boolean) | undefined;

  constructor(agenda: EventQueue, rng: Rng, roundTripMs: number) {
    this.agenda = agenda;
    this.rng = rng;
    this.#roundTripMs = roundTripMs;
  }

  delayMs(): number {
    return this.#roundTripMs * this.rng.between(0.45, 0.5);
  }

  isBlocked(connection: Connection): boolean {
    return this.#blocks?.(connection) === true;
  }

  /** Holds back the data of matching connections until the returned function is called, or until they time out. */
  block(matches: (connection: Connection) => boolean): () => void {
    this.#blocks = matches;
    const timers = [...this.connections]
      .filter(matches)
      .map((connection) => this.agenda.after(connection.silenceMs, () => connection.close()));
    return () => {
      this.#blocks = undefined;
      for (const timer of timers) timer.cancel();
      for (const connection of this.connections) this.agenda.after(this.delayMs(), () => connection.flush());
    };
  }
}
