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
import { checkTimeout } from '../check-timeout.js';
import { protoRequest } from '../wire/request.js';
import type { ClusterResponse, ErrorResponse } from '../wire/response.js';
import { Batch, Batcher, type Command } from './batch.js';
import { BatchSupport } from './batch-support.js';
import { ClientCall, type Part, partsByOutcome, singleParts } from './call.js';
import { Discovery, reachTimeoutMs } from './discovery.js';
import { KnownHistory } from './known-history.js';
import { type ClientOptions, resolveClientOptions, type ResolvedClientOptions } from './options.js';
import { Pauses } from './pauses.js';
import {
  type Answer,
  type AnswerOf,
  decodeServerResponse,
  isBatchAnswer,
  isError,
  type PreparedRequest,
  type Protocol,
  statusRequest,
} from './request.js';
import { decideRetry, isMaybeDone, isRefusedCall, isRefusedRequest } from './retry.js';
import { Servers } from './servers.js';
import { Sessions } from './sessions.js';
import { callOptionNames, noOptions, warnUnknownOptions } from './unknown-options.js';

/**
 * Minimum attempt timeout in milliseconds. An idempotent request fails over after half of its remaining time without a
 * response, but no sooner than this.
 */
const minAttemptMs = 100;

/** Maximum sessions that one command may lose, in case the cluster keeps expiring them immediately. */
const maxLostSessions = 3;

/** Requests other than commands that a follower forwards to its leader when `forward` is set. */
const canForward: ReadonlySet<string> = new Set([
  'openSession',
  'keepSession',
  'closeSession',
  'members',
  'previewMembers',
  'changeMembers',
  'transferLeadership',
]);

const appliedCodes: ReadonlySet<string> = new Set(['RAFT_COMMAND_REJECTED', 'RAFT_RESULT_FORGOTTEN']);

/** Sends calls to the leader, and retries them at other servers until their deadlines. */
export class Dispatcher<Own extends Answer> {
  readonly history: KnownHistory = new KnownHistory();
  readonly servers: Servers;
  readonly options: ResolvedClientOptions;
  readonly #protocol: Protocol<Answer>;
  readonly #sessions: Sessions;
  readonly #discovery: Discovery;
  readonly #pauses: Pauses;
  readonly #batcher = new Batcher((batch, options) =>
    this.#runBatch(this.#newCall(batch, batch.size, options, 'user')),
  );
  readonly #batchSupport: BatchSupport;
  #inFlight = 0;
  #isClosed = false;
  /** The last error from an attempt to open a session. */
  #sessionError = '';

  /** Connects lazily on the first call. Throws {@link InvalidArgumentError} for invalid options. */
  constructor(options: ClientOptions, protocol: Protocol<Own>) {
    this.options = resolveClientOptions(options);
    this.servers = new Servers(options.peers, options.connector, options.token);
    this.#protocol = protocol;
    const { clock, keepAliveMs, timeoutMs } = this.options;
    this.#pauses = new Pauses(clock);
    this.#batchSupport = new BatchSupport(clock, protocol);
    this.#discovery = new Discovery(this.servers, this.options, (address, callOptions) =>
      this.callServer(address, statusRequest, callOptions),
    );
    this.#sessions = new Sessions({
      clock,
      keepAliveMs,
      open: async () => {
        const request = { type: 'openSession', encode: protoRequest({ openSession: {} }), kind: 'read' } as const;
        return (await this.call(request, { timeoutMs }, 'own')).id;
      },
      keep: async (id) =>
        this.call(
          { type: 'keepSession', encode: protoRequest({ keepSession: { id } }), kind: 'read' },
          { timeoutMs },
          'own',
        ),
    });
  }

  /**
   * Resolves with the response, or rejects with one of the {@link RaftError}s listed on {@link ClusterClient}. Internal
   * calls (origin `own`) are exempt from `maxInFlight`, because other calls wait for them.
   */
  call<Type extends Own['type'] | ClusterResponse['type']>(
    request: PreparedRequest<Type>,
    options: CallOptions,
    origin: 'user' | 'own' = 'user',
  ): Promise<AnswerOf<Own, Type>> {
    try {
      // Writes are sent in call order. A read may overtake them, since it need not see unacknowledged writes.
      if (request.kind !== 'read') this.#batcher.flush();
      this.#admit(options, origin);
      return this.#run(this.#newCall(request, 1, options, origin)) as Promise<AnswerOf<Own, Type>>;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * Like {@link call}, but the command may share one call with others that are issued in the same tick. Throws
   * synchronously if the options are invalid or the client is at `maxInFlight`.
   */
  submit<Result>(command: Command<Result>, options: CallOptions): Promise<Result> {
    this.#admit(options, 'user');
    try {
      return this.#batcher.add(command, options);
    } catch (error) {
      this.#inFlight--;
      throw error;
    }
  }

  /** Sends a request to one server, without retries. */
  async callServer<Type extends Own['type'] | ClusterResponse['type']>(
    address: string,
    request: PreparedRequest<Type>,
    options: CallOptions,
  ): Promise<AnswerOf<Own, Type>> {
    const { timeoutMs = this.options.timeoutMs, signal } = options;
    checkTimeout(timeoutMs);
    this.#checkOpen(signal);
    const { epoch, id } = this.history;
    if ((request.epoch ?? epoch) !== epoch) throw new HistoryChangedError(id);
    const response = await this.#sendOnce(address, request, timeoutMs, signal);
    if (isError(response)) throw response.error;
    this.#observe(response, request, epoch);
    return response as AnswerOf<Own, Type>;
  }

  /** Resolves after `pauseMs`, or as soon as `signal` is aborted, `unless` resolves or the client is closed. */
  async pause(pauseMs: number, signal?: AbortSignal, unless?: Promise<unknown>): Promise<void> {
    if (!this.#isClosed && signal?.aborted !== true) await this.#pauses.wait(pauseMs, signal, unless);
  }

  /** Warns about properties of `options` that are not `known`. */
  checkOptions(method: string, options: object, known: readonly string[] = callOptionNames): void {
    if (options !== noOptions) warnUnknownOptions(this.options.logger, method, options, known);
  }

  get sessionId(): LogIndex | undefined {
    return this.#sessions.id;
  }

  /** Closes the session so that the cluster can discard its results. In-flight commands lose their session. */
  async endSession(timeoutMs: number): Promise<void> {
    this.#batcher.flush();
    const { id } = this.#sessions;
    this.#sessions.close();
    if (id === undefined) return;
    const request = { type: 'closeSession', encode: protoRequest({ closeSession: { id } }), kind: 'read' } as const;
    await this.call(request, { timeoutMs }, 'own');
  }

  close(): void {
    this.#isClosed = true;
    this.#sessions.close();
    this.#discovery.close();
    this.servers.close();
    this.#pauses.endAll();
  }

  #newCall(request: PreparedRequest, size: number, options: CallOptions, origin: 'user' | 'own'): ClientCall {
    const { timeoutMs: givenMs, signal } = options;
    const timeoutMs = givenMs ?? this.options.timeoutMs;
    const overtimeMs = givenMs === undefined ? this.options.movingTimeoutMs - timeoutMs : 0;
    const call = new ClientCall(request, size, timeoutMs, overtimeMs, this.options.clock.now() + timeoutMs, signal);
    call.admitted = origin === 'user' ? size : 0;
    call.epoch = request.epoch ?? this.history.epoch;
    return call;
  }

  #runBatch(call: ClientCall, response?: Answer): void {
    this.#run(call, response).catch((error: unknown) => (call.request as Batch).reject(error));
  }

  /**
   * Makes attempts until one succeeds, starting from the `response` to an earlier attempt if there is one. A batch
   * resolves its callers itself, and is split if its commands cannot continue together.
   *
   * A call that succeeds on its first attempt awaits only the channel's promise. Each additional promise would add
   * about 10% to the cost of a call.
   */
  async #run(call: ClientCall, response?: Answer): Promise<Answer | void> {
    const { request } = call;
    try {
      for (;;) {
        if (response !== undefined) {
          if (!isError(response)) return this.#finish(call, response);
          if (call.size > 1 && isRefusedRequest(response.error)) return this.#splitRefused(call, response.error);
          const pause = this.#failed(call, response);
          response = pause && (await pause);
          continue;
        }
        while (request.kind === 'command' && this.options.sessions && call.slot === undefined) {
          call.slot = this.#sessions.takeSlot(call.size);
          if (call.slot === undefined) await this.#waitForSlot(call);
        }
        if (call.epoch !== this.history.epoch) {
          this.#enterHistory(call);
          continue;
        }
        const leftMs = this.#timeLeft(call);
        const address = this.servers.target;
        if (call.size > 1 && !this.#batchSupport.check(this.servers.channel(address), this.options.timeoutMs)) {
          return this.#split(call, singleParts(call.size));
        }
        call.address = address;
        call.historyId = this.history.id;
        try {
          const attempt = this.#attempt(call, leftMs);
          const answer = await (call.lateAnswer === undefined ? attempt : Promise.race([attempt, call.lateAnswer]));
          response = 'type' in answer ? answer : decodeServerResponse(this.#protocol, answer, address, request);
          if (!isError(response)) this.#discovery.onAnswer(address);
        } catch (error) {
          if (!(error instanceof RaftError)) throw error;
          response = { type: 'error', error, maybeDone: false } as ErrorResponse;
        }
      }
    } finally {
      call.slot?.release();
      this.#inFlight -= call.admitted;
    }
  }

  #finish(call: ClientCall, answer: Answer): Answer {
    const { request, epoch } = call;
    if (!(request instanceof Batch)) this.#observe(answer, request, epoch);
    else if (isBatchAnswer(answer) && answer.answers.some(isError)) this.#split(call, partsByOutcome(answer));
    else request.resolve(answer, this.#protocol, this.history, epoch);
    return answer;
  }

  /** Replaces a batch's call with one call for each part, in order. The parts take over its slots. */
  #split(call: ClientCall, parts: readonly Part[]): void {
    for (const { from, to, response } of parts) this.#runBatch(call.part(from, to), response);
    call.slot = undefined;
    call.admitted = 0;
  }

  /**
   * Retries the commands of a refused batch one by one. The server may have been downgraded, or the batch may exceed a
   * message size limit. If it was the response that exceeded the limit, the commands have been applied.
   */
  #splitRefused(call: ClientCall, error: ChannelError): void {
    if (error.delivered === 'maybe') {
      if (!this.#isClosed) this.#batchSupport.forget(this.servers.channel(call.address));
      call.isUncertain = true;
      if (!call.isRetrySafe) throw call.finalError(error);
    }
    call.lastError = error;
    this.#split(call, singleParts(call.size));
  }

  #admit({ timeoutMs }: CallOptions, origin: 'user' | 'own'): void {
    checkTimeout(timeoutMs ?? this.options.timeoutMs);
    if (origin === 'own') return;
    if (this.#inFlight >= this.options.maxInFlight) {
      throw new OverloadedError(
        `too many calls in flight (maxInFlight is ${this.#inFlight}); wait for some to complete`,
      );
    }
    this.#inFlight++;
  }

  /** Records the log indexes in the response to a request that was sent in `epoch`. */
  #observe(answer: Answer, { scope, scopes }: PreparedRequest, epoch: number): void {
    const known = answer as ClusterResponse;
    if (known.type === 'members' || known.type === 'changeMembers') this.history.note(epoch, known.membership.index);
    else if (known.type === 'status') this.history.note(epoch, known.status.membership.index);
    else this.#protocol.observe(answer, this.history, epoch, scope, scopes);
  }

  /** Handles the rejection of an attempt for its history id. Returns whether to retry immediately. */
  #learnHistory(call: ClientCall, error: HistoryChangedError): boolean {
    const sent = call.historyId;
    // The history id matched, so the server rejected a log index in the request.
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
      this.servers.forgetIndex();
    }
    // Back off if one address keeps leading to different clusters.
    return ++call.historyRejections === 1;
  }

  /** Moves a call to the current history. Throws if its log indexes or an earlier attempt tie it to another one. */
  #enterHistory(call: ClientCall): void {
    const { epoch, id } = this.history;
    if (call.isUncertain || call.request.epoch !== undefined) throw call.finalError(new HistoryChangedError(id));
    call.slot?.release();
    call.slot = undefined;
    call.epoch = epoch;
  }

  /** Waits for a session slot until the call's deadline. May return without one, in which case the caller retries. */
  async #waitForSlot(call: ClientCall): Promise<void> {
    const { deadline, timeoutMs, signal } = call;
    this.#checkOpen(signal);
    let reason = '';
    const slotFree = this.#sessions.wait(call).catch((error: unknown) => {
      if (!(error instanceof RaftError) || error.code !== 'RAFT_TIMEOUT') throw error;
      reason = error.message;
    });
    await this.#pauses.wait(deadline - this.options.clock.now(), signal, slotFree);
    this.#sessions.stopWaiting(call);
    this.#checkOpen(signal);
    if (this.options.clock.now() < deadline) return;
    const isOpen = this.#sessions.id !== undefined;
    if (isOpen) reason = 'the session is at its limit of 1024 commands, and the oldest has not completed';
    reason ||= ['could not open a session', this.#sessionError].filter(Boolean).join(': ');
    throw new TimeoutError(`timed out after ${timeoutMs} ms: ${reason}`, { reason });
  }

  /** Returns the milliseconds left for further attempts. Throws if the call is aborted or past its deadline. */
  #timeLeft(call: ClientCall): number {
    try {
      this.#checkOpen(call.signal);
    } catch (error) {
      throw call.finalError(error as RaftError);
    }
    const leftMs = call.deadline - this.options.clock.now();
    if (leftMs > 0) return leftMs;
    const limitMs = call.timeoutMs + (-leftMs >= call.overtimeMs ? call.overtimeMs : 0);
    const reason = call.lastError?.message ?? 'no server was contacted';
    throw call.finalError(
      new TimeoutError(`timed out after ${limitMs} ms: ${reason}`, { reason, cause: call.lastError }),
    );
  }

  /** Makes one attempt. An idempotent request gets only part of the remaining time, to allow for failover. */
  #attempt(call: ClientCall, leftMs: number): Promise<Uint8Array> {
    const { request, signal, slot, address, historyId } = call;
    const timeoutMs = call.isRetrySafe
      ? Math.min(leftMs, Math.max(minAttemptMs, request.attemptMs ?? leftMs / 2))
      : leftMs;
    if (this.servers.isUntried(address)) {
      return this.#reach(address, Math.min(reachTimeoutMs, timeoutMs), signal).then(() =>
        this.#attempt(call, Math.max(1, call.deadline - this.options.clock.now())),
      );
    }
    // Every server has failed, so request forwarding: the leader may be reachable from a follower but not from here.
    const mustForward = call.failures >= this.servers.count || this.servers.isRelay(address);
    const forward =
      mustForward && (request.kind === 'command' || request.needsLeader === true || canForward.has(request.type));
    const payload = request.encode({ timeoutMs: leftMs, session: slot?.position, forward, historyId });
    return this.servers.channel(address).request(payload, {
      timeoutMs,
      // Once a response starts arriving, allow it all the remaining time. Restarting on another server would be slower.
      receivingTimeoutMs: leftMs,
      movingTimeoutMs: leftMs + call.overtimeMs,
      signal,
      onLateAnswer:
        slot === undefined && request.attemptMs === undefined
          ? undefined
          : (answer) => call.answeredLate(decodeServerResponse(this.#protocol, answer, address, request)),
    });
  }

  /**
   * Prepares the next attempt, or throws the call's error. Returns the backoff delay, if any, as a promise that
   * resolves early if a late response arrives.
   */
  #failed(call: ClientCall, { error, maybeDone }: ErrorResponse): Promise<Answer | undefined> | undefined {
    if (error instanceof HistoryChangedError && this.#learnHistory(call, error)) return undefined;
    const { request, signal, slot, address } = call;
    // These errors mean that the command was applied, which resolves any uncertainty from earlier attempts.
    if (request.type === 'propose' && appliedCodes.has(error.code)) throw error;
    if (request.kind !== 'read') call.isUncertain ||= isMaybeDone(error, maybeDone);
    if (error.code === 'RAFT_SESSION_EXPIRED' && slot !== undefined) {
      slot.expireSession();
      // A new session cannot deduplicate the command, so retry only if no earlier attempt could have succeeded.
      if (call.isUncertain || ++call.lostSessions === maxLostSessions) throw call.finalError(error);
      slot.release();
      call.slot = undefined;
      call.failures = 0;
      return undefined;
    }
    if (request.needsUpgrade === true && isRefusedCall(error) && ++call.refusals > this.servers.count) {
      const message = `the cluster refused a ${request.type} request; upgrade all servers to a version that supports it (${error.message})`;
      throw call.finalError(new RaftError('RAFT_CHANNEL_REFUSED', message, { cause: error }));
    }
    const decision = decideRetry(error, call.isUncertain, call.isRetrySafe);
    if (decision.type === 'fail') throw call.finalError(decision.error);
    call.lastError = error;
    if (request.type === 'openSession') this.#sessionError = error.message;
    const lateAnswer = call.expectLateAnswer();
    if (decision.where === 'elsewhere') this.servers.switchFrom(address, decision.hint);
    // A request with short attempts has a tight deadline, which the usual backoff could use up.
    const pauseMs = Math.min(this.#pauseMs(call.failures++, decision.where), (request.attemptMs ?? Infinity) / 4);
    // A close or abort interrupts only a delay that has already started, so check for them first.
    if (pauseMs === 0 || this.#isClosed || signal?.aborted === true) return undefined;
    const pause = this.#pauses.wait(Math.min(pauseMs, call.deadline - this.options.clock.now()), signal, lateAnswer);
    return Promise.race([lateAnswer, pause.then(() => undefined)]);
  }

  /** Probes a server before sending it a write, because a write with no response would have an unknown outcome. */
  async #reach(address: string, timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    try {
      await this.#sendOnce(address, statusRequest, timeoutMs, signal);
      this.servers.setReached(address);
    } catch (error) {
      if (!(error instanceof ChannelError) || error.code === 'RAFT_ABORTED') throw error;
      throw new ChannelError('RAFT_CHANNEL_LOST', `${address} is unreachable from this client: ${error.message}`, 'no');
    }
  }

  async #sendOnce(
    address: string,
    request: PreparedRequest,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<Answer> {
    const historyId = request.epoch === undefined || this.history.id === 0 ? undefined : this.history.id;
    const answer = await this.servers
      .channel(address)
      .request(request.encode({ timeoutMs, historyId }), { timeoutMs, signal });
    return decodeServerResponse(this.#protocol, answer, address, request);
  }

  /**
   * Returns the backoff delay. Each server is tried once without delay; later attempts, and retries on a busy server,
   * use exponential backoff with jitter.
   */
  #pauseMs(failures: number, where: 'here' | 'elsewhere'): number {
    const { backoffMs, random } = this.options;
    const step = where === 'here' ? failures : failures + 1 - this.servers.count;
    if (step < 0) return 0;
    return Math.min(backoffMs.max, backoffMs.min * 2 ** Math.min(step, 30)) * (0.5 + random() / 2);
  }

  /** Throws {@link AbortedError}. At this point no attempt is in flight. */
  #checkOpen(signal: AbortSignal | undefined): void {
    if (this.#isClosed) throw new AbortedError('the client was closed');
    if (signal?.aborted === true) throw new AbortedError('the call was aborted', { cause: signal.reason });
  }
}
