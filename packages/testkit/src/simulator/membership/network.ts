import { ChannelError } from '@raft/core';
import type { Address, CallHandler, Channel, Connector, Message, NodeId, Receiver, Transport } from '@raft/core';
import type { EventQueue } from '../shared/event-queue.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';

/** One process as the network sees it. */
export class Endpoint {
  readonly id: NodeId;
  readonly address: Address;
  readonly process: Process;
  receiver: Receiver | undefined;
  handler: CallHandler | undefined;
  /** The addresses to try for each peer, and the addresses that peers have advertised. */
  peers: ReadonlyMap<NodeId, readonly Address[]> = new Map();
  readonly advertised: Map<NodeId, Address> = new Map();
  isAbsent: (peer: NodeId) => boolean = () => false;
  /** Whether the last sender has another address for this node in its configuration. */
  hasMoved = false;

  constructor(id: NodeId, address: Address, process: Process) {
    this.id = id;
    this.address = address;
    this.process = process;
  }
}

/** Routes by address, unlike the network of the other levels, because here addresses outlive their nodes. */
export class AddressNetwork {
  readonly endpoints: Map<Address, Endpoint> = new Map();
  /** These addresses can reach only each other. */
  isolated: ReadonlySet<Address> = new Set();
  /** Whether requests across that boundary are refused, as by a firewall, instead of dropped. */
  refusesAcross = false;
  /** Hosts that are up, and so refuse connections whenever nothing listens. Others may also drop them. */
  readonly hosts: Set<Address> = new Set();
  lossRate = 0;
  requests = 0;
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  readonly #maxDelayMs: number;

  constructor(agenda: EventQueue, rng: Rng) {
    this.#agenda = agenda;
    this.#rng = rng;
    this.#maxDelayMs = rng.spread(1, 20);
  }

  transport(own: Endpoint): Transport {
    return {
      start: async () => {},
      close: async () => {},
      attach: (_, receiver) => void (own.receiver = receiver),
      detach: () => void (own.receiver = undefined),
      setPeers(_, addresses, others, isAbsent = () => false) {
        own.peers = new Map([...addresses].map(([id, address]) => [id, [address, ...(others?.get(id) ?? [])]]));
        own.isAbsent = isAbsent;
      },
      reachedAt: (id) => (id === own.id ? (own.hasMoved ? own.address : undefined) : this.#find(own, id)?.address),
      send: (_, messages) => {
        for (const to of new Set(messages.map((message) => message.to)))
          this.#send(
            own,
            to,
            messages.filter((message) => message.to === to),
          );
      },
    };
  }

  connector(own: Endpoint): Connector {
    return {
      connect: (address): Channel => ({
        closed: false,
        close() {},
        request: (payload, { timeoutMs = 5000 } = {}) => this.#request(own, address, payload, timeoutMs),
      }),
    };
  }

  #find(own: Endpoint, id: NodeId): Endpoint | undefined {
    const addresses = [...(own.peers.get(id) ?? []), own.advertised.get(id) ?? ''];
    const found = addresses.map((address) => this.endpoints.get(address)).find((endpoint) => endpoint?.id === id);
    return found !== undefined && this.#connects(own.address, found.address) ? found : undefined;
  }

  #send(own: Endpoint, to: NodeId, messages: readonly Message[]): void {
    const target = this.#find(own, to);
    if (target === undefined) return;
    const hasMoved = (own.peers.get(to)?.[0] ?? target.address) !== target.address;
    this.#carry(own.address, target, () => {
      target.advertised.set(own.id, own.address);
      target.hasMoved = hasMoved;
      target.receiver?.receive(messages);
    });
  }

  #request(own: Endpoint, address: Address, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    this.requests++;
    return new Promise((resolve, reject) => {
      const timer = own.process.setTimer(own.process.now() + timeoutMs, () =>
        reject(new ChannelError('RAFT_TIMEOUT', 'no response', 'maybe')),
      );
      const reply = (settle: () => void): void =>
        this.#carry(address, own, () => {
          timer.cancel();
          settle();
        });
      const target = this.endpoints.get(address);
      const refuse = (): void =>
        reject(new ChannelError('RAFT_CHANNEL_LOST', 'refused', 'no', { failure: 'noListener' }));
      if (this.refusesAcross && !this.#connects(own.address, address)) return this.#carry(own.address, own, refuse);
      if (target?.handler === undefined) {
        if (this.hosts.has(address) || this.#rng.chance(0.5)) reply(refuse);
        return;
      }
      this.#carry(own.address, target, () =>
        target.handler?.({
          payload,
          caller: { nodeId: own.id, token: undefined, logRejection() {} },
          oncancel: undefined,
          respond: (response) => reply(() => resolve(response)),
          fail: (message) => reply(() => reject(new ChannelError('RAFT_CHANNEL_REFUSED', message, 'maybe'))),
        }),
      );
    });
  }

  #connects(a: Address, b: Address): boolean {
    return this.isolated.has(a) === this.isolated.has(b);
  }

  #carry(from: Address, to: Endpoint, deliver: () => void): void {
    if (!this.#connects(from, to.address) || this.#rng.chance(this.lossRate)) return;
    this.#agenda.after(this.#rng.between(0.1, this.#maxDelayMs), () => to.process.run('arrival', deliver));
  }
}
