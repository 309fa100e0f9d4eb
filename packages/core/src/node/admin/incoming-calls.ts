import type { NodeId } from '../../types.js';
import type { PendingCall } from '../calls/pending-calls.js';
import { errorFrame } from './frames.js';
import type { AdminRequest, RequestFrame, ResponseFrame } from './frames.js';

/** Calls whose outcome is kept for duplicates. This also bounds the calls in progress. */
const MAX_REMEMBERED = 256;

/** The member that waits for a request. Only the first outcome counts. */
export interface RemoteCaller extends PendingCall<unknown> {
  readonly from: NodeId;
  /** The signal fires when the member cancels the call or stops retransmitting it. */
  readonly options: { readonly timeoutMs: number; readonly signal: AbortSignal };
  /** Tells the member that its request is prepared and waits for the member's next step. */
  ready(): void;
}

export interface IncomingHost {
  /** Returns a name that earlier processes of this node have not used. Called once. */
  nameProcess(): string;
  maxMisses(): number;
  serve(request: AdminRequest, caller: RemoteCaller): void;
  send(to: NodeId, id: number, frame: ResponseFrame): void;
}

interface IncomingCall {
  readonly abort: AbortController;
  /** The latest response, which every duplicate gets again. */
  response: ResponseFrame;
  misses: number;
}

/**
 * The serving side of {@link MemberCalls}: runs each request at most once, however often and however late it arrives.
 *
 * A request that is not in the table is new only if the table would still have it had it run. Its ticket proves that:
 * the ticket was issued by this process, and no call that started since then has been evicted. Other requests are
 * ignored, because even a rejection would wrongly claim that they did not run.
 */
export class IncomingCalls {
  readonly #host: IncomingHost;
  /** In the order in which they started. */
  readonly #calls = new Map<string, IncomingCall>();
  #evicted = 0;
  #process: string | undefined;

  constructor(host: IncomingHost) {
    this.#host = host;
  }

  get isIdle(): boolean {
    return ![...this.#calls.values()].some(({ response }) => response.kind === 'pending');
  }

  receive(from: NodeId, id: number, frame: RequestFrame): void {
    const process = (this.#process ??= this.#host.nameProcess());
    if (frame.kind === 'hello') {
      const serial = this.#evicted + this.#calls.size;
      return this.#host.send(from, id, { kind: 'ticket', ticket: { process, serial } });
    }
    const key = `${id} ${from}`;
    const known = this.#calls.get(key);
    if (frame.kind === 'cancel') return known?.abort.abort();
    if (known !== undefined) {
      known.misses = 0;
      this.#host.send(from, id, known.response);
    } else if (frame.ticket.process === process && frame.ticket.serial >= this.#evicted) {
      this.#start(key, from, id, frame);
    }
  }

  /** Aborts the calls of members that have gone away. */
  tick(): void {
    for (const call of this.#calls.values()) {
      if (call.response.kind === 'pending' && ++call.misses > this.#host.maxMisses()) call.abort.abort();
    }
  }

  #start(key: string, from: NodeId, id: number, { request, timeoutMs }: RequestFrame & { kind: 'call' }): void {
    this.#evict();
    const call: IncomingCall = {
      abort: new AbortController(),
      response: { kind: 'pending', isReady: false },
      misses: 0,
    };
    this.#calls.set(key, call);
    const respond = (response: ResponseFrame): void => {
      if (call.response.kind !== 'pending') return;
      call.response = response;
      this.#host.send(from, id, response);
    };
    try {
      this.#host.serve(request, {
        from,
        options: { timeoutMs, signal: call.abort.signal },
        ready: () => respond({ kind: 'pending', isReady: true }),
        resolve: (value) => respond({ kind: 'result', value }),
        reject: (error) => respond(errorFrame(error)),
      });
    } catch (error) {
      respond(errorFrame(error));
    }
  }

  #evict(): void {
    for (const [key, oldest] of this.#calls) {
      if (this.#calls.size < MAX_REMEMBERED) return;
      oldest.abort.abort();
      this.#calls.delete(key);
      this.#evicted++;
    }
  }
}
