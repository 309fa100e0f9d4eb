import { AbortedError, ChannelError } from '@raft/core';
import type { Address, Channel, Connector, RequestOptions } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { compact } from './protocol.js';
import type { LinkToWorker } from './protocol.js';

/** Connects the application's clients to the member in the worker, which also times their requests. */
export class WorkerConnector implements Connector {
  readonly isSingleServer = true;
  readonly #link: LinkToWorker;
  readonly #isInProcess: boolean;
  /** The callers that want a response even after their timeout. */
  readonly #late = new Map<number, (response: Uint8Array) => void>();
  #lastId = 0;

  /** `isInProcess` is false if the worker may be the guest of another process. */
  constructor(link: LinkToWorker, isInProcess: boolean) {
    this.#link = link;
    this.#isInProcess = isInProcess;
  }

  connect(address: Address): Channel {
    const id = ++this.#lastId;
    const channel = {
      isInProcess: this.#isInProcess,
      closed: false,
      request: (payload: Uint8Array, options: RequestOptions = {}) =>
        channel.closed
          ? Promise.reject(new ChannelError('RAFT_CHANNEL_LOST', 'the channel to the local node is closed', 'no'))
          : this.#request(id, address, payload, options),
      close: (): void => {
        channel.closed = true;
        this.#link.notify('closeChannel', id);
      },
    };
    return channel;
  }

  lateResponse(id: number, response: Uint8Array): void {
    this.#late.get(id)?.(asBuffer(response));
    this.#late.delete(id);
  }

  async #request(channel: number, address: Address, payload: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    const { timeoutMs, receivingTimeoutMs, onLateAnswer, signal } = options;
    if (signal?.aborted === true) throw new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no');
    const lateId = onLateAnswer === undefined ? undefined : ++this.#lastId;
    const request = { channel, address, payload: compact(payload), timeoutMs, receivingTimeoutMs, lateId };
    try {
      return asBuffer(await this.#link.call('request', request, signal));
    } catch (cause) {
      if (cause instanceof AbortedError) throw new ChannelError('RAFT_ABORTED', 'the request was aborted', 'maybe');
      if (!(cause instanceof ChannelError))
        throw new ChannelError('RAFT_CHANNEL_LOST', "the member's thread has stopped", 'maybe', { cause });
      if (lateId !== undefined && cause.code === 'RAFT_TIMEOUT') {
        this.#late.set(lateId, onLateAnswer!);
        realTime.setTimeout(() => this.#late.delete(lateId), receivingTimeoutMs ?? 0, { ref: false });
      }
      throw cause;
    }
  }
}

/** Returns a Buffer, as every other channel does, so that decoded values have the same type in every mode. */
const asBuffer = (bytes: Uint8Array): Uint8Array => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
