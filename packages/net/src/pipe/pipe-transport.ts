import { systemClock, TransportError } from '@raft/core';
import type { Address, Clock, GroupId, MemberIdentity, NodeId, Transport } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { decodeHello, encodeHelloReply } from '@raft/proto';
import { acceptingReply, validateHello } from '../security/handshake.js';
import type { VersionedHello } from '../security/handshake.js';
import { InboundLanes } from '../server/inbound-lanes.js';
import { checkLimits, connectionDefaults } from '../limits.js';
import { NetworkTransport } from '../network-transport.js';
import type { NetworkTransportOptions } from '../network-transport.js';
import { dialPipe, PipeWriter } from './pipe-dial.js';
import type { Pipe, PipeEvents, PipeListener, PipeNetwork } from './pipe.js';
import { probe } from '../peer/probe.js';

export interface PipeTransportOptions extends NetworkTransportOptions {
  /** Messages that wait for one peer; newer ones are dropped. Default 64 MiB. */
  readonly maxQueuedBytes?: number;
  /** Most bytes of a message that the network carries; longer ones are dropped. Default 64 MiB. */
  readonly maxMessageBytes?: number;
}

/**
 * Makes a transport of a network that carries whole messages. It brings what every transport needs: the handshake, queues with limits, chunks of
 * snapshots that wait for everything else, attempts to connect again, and pings. It serves no clients. Throws {@link InvalidArgumentError}.
 */
export function pipeTransport(options: PipeTransportOptions, network: PipeNetwork): Transport {
  return new PipeTransport(options, network);
}

const MiB = 1024 * 1024;

class PipeTransport extends NetworkTransport implements Transport {
  readonly #network: PipeNetwork;
  readonly #clock: Clock;
  readonly #accepted = new Set<Pipe>();
  readonly #lanes = new InboundLanes<Pipe>((pipe) => pipe.close());
  #listening: Promise<PipeListener> | undefined;

  constructor(options: PipeTransportOptions, network: PipeNetwork) {
    const { clock = systemClock(), maxQueuedBytes = connectionDefaults.maxQueuedBytes } = options;
    const { maxMessageBytes: maxEnvelopeBytes = 64 * MiB } = options;
    checkLimits({ maxQueuedBytes, maxMessageBytes: maxEnvelopeBytes });
    const limits = { ...connectionDefaults, maxQueuedBytes, maxEnvelopeBytes, maxEnvelopeName: 'maxMessageBytes' };
    super(options, limits, (address, hello, queue, events) =>
      dialPipe(network, clock, address, hello, {
        answered: (pipe) => events.opened(new PipeWriter(pipe, queue.all, clock)),
        closed: (end) => events.closed(end),
      }),
    );
    this.#network = network;
    this.#clock = clock;
  }

  probe(address: Address, nodeId: NodeId): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
    return probe(this.self, address, nodeId, (hello, events) =>
      dialPipe(this.#network, this.#clock, address, hello, {
        answered: (_, reply) => events.answered(reply),
        closed: (end) => events.closed(end),
      }),
    );
  }

  protected async listen(address: Address): Promise<Address> {
    this.#listening = this.#network.listen(address, (open) => this.#accept(open));
    try {
      return (await this.#listening).address ?? address;
    } catch (cause) {
      const { code, message } = cause as Error & { code?: string };
      const isInUse = code === 'EADDRINUSE';
      throw new TransportError(
        isInUse ? 'RAFT_ADDRESS_IN_USE' : 'RAFT_TRANSPORT',
        `cannot listen on ${address}: ${isInUse ? 'it is in use' : message}`,
        { cause },
      );
    }
  }

  protected async end(): Promise<void> {
    for (const pipe of this.#accepted) pipe.close();
    // `start` has rejected with the error.
    const listener = await this.#listening?.catch(() => undefined);
    await listener?.close();
  }

  #accept(open: (events: PipeEvents) => Pipe): void {
    let peer: NodeId | undefined;
    const { handshakeTimeoutMs } = connectionDefaults;
    const deadline = this.#clock.setTimer(this.#clock.now() + handshakeTimeoutMs, () => pipe.close());
    const pipe = open({
      opened() {},
      received: (message) => {
        try {
          if (peer !== undefined && message.length === 0) return pipe.send(message, () => {});
          // A copy, as these bytes are kept for long, and may be part of something larger.
          if (peer !== undefined) return this.receive(peer, new Uint8Array(message));
          peer = this.#answer(pipe, decodeHello(message));
          if (peer !== undefined) deadline.cancel();
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
          const who = peer === undefined ? 'a stranger' : `peer ${peer}`;
          this.log('close', 10, 'warn', `closed the connection of ${who}: ${error.message}`);
          pipe.close();
        }
      },
      closed: () => {
        deadline.cancel();
        this.#accepted.delete(pipe);
        if (peer !== undefined && this.#lanes.closed(peer, pipe)) this.peerLost(peer);
      },
    });
    this.#accepted.add(pipe);
    if (this.state === 'closed') pipe.close();
  }

  /** Returns the peer that has connected. Undefined for a probe, and for whoever is rejected: they close the pipe, or the deadline does. */
  #answer(pipe: Pipe, hello: VersionedHello): NodeId | undefined {
    const { kind, nodeId, address, foundAt, probe: isProbe = false } = hello;
    const isPeer = kind === 'peer';
    const reason =
      validateHello(this.self, hello) ??
      (isPeer ? this.#lanes.validateFirst(this.self, hello) : isProbe ? undefined : 'it serves no clients');
    const accepted = reason === undefined;
    if (accepted && isPeer) {
      this.#lanes.opened(nodeId, pipe, false, hello);
      this.peers.connected(nodeId, address, foundAt);
    }
    const reply = accepted ? acceptingReply(this.self, hello) : { accepted, ...this.self, reason };
    pipe.send(encodeHelloReply(reply), () => {});
    if (accepted) return isPeer ? nodeId : undefined;
    const who = isPeer ? `peer ${JSON.stringify(nodeId)}` : 'a client';
    this.log(`refuse ${who}: ${reason}`, 'seldom', 'warn', `refused ${who}: ${reason}`);
    return undefined;
  }
}
