import { ChannelError, onAbort } from '@raft/core';
import type { Address, CallHandler, Channel, Connector, RequestOptions } from '@raft/core';
import { kvService } from '@raft/kv';
import type { KvNode } from '@raft/kv';
import { decodeMessage, kvV1 } from '@raft/proto';
import type { Process } from '../../shared/process.js';
import type { Rng } from '../../shared/rng.js';
import { LostCallError } from '../cluster/member.js';
import type { SimulatedNode } from '../cluster/member.js';
import type { CoordinationScene } from './scene.js';

const services = new WeakMap<SimulatedNode, CallHandler>();

/** Connects one client process to the real key-value service of each node, over links that delay and lose messages. */
export class SimulatedConnector implements Connector {
  /** While set, all of the client's requests and responses are lost. */
  isCut = false;
  readonly #scene: CoordinationScene;
  readonly #process: Process;
  readonly #rng: Rng;

  constructor(scene: CoordinationScene, process: Process, rng: Rng) {
    this.#scene = scene;
    this.#process = process;
    this.#rng = rng;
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

  #request(
    address: Address,
    payload: Uint8Array,
    { timeoutMs = 5000, signal }: RequestOptions,
    open: Set<(error: ChannelError) => void>,
  ): Promise<Uint8Array> {
    const process = this.#process;
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no'));
      const settle = (outcome: Uint8Array | ChannelError): void => {
        timer.cancel();
        stopListening?.();
        open.delete(settle);
        if (outcome instanceof ChannelError) reject(outcome);
        else resolve(outcome);
      };
      const fail = (code: 'RAFT_TIMEOUT' | 'RAFT_ABORTED') => () => settle(new ChannelError(code, code, 'maybe'));
      const timer = process.setTimer(process.now() + timeoutMs, fail('RAFT_TIMEOUT'));
      const stopListening = signal && onAbort(signal, fail('RAFT_ABORTED'));
      open.add(settle);
      const respond = (outcome: Uint8Array | ChannelError): void =>
        this.#transmit(() => process.run('arrival', () => settle(outcome)));
      process.run('deferred', () =>
        this.#transmit(() => this.#deliver(address, payload).then(respond, this.#violated)),
      );
    });
  }

  readonly #violated = (error: unknown): void => this.#scene.violated(error);

  #transmit(arrive: () => unknown): void {
    const { delayMs, lossRate, lateRate, lateMs } = this.#scene.network.profile;
    if (this.isCut || this.#rng.chance(lossRate / 2)) return;
    const extraMs = this.#rng.chance(lateRate) ? this.#rng.between(0, lateMs) : 0;
    this.#scene.agenda.after(this.#rng.within(delayMs) + extraMs, arrive);
  }

  async #deliver(address: Address, payload: Uint8Array): Promise<Uint8Array | ChannelError> {
    const member = this.#scene.members.find((one) => one.address === address);
    if (member === undefined) return new ChannelError('RAFT_CHANNEL_LOST', 'connection refused', 'no');
    try {
      return await member.call((node) => this.#serve(node, payload));
    } catch (error) {
      if (!(error instanceof LostCallError)) throw error;
      return new ChannelError('RAFT_CHANNEL_LOST', error.message, error.maybeDone ? 'maybe' : 'no');
    }
  }

  #serve(node: SimulatedNode, payload: Uint8Array): Promise<Uint8Array> {
    const service = services.get(node) ?? kvService(node as KvNode);
    services.set(node, service);
    const request = decodeMessage(kvV1.Request, payload, 'request');
    // The service measures real time when it forwards a request, which would make runs irreproducible.
    request.forward = false;
    return new Promise((resolve, reject) =>
      service({
        payload: kvV1.Request.encode(request).finish(),
        respond: resolve,
        fail: (message) => reject(new Error(`the service refuses a ${request.body} request: ${message}`)),
        oncancel: undefined,
      }),
    );
  }
}
