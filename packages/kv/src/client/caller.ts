import {
  AbortedError,
  type CallOptions,
  ChannelError,
  type LogIndex,
  OverloadedError,
  RaftError,
  TimeoutError,
} from '@raft/core';
import { HistoryChangedError } from '../errors.js';
import { checkTimeout } from '../limits.js';
import { otherRequest } from '../wire/request.js';
import type { KvResponse } from '../wire/response.js';
import { Call } from './call.js';
import { Discovery, reachTimeoutMs } from './discovery.js';
import { KnownHistory } from './known-history.js';
import type { ResolvedClientOptions } from './options.js';
import { Pauses } from './pauses.js';
import { type Answer, type AnswerOf, decodeAnswer, type PreparedRequest, statusRequest } from './request.js';
import { decideRetry, isMaybeDone } from './retry.js';
import type { Servers } from './servers.js';
import { Sessions } from './sessions.js';

/** A repeatable request goes to another server after half of the time that is left without an answer, but not sooner than this: milliseconds. */
const minAttemptMs = 100;

/** Sessions that one command may lose, in case the cluster drops each of them at once. */
const maxLostSessions = 3;

/** Requests that a follower forwards to its leader when `forward` is set. */
const canForward: ReadonlySet<Answer['type']> = new Set([
  ...(['set', 'delete', 'compareAndSet'] as const),
  ...(['openSession', 'keepSession', 'closeSession'] as const),
  ...(['members', 'previewMembers', 'changeMembers', 'transferLeadership'] as const),
]);

/** Sends calls to the leader, and repeats them at other servers until their deadlines. */
export class Caller {
  readonly history: KnownHistory = new KnownHistory();
  readonly #servers: Servers;
  readonly #options: ResolvedClientOptions;
  readonly #sessions: Sessions;
  readonly #discovery: Discovery;
  readonly #pauses: Pauses;
  #inFlight = 0;
  #isClosed = false;
  /** Why the last server that was asked for a session has opened none. */
  #sessionError = '';

  constructor(servers: Servers, options: ResolvedClientOptions) {
    this.#servers = servers;
    this.#options = options;
    const { clock, keepAliveMs, timeoutMs } = options;
    this.#pauses = new Pauses(clock);
    this.#discovery = new Discovery(servers, options, (address, callOptions) =>
      this.callServer(address, statusRequest, callOptions),
    );
    const perform = async <Type extends Answer['type']>(request: PreparedRequest<Type>): Promise<AnswerOf<Type>> =>
      this.call(request, { timeoutMs }, 'own');
    this.#sessions = new Sessions({
      clock,
      keepAliveMs,
      open: async () => {
        const request = { type: 'openSession', encode: otherRequest({ openSession: {} }), kind: 'read' } as const;
        return (await perform(request)).id;
      },
      keep: async (id) => perform({ type: 'keepSession', encode: otherRequest({ keepSession: { id } }), kind: 'read' }),
    });
  }

  /**
   * Resolves with the answer. Rejects with a {@link RaftError}; {@link KvClient} lists which. The client's `own` calls,
   * which others wait for, are not limited by `maxInFlight`.
   *
   * A call that succeeds at once awaits a single promise, that of the channel: each further one costs a tenth of a call.
   */
  async call<Type extends Answer['type']>(
    request: PreparedRequest<Type>,
    { timeoutMs: givenMs, signal }: CallOptions,
    origin: 'user' | 'own' = 'user',
  ): Promise<AnswerOf<Type>> {
    const timeoutMs = givenMs ?? this.#options.timeoutMs;
    checkTimeout(timeoutMs);
    const overtimeMs = givenMs === undefined ? this.#options.movingTimeoutMs - timeoutMs : 0;
    if (origin === 'user') this.#admit();
    const call = new Call(request, timeoutMs, overtimeMs, this.#options.clock.now(), signal);
    call.epoch = request.epoch ?? this.history.epoch;
    try {
      for (;;) {
        while (request.kind === 'command' && this.#options.sessions && call.slot === undefined) {
          call.slot = this.#sessions.takeSlot();
          if (call.slot === undefined) await this.#waitForSlot(call);
        }
        if (call.epoch !== this.history.epoch) {
          this.#enterHistory(call);
          continue;
        }
        const historyId = this.history.id;
        const leftMs = this.#timeLeft(call);
        const address = this.#servers.target;
        let response: KvResponse;
        try {
          const attempt = this.#attempt(address, call, leftMs, historyId);
          const answer = await (call.lateAnswer === undefined ? attempt : Promise.race([attempt, call.lateAnswer]));
          response = decodeAnswer(answer, address, request);
        } catch (error) {
          if (!(error instanceof RaftError)) throw error;
          response = { type: 'error', error, maybeDone: false };
        }
        if (response.type !== 'error') {
          this.history.observe(response, request, call.epoch);
          this.#discovery.onAnswer(address);
          return response as AnswerOf<Type>;
        }
        if (response.error instanceof HistoryChangedError && this.#learnHistory(call, historyId, response.error))
          continue;
        const pause = this.#failed(address, call, response);
        const lateAnswer = pause && (await pause);
        if (lateAnswer === undefined) continue;
        this.history.observe(lateAnswer, request, call.epoch);
        return lateAnswer as AnswerOf<Type>;
      }
    } finally {
      call.slot?.release();
      if (origin === 'user') this.#inFlight--;
    }
  }

  /** Sends a request to one server, once. */
  async callServer<Type extends Answer['type']>(
    address: string,
    request: PreparedRequest<Type>,
    options: CallOptions,
  ): Promise<AnswerOf<Type>> {
    const { timeoutMs = this.#options.timeoutMs, signal } = options;
    checkTimeout(timeoutMs);
    this.#checkOpen(signal);
    const { epoch, id } = this.history;
    if ((request.epoch ?? epoch) !== epoch) throw new HistoryChangedError(id);
    const response = await this.#sendOnce(address, request, timeoutMs, signal);
    if (response.type === 'error') throw response.error;
    this.history.observe(response, request, epoch);
    return response as AnswerOf<Type>;
  }

  get sessionId(): LogIndex | undefined {
    return this.#sessions.id;
  }

  /** Lets the cluster drop the session with its results. Commands in flight lose their session. */
  async endSession(timeoutMs: number): Promise<void> {
    const { id } = this.#sessions;
    this.#sessions.close();
    if (id === undefined) return;
    const request = { type: 'closeSession', encode: otherRequest({ closeSession: { id } }), kind: 'read' } as const;
    await this.call(request, { timeoutMs }, 'own');
  }

  close(): void {
    this.#isClosed = true;
    this.#sessions.close();
    this.#discovery.close();
    this.#servers.close();
    this.#pauses.endAll();
  }

  #admit(): void {
    if (this.#inFlight >= this.#options.maxInFlight) {
      throw new OverloadedError(`${this.#inFlight} calls are in flight: wait for some to end`);
    }
    this.#inFlight++;
  }

  /** Handles the rejection of an attempt with the history id `sent`. Returns whether to retry immediately. */
  #learnHistory(call: Call, sent: number, error: HistoryChangedError): boolean {
    // The id was right, so the server objects to a number in the request.
    if (error.historyId === sent) throw call.finalError(error);
    // A session from before the first history id was opened by an older server, perhaps in an earlier history. Only a
    // command that may have been applied keeps it, since its retry must be recognized as a duplicate.
    if (sent === 0 && this.history.id === 0) this.#sessions.drop();
    if (sent === 0 && !call.isUncertain) {
      call.slot?.release();
      call.slot = undefined;
    }
    if (this.history.learn(sent, error.historyId)) {
      this.#sessions.drop();
      this.#servers.forgetIndex();
    }
    // Back off if one address keeps leading to different clusters.
    return ++call.historyRejections === 1;
  }

  /** Moves a call to the current history, or throws if its numbers or an earlier attempt tie it to another one. */
  #enterHistory(call: Call): void {
    const { epoch, id } = this.history;
    if (call.isUncertain || call.request.epoch !== undefined) throw call.finalError(new HistoryChangedError(id));
    call.slot?.release();
    call.slot = undefined;
    call.epoch = epoch;
  }

  /** Waits for a slot until the call's deadline. If the call has none afterwards, it tries again. */
  async #waitForSlot(call: Call): Promise<void> {
    const { deadline, timeoutMs, signal } = call;
    this.#checkOpen(signal);
    let reason = '';
    const slotFree = this.#sessions.wait(call).catch((error: unknown) => {
      if (!(error instanceof RaftError) || error.code !== 'RAFT_TIMEOUT') throw error;
      reason = error.message;
    });
    await this.#pauses.wait(deadline - this.#options.clock.now(), signal, slotFree);
    this.#sessions.stopWaiting(call);
    this.#checkOpen(signal);
    if (this.#options.clock.now() < deadline) return;
    const isOpen = this.#sessions.id !== undefined;
    if (isOpen) reason = 'one of the 1024 commands for which the cluster keeps results has not ended';
    reason ||= ['no server has opened a session', this.#sessionError].filter(Boolean).join(': ');
    throw new TimeoutError(`not done within ${timeoutMs} ms: ${reason}`);
  }

  /** Milliseconds for further attempts. Throws the call's error if it has to end. */
  #timeLeft(call: Call): number {
    try {
      this.#checkOpen(call.signal);
    } catch (error) {
      throw call.finalError(error as RaftError);
    }
    const leftMs = call.deadline - this.#options.clock.now();
    if (leftMs > 0) return leftMs;
    const limitMs = call.timeoutMs + (-leftMs >= call.overtimeMs ? call.overtimeMs : 0);
    throw call.finalError(new TimeoutError(`not done within ${limitMs} ms: ${call.reason}`));
  }

  /** Sends the request once, for a part of the time that is left. */
  #attempt(address: string, call: Call, leftMs: number, historyId: number): Promise<Uint8Array> {
    const timeoutMs = call.mayRepeat ? Math.min(leftMs, Math.max(minAttemptMs, leftMs / 2)) : leftMs;
    const { request, signal, slot } = call;
    if (this.#servers.isUntried(address)) {
      return this.#reach(address, Math.min(reachTimeoutMs, timeoutMs), signal).then(() =>
        this.#attempt(address, call, Math.max(1, call.deadline - this.#options.clock.now()), historyId),
      );
    }
    // If no server has led so far, the leader may be reachable from one of them but not from here.
    const mustForward = call.failures >= this.#servers.count || this.#servers.isRelay(address);
    const forward = mustForward && canForward.has(request.type);
    const payload = request.encode({ timeoutMs: leftMs, session: slot?.position, forward, historyId });
    return this.#servers.channel(address).request(payload, {
      timeoutMs,
      // An answer that is arriving may take the whole time of the call: starting again at another server would take longer.
      receivingTimeoutMs: leftMs,
      movingTimeoutMs: leftMs + call.overtimeMs,
      signal,
      onLateAnswer: slot && ((answer) => call.answeredLate(answer, address)),
    });
  }

  /**
   * Prepares the next attempt, or throws the call's error. Returns the pause before it, if there is one, which ends early
   * with a late answer.
   */
  #failed(
    address: string,
    call: Call,
    { error, maybeDone }: Extract<KvResponse, { type: 'error' }>,
  ): Promise<Answer | undefined> | undefined {
    const { request, signal, slot } = call;
    if (request.kind !== 'read') call.isUncertain ||= isMaybeDone(error, maybeDone);
    if (error.code === 'RAFT_SESSION_EXPIRED' && slot !== undefined) {
      slot.expireSession();
      // A new session would do the command again, so no attempt in the old one may have succeeded.
      if (call.isUncertain || ++call.lostSessions === maxLostSessions) throw call.finalError(error);
      slot.release();
      call.slot = undefined;
      call.failures = 0;
      return undefined;
    }
    const decision = decideRetry(error, call.isUncertain, call.mayRepeat);
    if (decision.type === 'fail') throw call.finalError(decision.error);
    call.reason = error.message;
    if (request.type === 'openSession') this.#sessionError = error.message;
    const lateAnswer = call.expectLateAnswer(address);
    if (decision.where === 'elsewhere') this.#servers.switchFrom(address, decision.hint);
    const pauseMs = this.#pauseMs(call.failures++, decision.where);
    // Closing and aborting end a pause only if they come after its start.
    if (pauseMs === 0 || this.#isClosed || signal?.aborted === true) return undefined;
    const pause = this.#pauses.wait(Math.min(pauseMs, call.deadline - this.#options.clock.now()), signal, lateAnswer);
    return Promise.race([lateAnswer, pause.then(() => undefined)]);
  }

  /** Makes sure that a server answers before a change is sent to it: without an answer the outcome of the change would be unknown. */
  async #reach(address: string, timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    try {
      await this.#sendOnce(address, statusRequest, timeoutMs, signal);
      this.#servers.setReached(address);
    } catch (error) {
      if (!(error instanceof ChannelError) || error.code === 'RAFT_ABORTED') throw error;
      throw new ChannelError('RAFT_CHANNEL_LOST', `${address} is not reached from here: ${error.message}`, 'no');
    }
  }

  async #sendOnce(
    address: string,
    request: PreparedRequest,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<KvResponse> {
    const historyId = request.epoch === undefined || this.history.id === 0 ? undefined : this.history.id;
    const answer = await this.#servers
      .channel(address)
      .request(request.encode({ timeoutMs, historyId }), { timeoutMs, signal });
    return decodeAnswer(answer, address, request);
  }

  /** Tries every server once without a pause. Later attempts, and those at a server that is only busy, wait longer each time. */
  #pauseMs(failures: number, where: 'here' | 'elsewhere'): number {
    const { backoffMs, random } = this.#options;
    const step = where === 'here' ? failures : failures + 1 - this.#servers.count;
    if (step < 0) return 0;
    return Math.min(backoffMs.max, backoffMs.min * 2 ** Math.min(step, 30)) * (0.5 + random() / 2);
  }

  /** Throws {@link AbortedError}. At this point no attempt is in flight. */
  #checkOpen(signal: AbortSignal | undefined): void {
    if (this.#isClosed) throw new AbortedError('the client was closed');
    if (signal?.aborted === true) throw new AbortedError('the call was aborted', { cause: signal.reason });
  }
}
