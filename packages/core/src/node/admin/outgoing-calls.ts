import { onAbort } from '../../util/abort.js';
import { calleeTimeoutMs } from '../../util/callee-timeout.js';
import type { Clock, Random } from '../../clock.js';
import type { RaftError } from '../../errors.js';
import type { NodeId } from '../../types.js';
import { errorOf } from './frames.js';
import type { AdminRequest, RequestFrame, ResponseFrame, Ticket } from './frames.js';

/** High enough to avoid collisions with the ids of the Raft core's own ReadIndex requests. */
const FIRST_ID = 2 ** 52;

export type CallOutcome =
  | { readonly kind: 'result'; readonly value: unknown }
  | { readonly kind: 'error'; readonly error: RaftError }
  /** The member's version does not support administrative calls. The request was not sent. */
  | { readonly kind: 'unsupported' }
  /** The member does not respond, or the caller has given up. The request may have run if `onSent` was called. */
  | { readonly kind: 'noResponse' };

export interface OutgoingOptions {
  /** The caller's deadline. The member gets slightly less time, so that its more specific error arrives first. */
  readonly deadline: number;
  readonly signal: AbortSignal;
  /** Polled until the request is sent. The call ends when it returns false. */
  isWanted?(): boolean;
  onSent?(): void;
  /** Called, perhaps repeatedly, once the member has reported that it is ready. */
  onReady?(): void;
}

export interface OutgoingHost {
  readonly clock: Clock;
  readonly random: Random;
  /** Number of consecutive retransmissions without a response after which a member counts as unreachable. */
  maxMisses(): number;
  send(to: NodeId, id: number, frame: RequestFrame): void;
}

interface OutgoingCall {
  readonly id: number;
  readonly to: NodeId;
  readonly request: AdminRequest;
  readonly options: OutgoingOptions;
  ticket: Ticket | undefined;
  misses: number;
  end(outcome: CallOutcome): void;
}

/** The client side of {@link MemberCalls}. Fetches a ticket, then retransmits the request until it completes. */
export class OutgoingCalls {
  readonly #host: OutgoingHost;
  readonly #calls = new Map<number, OutgoingCall>();
  #nextId: number | undefined;

  constructor(host: OutgoingHost) {
    this.#host = host;
  }

  get isIdle(): boolean {
    return this.#calls.size === 0;
  }

  call(to: NodeId, request: AdminRequest, options: OutgoingOptions): Promise<CallOutcome> {
    if (options.signal.aborted) return Promise.resolve({ kind: 'noResponse' });
    // Start at a random id, so that a restarted process does not accept responses meant for the previous one.
    this.#nextId ??= FIRST_ID + Math.floor(this.#host.random() * 2 ** 48);
    const id = this.#nextId++;
    return new Promise((resolve) => {
      const unwatch = onAbort(options.signal, () => this.#giveUp(call));
      const end = (outcome: CallOutcome): void => {
        this.#calls.delete(id);
        unwatch();
        resolve(outcome);
      };
      const call: OutgoingCall = { id, to, request, options, ticket: undefined, misses: 0, end };
      this.#calls.set(id, call);
      this.#transmit(call);
    });
  }

  /** `frame` is undefined for a plain ReadIndexResponse. Returns whether the response belongs to one of these calls. */
  receive(from: NodeId, id: number, frame: ResponseFrame | undefined): boolean {
    const call = this.#calls.get(id);
    if (call?.to !== from) return false;
    if (call.ticket === undefined) this.#receiveTicket(call, frame);
    else if (frame?.kind === 'result') call.end(frame);
    else if (frame?.kind === 'error') call.end({ kind: 'error', error: errorOf(frame) });
    else if (frame?.kind === 'pending') {
      call.misses = 0;
      if (frame.isReady) call.options.onReady?.();
    }
    return true;
  }

  /** Counts retransmissions instead of time, so that a pause of this process is not blamed on the other member. */
  tick(): void {
    for (const call of this.#calls.values()) {
      const isUnwanted = call.ticket === undefined && call.options.isWanted?.() === false;
      if (isUnwanted || ++call.misses > this.#host.maxMisses()) this.#giveUp(call);
      else this.#transmit(call);
    }
  }

  #receiveTicket(call: OutgoingCall, frame: ResponseFrame | undefined): void {
    if (frame === undefined) return call.end({ kind: 'unsupported' });
    if (frame.kind !== 'ticket') return;
    call.ticket = frame.ticket;
    call.misses = 0;
    call.options.onSent?.();
    this.#transmit(call);
  }

  #transmit({ id, to, request, ticket, options }: OutgoingCall): void {
    if (ticket === undefined) return this.#host.send(to, id, { kind: 'hello' });
    const timeoutMs = calleeTimeoutMs(options.deadline - this.#host.clock.now());
    this.#host.send(to, id, { kind: 'call', ticket, request, timeoutMs });
  }

  #giveUp(call: OutgoingCall): void {
    if (call.ticket !== undefined) this.#host.send(call.to, call.id, { kind: 'cancel' });
    call.end({ kind: 'noResponse' });
  }
}
