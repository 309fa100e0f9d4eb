import { type ChannelError, RaftError, TimeoutError } from '@raft/core';
import { OutOfOrderError } from '@raft/core/internal';
import { HistoryChangedError } from '../../errors.js';
import type { ErrorResponse } from '../../wire/response.js';
import { assert } from '../assert.js';
import type { ClientCall } from '../call.js';
import type { Lifetime } from '../lifetime.js';
import type { ResolvedClientOptions } from '../options.js';
import { type Part, partsByOutcome, singleParts } from '../parts.js';
import { isBatchAnswer, isError } from '../request.js';
import { decideRetry, isMaybeDone, isRefusedCall, isRefusedRequest } from '../retry-policy.js';
import type { Servers } from '../servers.js';
import { batchUnsupported } from './connection.js';
import { failure, type Links, type Outcome, type Stage } from './stage.js';

/**
 * Minimum attempt timeout in milliseconds. An idempotent request fails over after half of its remaining time without a
 * response, but no sooner than this.
 */
const minAttemptMs = 100;

/** These errors mean that the command was applied, which resolves any uncertainty from earlier attempts. */
const appliedCodes: ReadonlySet<string> = new Set(['RAFT_COMMAND_REJECTED', 'RAFT_RESULT_FORGOTTEN']);

export type RetryOptions = Pick<ResolvedClientOptions, 'backoffMs' | 'random'>;

/**
 * Makes attempts until one succeeds or the deadline passes, and keeps track of whether a write may have been applied.
 * Splits a batch whose commands cannot continue together. Returns an error response only if an earlier stage can recover
 * from it: a changed history, an expired session, or a command that is out of order.
 */
export class RetryStage implements Stage {
  readonly #options: RetryOptions;
  readonly #servers: Pick<Servers, 'count' | 'switchFrom'>;
  readonly #lifetime: Lifetime;
  readonly #links: Links;

  constructor(options: RetryOptions, servers: Pick<Servers, 'count' | 'switchFrom'>, lifetime: Lifetime, links: Links) {
    this.#options = options;
    this.#servers = servers;
    this.#lifetime = lifetime;
    this.#links = links;
  }

  send(call: ClientCall): void {
    // Back off if one address keeps leading to different clusters.
    if (call.historyRejections > 1 && call.lastError instanceof HistoryChangedError) this.#backOff(call, 'here');
    else this.#attempt(call);
  }

  receive(call: ClientCall, outcome: Outcome): void {
    assert(call.timer === undefined, 'a call does not wait while an attempt is in flight');
    call.onLateAnswer = undefined;
    if (isError(outcome)) this.#failed(call, outcome);
    else if (outcome === batchUnsupported) this.#split(call, singleParts(call.size));
    else if (isBatchAnswer(outcome) && outcome.answers.some(isError)) this.#split(call, partsByOutcome(outcome));
    else this.#links.respond(call, outcome);
  }

  /** An idempotent request gets only part of the remaining time, to allow for failover. */
  #attempt(call: ClientCall): void {
    if (call.lateAnswer !== undefined) return this.#useLateAnswer(call);
    const leftMs = call.deadline - this.#lifetime.clock.now();
    const error = this.#lifetime.interruption(call.signal) ?? (leftMs > 0 ? undefined : timeoutError(call, -leftMs));
    if (error !== undefined) return this.#fail(call, error);
    assert(!call.isUncertain || call.isRetrySafe, 'a write that may have been applied is retried only in a session');
    call.attempt++;
    call.leftMs = leftMs;
    call.attemptMs = call.isRetrySafe
      ? Math.min(leftMs, Math.max(minAttemptMs, call.request.attemptMs ?? leftMs / 2))
      : leftMs;
    call.onLateAnswer = this.#useLateAnswer;
    this.#links.send(call);
  }

  /** Abandons the current attempt or backoff in favor of the response to an earlier attempt. */
  readonly #useLateAnswer = (call: ClientCall): void => {
    const answer = call.lateAnswer!;
    call.lateAnswer = undefined;
    call.attempt++;
    call.stopWaiting();
    this.receive(call, answer);
  };

  #failed(call: ClientCall, response: ErrorResponse): void {
    const { error, maybeDone } = response;
    const { request, slot } = call;
    if (call.size > 1 && isRefusedRequest(error)) return this.#splitRefused(call, error);
    if (request.type === 'propose' && appliedCodes.has(error.code)) return this.#links.respond(call, failure(error));
    if (request.kind !== 'read') call.isUncertain ||= isMaybeDone(error, maybeDone);
    // A new client learns the history id from a rejection. Nothing has changed, so a timeout must not report a change.
    if (error instanceof HistoryChangedError && call.historyId === 0)
      call.lastError ??= new TimeoutError(`the first exchange with ${call.address} left no time for the request`);
    else call.lastError = error;
    if (error instanceof HistoryChangedError) {
      call.historyRejections++;
      return this.#links.respond(call, response);
    }
    // The oldest command cannot be out of order. If a server says so anyway, back off as for any overload.
    const isOutOfOrder = error instanceof OutOfOrderError && !call.wasOldest;
    if (slot !== undefined && (isOutOfOrder || error.code === 'RAFT_SESSION_EXPIRED')) {
      return this.#links.respond(call, response);
    }
    if (request.needsUpgrade === true && isRefusedCall(error) && ++call.refusals > this.#servers.count) {
      const message = `the cluster refused a ${request.type} request; upgrade all servers to a version that supports it (${error.message})`;
      return this.#fail(call, new RaftError('RAFT_CHANNEL_REFUSED', message, { cause: error }));
    }
    const decision = decideRetry(error, call.isUncertain, call.isRetrySafe);
    if (decision.type === 'fail') return this.#fail(call, decision.error);
    request.onRetry?.(error);
    if (decision.where === 'elsewhere') this.#servers.switchFrom(call.address, decision.hint);
    this.#backOff(call, decision.where);
  }

  #backOff(call: ClientCall, where: 'here' | 'elsewhere'): void {
    const { request, signal, deadline } = call;
    // A request with short attempts has a tight deadline, which the usual backoff could use up.
    const pauseMs = Math.min(this.#pauseMs(call.failures++, where), (request.attemptMs ?? Infinity) / 4);
    const isDue = pauseMs === 0 || call.lateAnswer !== undefined || this.#lifetime.interruption(signal) !== undefined;
    if (isDue) return this.#attempt(call);
    call.onLateAnswer = this.#useLateAnswer;
    call.timer = this.#lifetime.wakeAt(Math.min(this.#lifetime.clock.now() + pauseMs, deadline), signal, () => {
      call.timer = undefined;
      this.#attempt(call);
    });
  }

  /**
   * Each server is tried once without delay. Later attempts, and retries on a busy server, use exponential backoff with
   * jitter.
   */
  #pauseMs(failures: number, where: 'here' | 'elsewhere'): number {
    const { backoffMs, random } = this.#options;
    const step = where === 'here' ? failures : failures + 1 - this.#servers.count;
    if (step < 0) return 0;
    return Math.min(backoffMs.max, backoffMs.min * 2 ** Math.min(step, 30)) * (0.5 + random() / 2);
  }

  /**
   * Retries the commands of a refused batch one by one. The server may have been downgraded, or the batch may exceed a
   * message size limit. If it was the response that exceeded the limit, the commands have been applied.
   */
  #splitRefused(call: ClientCall, error: ChannelError): void {
    if (error.delivered === 'maybe') {
      call.isUncertain = true;
      if (!call.isRetrySafe) return this.#fail(call, error);
    }
    call.lastError = error;
    this.#split(call, singleParts(call.size));
  }

  /** Replaces a batch's call with one call for each part, in order. */
  #split(call: ClientCall, parts: readonly Part[]): void {
    for (const { from, to, response } of parts) {
      if (response === undefined) this.#attempt(call.part(from, to));
      else this.receive(call.part(from, to), response);
    }
  }

  #fail(call: ClientCall, error: RaftError): void {
    call.onLateAnswer = undefined;
    this.#links.respond(call, failure(call.finalError(error)));
  }
}

function timeoutError({ timeoutMs, overtimeMs, lastError }: ClientCall, lateMs: number): TimeoutError {
  const limitMs = timeoutMs + (lateMs >= overtimeMs ? overtimeMs : 0);
  const reason = lastError?.message ?? 'no server was contacted';
  return new TimeoutError(`timed out after ${limitMs} ms: ${reason}`, { reason, cause: lastError });
}
