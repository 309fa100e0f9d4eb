import type { Address } from '@raft/core';
import type { Pipe, PipeEvents, PipeNetwork } from '@raft/net';
import type { EventQueue } from '../../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Process } from '../../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { OperatorProfile } from '../profile.js';

type Accept = Parameters<PipeNetwork['listen']>[1];

/** A process, and the address of its machine. */
interface Host {
  readonly address: Address;
  readonly process: Process;
}

/** One end of a pipe. */
interface Socket {
  readonly host: Host;
  /** The one-way delay. It is constant, so messages arrive in order. */
  readonly delayMs: number;
  events?: PipeEvents;
  remote?: Socket;
}

/**
 * The network under `pipeTransport`. It behaves like TCP without keepalive: a machine resets connections that it does
 * not know, and a machine without power sends nothing at all.
 */
export class Network {
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  readonly #profile: OperatorProfile;
  readonly #listeners = new Map<Address, { readonly host: Host; readonly accept: Accept }>();
  readonly #open = new Set<Socket>();
  readonly #distant = new Set<Address>();
  readonly #silent = new Set<Address>();
  #addresses = 0;

  constructor(agenda: EventQueue, rng: Rng, profile: OperatorProfile) {
    this.#agenda = agenda;
    this.#rng = rng;
    this.#profile = profile;
  }

  /** Returns an unused address. Until a process runs there, it either refuses connections or is silent. */
  newAddress(): Address {
    const address = `host-${++this.#addresses}:7001`;
    if (this.#rng.chance(this.#profile.distantShare)) this.#distant.add(address);
    if (this.#rng.chance(0.5)) this.#silent.add(address);
    return address;
  }

  /** Powers on a machine, and returns the network as its process sees it. */
  attach(host: Host): PipeNetwork {
    this.#silent.delete(host.address);
    return {
      connect: (address, events) => this.#connect(host, address, events),
      // Whichever interface the process binds, peers reach it only at the address of its machine.
      listen: async (_, accept) => {
        this.#listeners.set(host.address, { host, accept });
        return { close: () => this.#stopListening(host.process) };
      },
    };
  }

  /** Closes the sockets of a process that has exited. After a power loss, the other ends are not told. */
  detach({ address, process }: Host, { hasPower }: { readonly hasPower: boolean }): void {
    this.#stopListening(process);
    if (!hasPower) this.#silent.add(address);
    for (const socket of this.#open) {
      if (socket.host.process !== process) continue;
      if (hasPower) this.#close(socket);
      else this.#open.delete(socket);
    }
  }

  #stopListening(process: Process): void {
    for (const [address, { host }] of this.#listeners) if (host.process === process) this.#listeners.delete(address);
  }

  #connect(host: Host, address: Address, events: PipeEvents): Pipe {
    const isDistant = address !== host.address && (this.#distant.has(host.address) || this.#distant.has(address));
    const delayMs = (isDistant ? this.#profile.roundTripMs : 1) / 2;
    const client: Socket = { host, delayMs, events };
    this.#open.add(client);
    this.#agenda.after(delayMs, () => {
      if (!this.#open.has(client) || this.#silent.has(address)) return;
      const listener = this.#listeners.get(address);
      if (listener === undefined) return this.#reset(client, 'connection refused');
      const server: Socket = { host: listener.host, delayMs, remote: client };
      client.remote = server;
      this.#open.add(server);
      this.#agenda.after(delayMs, () => this.#open.has(client) && events.opened());
      listener.accept((serverEvents) => {
        server.events = serverEvents;
        return this.#pipeOf(server);
      });
    });
    return this.#pipeOf(client);
  }

  #pipeOf(socket: Socket): Pipe {
    return { send: (message, sent) => this.#send(socket, message.slice(), sent), close: () => this.#close(socket) };
  }

  #send(socket: Socket, message: Uint8Array, sent: () => void): void {
    const { remote } = socket;
    if (remote === undefined || !this.#open.has(socket)) return;
    queueMicrotask(sent);
    this.#agenda.after(socket.delayMs, () => {
      if (this.#open.has(remote)) remote.events?.received(message);
      else if (!this.#silent.has(remote.host.address)) this.#reset(socket, 'connection reset');
    });
  }

  #close(socket: Socket): void {
    if (!this.#open.delete(socket)) return;
    socket.host.process.defer(() => socket.events?.closed('closed by this node'));
    if (socket.remote !== undefined) this.#reset(socket.remote, 'closed by the peer');
  }

  /** Closes a socket from the other side, after the messages that are already in flight. */
  #reset(socket: Socket, reason: string): void {
    this.#agenda.after(socket.delayMs, () => this.#open.delete(socket) && socket.events?.closed(reason));
  }
}
