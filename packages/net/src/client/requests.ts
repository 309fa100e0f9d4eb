import { BusyMap, ChannelError, onAbort } from '@raft/core';
import type { Address, ChannelErrorCode, ChannelFailure, Clock, RequestOptions, Timer } from '@raft/core';
import type { EncodedCall } from '@raft/proto';
import { LateAnswers } from './late-answers.js';
import { maxBatchCalls } from '../server/call-batch.js';
import { targetEnvelopeBytes } from '../limits.js';

const defaultTimeoutMs = 5000;
/** Deadlines are checked no more often than this. */
const deadlineStepMs = 5;
/** While an answer is arriving after its request's deadline, it is checked this often whether it still is. */
const receivingStepMs = 100;
/** A request of so many bytes may take much of its time to cross a slow link. */
const longRequestBytes = 32 * 1024;
/** Signs of life do not show whether a request still arrives, so it gets no more time than a link of 256 kbit/s needs. */
const slowestBytesPerMs = 32;
/** A long message that has not moved for this long stands still. After a request, this is the time for its answer. */
const standstillMs = 5000;
/** Pings and their answers take less than this in that time. */
const minMovedBytes = 1024;
/** A server sends longer answers in order as the link has room, and shorter ones overtake them. */
const shortAnswerBytes = 4096;
const noPayload = new Uint8Array(0);

interface Counts {
  readonly bytes: number;
  readonly reports: number;
}

interface Progress {
  /** What the link had received when it last moved, or else at the first look. */
  counts: Counts;
  movedAt: number;
  /** A later request was answered first, so this one has arrived. */
  hasArrived: boolean;
  /** A later request got a long answer first. */
  isOvertaken: boolean;
}

interface Request {
  readonly id: number;
  /** Emptied once the request is taken, to free its memory. */
  payload: Uint8Array;
  deadline: number;
  /** Applies while something long may be crossing the link. */
  readonly lastDeadline: number;
  /** Applies while something long is seen to move. */
  readonly movingDeadline: number;
  /** From then on the link is watched for this request: it takes two looks to see that something moves. */
  readonly watchFrom: number;
  progress: Progress | undefined;
  readonly timeoutMs: number;
  readonly onLateAnswer: RequestOptions['onLateAnswer'];
  readonly resolve: (answer: Uint8Array) => void;
  readonly reject: (error: ChannelError) => void;
  /** Stops listening to the caller's signal. */
  stopListening: (() => void) | undefined;
  /** Whether the server may have received the request. */
  delivered: 'no' | 'maybe';
  /** Of a long request: the bytes that the connection had received when it was sent, and when it has surely arrived. */
  upload: { readonly receivedBefore: number; readonly endsAt: number } | undefined;
}

export interface RequestsContext {
  readonly address: Address;
  readonly clock: Clock;
  /** What a request counts in `queuedBytes` beside its payload. */
  readonly headerBytes: number;
  /** Whether an answer is arriving. */
  readonly isReceiving: () => boolean;
  /** Bytes that the connection has received. A server sends some regularly while a long request arrives. */
  readonly receivedBytes?: (() => number | undefined) | undefined;
  /** Grows when the server reports that a long request is arriving. Default: `receivedBytes`. */
  readonly receivedReports?: (() => number) | undefined;
  /** There is a cancellation to send. */
  readonly wake: () => void;
}

/** The requests of a client's channel, from the call to the answer. */
export class Requests {
  readonly #context: RequestsContext;
  /** The requests in flight by id, oldest first. */
  readonly #requests = new BusyMap<number, Request>();
  readonly #late = new LateAnswers();
  /** The requests that are not taken yet. Some may have ended in the meantime. */
  #queue: Request[] = [];
  #queuedBytes = 0;
  /** Calls that cancel requests whose answers are no longer needed. */
  #cancels: EncodedCall[] = [];
  #lastId = 0;
  /** The highest id that was answered since deadlines were last checked; the same for long answers. */
  #answeredId = 0;
  #longAnsweredId = 0;
  #timer: { readonly at: number; readonly handle: Timer } | undefined;

  constructor(context: RequestsContext) {
    this.#context = context;
  }

  get size(): number {
    return this.#requests.size;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  add(payload: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    const {
      timeoutMs = defaultTimeoutMs,
      receivingTimeoutMs = timeoutMs,
      movingTimeoutMs,
      signal,
      onLateAnswer,
    } = options;
    return new Promise((resolve, reject) => {
      const now = this.#context.clock.now();
      const request: Request = {
        id: ++this.#lastId,
        payload,
        deadline: now + timeoutMs,
        lastDeadline: now + receivingTimeoutMs,
        movingDeadline: now + (movingTimeoutMs ?? 0),
        watchFrom: movingTimeoutMs === undefined ? Infinity : now + Math.min(timeoutMs, receivingTimeoutMs / 2),
        progress: undefined,
        timeoutMs,
        onLateAnswer,
        resolve,
        reject,
        stopListening: undefined,
        delivered: 'no',
        upload: undefined,
      };
      if (signal !== undefined)
        request.stopListening = onAbort(signal, () => this.#fail(request, 'RAFT_ABORTED', 'the request was aborted'));
      this.#requests.set(request.id, request);
      this.#queue.push(request);
      this.#queuedBytes += payload.length + this.#context.headerBytes;
      this.#setTimer(Math.min(request.deadline, request.watchFrom));
    });
  }

  /** Takes the calls for the next message, which counts them as sent; undefined if there are none. */
  take(): EncodedCall[] | undefined {
    const calls = this.#cancels.splice(0, maxBatchCalls);
    let bytes = 0;
    let taken = 0;
    for (const request of this.#queue) {
      if (bytes >= targetEnvelopeBytes || calls.length === maxBatchCalls) break;
      taken++;
      if (!this.#requests.has(request.id)) continue;
      const { id, payload } = request;
      bytes += payload.length + this.#context.headerBytes;
      calls.push({ id, payload });
      request.payload = noPayload;
      request.delivered = 'maybe';
      if (payload.length >= longRequestBytes) {
        const { clock, receivedBytes } = this.#context;
        const endsAt = clock.now() + payload.length / slowestBytesPerMs;
        request.upload = { receivedBefore: receivedBytes?.() ?? Infinity, endsAt };
      }
    }
    this.#queuedBytes -= bytes;
    this.#queue = taken === this.#queue.length ? [] : this.#queue.slice(taken);
    return calls.length > 0 ? calls : undefined;
  }

  /** Without a payload the server has refused the request, and `error` says why. */
  receive(id: number, payload: Uint8Array | undefined, error: string | undefined): void {
    if (id > this.#answeredId) this.#answeredId = id;
    if ((payload?.length ?? 0) > shortAnswerBytes) this.#longAnsweredId = Math.max(this.#longAnsweredId, id);
    // The caller may have stopped waiting, so that the id is unknown.
    const request = this.#requests.get(id);
    if (request !== undefined) this.#settle(request);
    else if (payload !== undefined) this.#late.receive(id, payload);
    if (payload !== undefined) request?.resolve(payload);
    else request?.reject(new ChannelError('RAFT_CHANNEL_REFUSED', error ?? 'refused', 'maybe'));
  }

  /** The connection is lost, or there is none. */
  failAll(code: ChannelErrorCode, message: string, failure?: ChannelFailure): void {
    for (const request of this.#requests.values()) {
      this.#settle(request);
      request.reject(new ChannelError(code, message, request.delivered, { failure }));
    }
    this.#queue = [];
    this.#cancels = [];
    this.#late.clear();
    this.#timer?.handle.cancel();
    this.#timer = undefined;
  }

  /** Fails a request early and cancels it at the server. */
  #fail(request: Request, code: ChannelErrorCode, message: string, failure?: ChannelFailure): void {
    const { id, lastDeadline, onLateAnswer, delivered } = request;
    this.#settle(request);
    request.reject(new ChannelError(code, message, delivered, { failure }));
    if (delivered === 'no') return;
    if (code === 'RAFT_TIMEOUT' && onLateAnswer !== undefined)
      return this.#late.expect(id, lastDeadline, this.#context.clock.now(), onLateAnswer);
    this.#cancels.push({ id, payload: noPayload, cancel: true });
    this.#context.wake();
  }

  #settle(request: Request): void {
    this.#requests.delete(request.id);
    if (request.delivered === 'no') this.#queuedBytes -= request.payload.length + this.#context.headerBytes;
    request.payload = noPayload;
    request.stopListening?.();
  }

  /** One timer serves all requests: it runs at the earliest deadline. */
  #setTimer(at: number): void {
    if (at === Infinity || (this.#timer !== undefined && this.#timer.at <= at)) return;
    this.#timer?.handle.cancel();
    this.#timer = { at, handle: this.#context.clock.setTimer(at, () => this.#onDeadline()) };
  }

  #onDeadline(): void {
    this.#timer = undefined;
    const { address, clock, receivedBytes, receivedReports } = this.#context;
    const now = clock.now();
    const bytes = receivedBytes?.() ?? 0;
    const counts = { bytes, reports: receivedReports?.() ?? bytes };
    const isReceiving = this.#context.isReceiving();
    let isSending = false;
    let next = Infinity;
    for (const request of this.#requests.values()) {
      // To repeat a long request while its server is alive would only fill the link. Later ones wait behind it.
      const { upload, watchFrom } = request;
      isSending ||= upload !== undefined && bytes > upload.receivedBefore && now < upload.endsAt;
      const isMoving = watchFrom <= now && now - this.#movedAt(request, counts, isReceiving, isSending) < standstillMs;
      if (request.deadline <= now && (isMoving || isReceiving || isSending)) {
        request.deadline = Math.min(isMoving ? request.movingDeadline : request.lastDeadline, now + receivingStepMs);
      }
      if (request.deadline > now) next = Math.min(next, request.deadline, watchFrom > now ? watchFrom : Infinity);
      else if (isMoving)
        this.#fail(
          request,
          'RAFT_TIMEOUT',
          `bytes were still moving to or from ${address}: raise the timeout`,
          'stillMoving',
        );
      else this.#fail(request, 'RAFT_TIMEOUT', `${address} gave no answer within ${Math.round(request.timeoutMs)} ms`);
    }
    this.#answeredId = 0;
    this.#longAnsweredId = 0;
    this.#setTimer(Math.max(next, now + deadlineStepMs));
  }

  /**
   * Looks at the link, and returns when it last moved something that the request may be waiting for. Whose answer is
   * arriving shows only at its end. But once a later request gets a long answer first, the link is not what holds this one up.
   */
  #movedAt(request: Request, counts: Counts, isReceiving: boolean, isSending: boolean): number {
    const { progress } = request;
    if (progress === undefined) {
      request.progress = { counts, movedAt: -Infinity, hasArrived: false, isOvertaken: false };
      return -Infinity;
    }
    progress.hasArrived ||= this.#answeredId > request.id;
    progress.isOvertaken ||= this.#longAnsweredId > request.id;
    const { bytes, reports } = progress.counts;
    const hasMoved =
      (isReceiving && counts.bytes - bytes >= minMovedBytes) ||
      (isSending && !progress.hasArrived && counts.reports > reports);
    if (hasMoved && !progress.isOvertaken) {
      progress.counts = counts;
      progress.movedAt = this.#context.clock.now();
    }
    return progress.movedAt;
  }
}
