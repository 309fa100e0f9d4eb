import { ChannelError } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import type { Address, Channel, Connector, RequestOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import type { Process } from '../../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { LostCallError } from '../../../../packages/testkit/src/simulator/node/cluster/lost-call.js';
import type { NodeMember, SimulatedNode } from '../../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { CoordinationScene } from './scene.js';
import { SimulatedServer } from './server.js';

/** The only address of an embedded client. */
export const LOCAL_ADDRESS: Address = 'local';

type Outcome = Uint8Array | ChannelError;

/** One request, from the client's call until the server is done with it. */
interface Exchange {
  readonly address: Address;
  readonly request: kvV1.Request;
  /** Passes the outcome to the client. */
  readonly receive: (outcome: Outcome) => void;
  /** Set while a server works on the request. */
  cancel?: (() => void) | undefined;
}

/**
 * Connects one client process to the real key-value service. A remote client reaches every node, over links that delay,
 * reorder and lose messages. An embedded client reaches only its `home` node, which forwards its requests.
 */
export class SimulatedConnector implements Connector {
  /** While set, all of the client's requests and responses are lost. */
  isCut = false;
  /** The number of watch requests whose response the client still waits for. */
  pendingWatches = 0;
  readonly #scene: CoordinationScene;
  readonly #process: Process;
  readonly #rng: Rng;
  readonly #home: NodeMember | undefined;
  readonly #served = new Set<Exchange>();

  constructor(scene: CoordinationScene, process: Process, rng: Rng, home: NodeMember | undefined) {
    this.#scene = scene;
    this.#process = process;
    this.#rng = rng;
    this.#home = home;
  }

  connect(address: Address): Channel {
    const open = new Set<(error: ChannelError) => void>();
    const channel = {
      closed: false,
      request: (payload: Uint8Array, options: RequestOptions = {}) => this.#request(address, payload, options, open),
      close(): void {
        channel.closed = true;
        for (const fail of open) fail(new ChannelError('RAFT_CHANNEL_LOST', 'the channel was closed', 'maybe'));
      },
    };
    return channel;
  }

  /** Lets the servers notice that the client's process has ended. */
  disconnect(): void {
    for (const exchange of this.#served) this.#transmit(() => exchange.cancel?.());
  }

  #request(
    address: Address,
    payload: Uint8Array,
    { timeoutMs = 5000, signal, onLateAnswer }: RequestOptions,
    open: Set<(error: ChannelError) => void>,
  ): Promise<Uint8Array> {
    const process = this.#process;
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no'));
      if (this.#home !== undefined && address !== LOCAL_ADDRESS)
        return reject(new ChannelError('RAFT_CHANNEL_REFUSED', 'an embedded client reaches only its own node', 'no'));
      const request = decodeMessage(kvV1.Request, payload, 'request');
      if (this.#home !== undefined) request.forward = true;
      let acceptsLate = false;
      const settle = (outcome: Outcome): void => {
        if (!open.delete(giveUp)) {
          if (acceptsLate && outcome instanceof Uint8Array) onLateAnswer?.(outcome);
          return;
        }
        timer.cancel();
        stopListening?.();
        if (request.watch) this.pendingWatches--;
        if (outcome instanceof ChannelError) reject(outcome);
        else resolve(outcome);
      };
      const giveUp = (error: ChannelError): void => {
        settle(error);
        acceptsLate = error.code === 'RAFT_TIMEOUT' && onLateAnswer !== undefined;
        if (!acceptsLate) this.#transmit(() => exchange.cancel?.());
      };
      const fail = (code: 'RAFT_TIMEOUT' | 'RAFT_ABORTED') => () => giveUp(new ChannelError(code, code, 'maybe'));
      const timer = process.setTimer(process.now() + timeoutMs, fail('RAFT_TIMEOUT'));
      const stopListening = signal && onAbort(signal, fail('RAFT_ABORTED'));
      open.add(giveUp);
      if (request.watch) this.pendingWatches++;
      const exchange: Exchange = {
        address,
        request,
        receive: (outcome) => process.run('arrival', () => settle(outcome)),
      };
      process.run('deferred', () => this.#transmit(() => this.#deliver(exchange)));
    });
  }

  #transmit(arrive: () => void): void {
    const { agenda, network } = this.#scene;
    if (this.isCut) return;
    if (this.#home !== undefined) return void agenda.after(0, arrive);
    const { delayMs, lossRate, lateRate, lateMs } = network.profile;
    if (this.#rng.chance(lossRate / 2)) return;
    const extraMs = this.#rng.chance(lateRate) ? this.#rng.between(0, lateMs) : 0;
    agenda.after(this.#rng.within(delayMs) + extraMs, arrive);
  }

  #deliver(exchange: Exchange): void {
    const member = this.#home ?? this.#scene.members.find(({ address }) => address === exchange.address);
    if (member === undefined) return this.#respond(exchange, lost(false));
    const { request } = exchange;
    const isWatch = Boolean(request.watch);
    this.#served.add(exchange);
    const serving = member.call(
      (node) =>
        new Promise<void>((ended) => {
          if (request.forward && node.status().role !== 'leader') this.#scene.coverage.counts.requestsForwarded++;
          const cancel = SimulatedServer.of(node, this.#scene).serve(
            kvV1.Request.encode(request).finish(),
            isWatch,
            (response) => {
              ended();
              this.#respond(exchange, response);
            },
          );
          if (!this.#served.has(exchange)) return;
          exchange.cancel = () => {
            this.#forget(exchange);
            this.#onServer(member, node, () => {
              cancel();
              ended();
              if (isWatch) this.#probe(member, node);
            });
          };
          // A node that stops fails all its calls. A request that waits for a change or for the next leader is not one of
          // them, and ends with its connection.
          if (isWatch || Boolean(request.status?.awaitTerm)) ended();
        }),
    );
    serving.then(
      () => this.#monitorConnection(exchange, member, member.generation),
      (error: unknown) =>
        error instanceof LostCallError ? this.#respond(exchange, lost(error.maybeDone)) : this.#scene.violated(error),
    );
  }

  #respond(exchange: Exchange, outcome: Outcome): void {
    this.#forget(exchange);
    this.#transmit(() => exchange.receive(outcome));
  }

  #forget(exchange: Exchange): void {
    this.#served.delete(exchange);
    exchange.cancel = undefined;
  }

  /** Fails a request that is still waiting when the process of its server has ended. */
  #monitorConnection(exchange: Exchange, member: NodeMember, generation: number): void {
    if (!this.#served.has(exchange)) return;
    if (!member.isUp || member.generation !== generation) return this.#respond(exchange, lost(true));
    const { agenda, profile } = this.#scene;
    agenda.after(profile.node.electionTimeoutMs.max, () => this.#monitorConnection(exchange, member, generation));
  }

  #probe(member: NodeMember, node: SimulatedNode): void {
    const { agenda, coverage } = this.#scene;
    coverage.counts.watchesCanceled++;
    agenda.after(1, () => this.#onServer(member, node, () => SimulatedServer.of(node, this.#scene).probe()));
  }

  /** Runs `task` in the process of `node`, unless that has ended. */
  #onServer(member: NodeMember, node: SimulatedNode, task: () => void): void {
    member
      .call(async (current) => void (current === node && task()))
      .catch((error: unknown) => void (error instanceof LostCallError || this.#scene.violated(error)));
  }
}

const lost = (maybeDone: boolean): ChannelError =>
  new ChannelError('RAFT_CHANNEL_LOST', 'the connection was lost', maybeDone ? 'maybe' : 'no');
