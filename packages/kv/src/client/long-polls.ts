import { AbortedError, type RaftError, TimeoutError } from '@raft/core';
import type { Dispatcher, PreparedRequest } from '@raft/service/internal';
import type { KeyValueResponse } from '../wire/response.js';
import { LinkedController } from './signals.js';

type PollType = 'watch' | 'waitForLock';
type PollResponse<Type> = KeyValueResponse & { readonly type: Type };

export interface LongPoll<Type extends PollType> {
  /** Builds the request, which the server holds for at most `waitMs`. */
  readonly request: (waitMs: number) => PreparedRequest<Type>;
  readonly waitMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** The polls that found no usable server. One of them probes the servers, and the others pause. */
interface Outage {
  isProbing: boolean;
  isOver: boolean;
  readonly paused: Set<() => void>;
}

/** After one of these errors, the server would fail every other poll too. */
const outageCodes: ReadonlySet<string> = new Set(['RAFT_NOT_LEADER', 'RAFT_CHANNEL_LOST', 'RAFT_NODE_STOPPED']);

const instances = new WeakMap<Dispatcher<KeyValueResponse>, LongPolls>();

/**
 * Sends a client's long polls. A server without a leader rejects them immediately, so that the client can leave it. If no
 * server has a leader, thousands of idle polls would each retry several times per second, so one retries for all.
 */
export class LongPolls {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  /** By request type and timeout, because a probe with a longer timeout would be slower to leave a server that hangs. */
  readonly #outages = new Map<string, Outage>();

  static of(dispatcher: Dispatcher<KeyValueResponse>): LongPolls {
    if (!instances.has(dispatcher)) instances.set(dispatcher, new LongPolls(dispatcher));
    return instances.get(dispatcher)!;
  }

  private constructor(dispatcher: Dispatcher<KeyValueResponse>) {
    this.#dispatcher = dispatcher;
  }

  /** Like `Dispatcher.call`, and exempt from `maxInFlight`. After an outage, it may resolve before `waitMs` without news. */
  async send<Type extends PollType>(
    poll: LongPoll<Type>,
    deadline: number = this.#dispatcher.options.clock.now() + poll.timeoutMs,
  ): Promise<PollResponse<Type>> {
    try {
      for (;;) {
        const response = (await this.#tryServers(poll, deadline)) ?? (await this.#awaitServer(poll, deadline));
        if (response !== undefined) return response as PollResponse<Type>;
      }
    } catch (error) {
      if (!(error instanceof TimeoutError) || error.reason === undefined) throw error;
      // The last call had only the remaining time, which its message would name.
      const { reason, cause } = error;
      throw new TimeoutError(`timed out after ${poll.timeoutMs} ms: ${reason}`, { reason, cause });
    }
  }

  /** Resolves with undefined if all servers have failed and there is time to pause. */
  async #tryServers(poll: LongPoll<PollType>, deadline: number): Promise<KeyValueResponse | undefined> {
    const { servers, options } = this.#dispatcher;
    const controller = new LinkedController(poll.signal);
    let failures = 0;
    const onRetry = (error: RaftError): void => {
      if (!outageCodes.has(error.code) || ++failures <= servers.count) return;
      if (this.#pauseMs(poll, deadline) > options.backoffMs.max) controller.abort(error);
    };
    try {
      return await this.#call({ ...poll.request(poll.waitMs), onRetry }, deadline, controller.signal);
    } catch (error) {
      if (error instanceof AbortedError && controller.signal.aborted && !poll.signal.aborted) return undefined;
      throw error;
    } finally {
      controller.unlink();
    }
  }

  /** Pauses while another poll is probing, and resolves with undefined. Otherwise, this poll becomes the probe. */
  async #awaitServer(poll: LongPoll<PollType>, deadline: number): Promise<KeyValueResponse | undefined> {
    // A server that has recovered would hold a long poll, and the paused polls would not learn of it.
    const probe = poll.request(0);
    const key = `${probe.type} ${poll.timeoutMs}`;
    const outage: Outage = this.#outages.get(key) ?? { isProbing: false, isOver: false, paused: new Set() };
    this.#outages.set(key, outage);
    if (outage.isProbing) {
      let wake!: () => void;
      const woken = new Promise<void>((resolve) => outage.paused.add((wake = resolve)));
      await this.#dispatcher.pause(this.#pauseMs(poll, deadline), poll.signal, woken);
      outage.paused.delete(wake);
      if (outage.isOver || outage.isProbing) return undefined;
    }
    outage.isProbing = true;
    try {
      const response = await this.#call(probe, deadline, poll.signal);
      outage.isOver = true;
      return response;
    } finally {
      outage.isProbing = false;
      if (outage.isOver || outage.paused.size === 0) this.#outages.delete(key);
      for (const wake of outage.paused) {
        wake();
        // If the probe has failed or was aborted, one poll takes over.
        if (!outage.isOver) break;
      }
    }
  }

  /** The probe may be stuck, so a poll leaves itself time to try again before its deadline. */
  #pauseMs({ waitMs }: LongPoll<PollType>, deadline: number): number {
    return Math.min(waitMs, (deadline - this.#dispatcher.options.clock.now()) / 2);
  }

  #call(request: PreparedRequest<PollType>, deadline: number, signal: AbortSignal): Promise<KeyValueResponse> {
    const timeoutMs = Math.max(1, Math.round(deadline - this.#dispatcher.options.clock.now()));
    return this.#dispatcher.call(request, { timeoutMs, signal }, 'own');
  }
}
