import type { NodeId } from '../../types.js';
import type { PendingCall } from '../calls/pending-calls.js';
import { errorFrame } from './frames.js';
import type { AdminRequest, RequestFrame, ResponseFrame } from './frames.js';

/** Maximum number of calls remembered for deduplication. This also limits the number of calls in progress. */
const MAX_REMEMBERED = 256;

/** The remote member that is waiting for a response. Once the call is settled, later outcomes are ignored. */
export interface RemoteCaller extends PendingCall<unknown> {
  readonly from: NodeId;
  /** The signal fires when the member cancels the call or stops retransmitting it. */
  readonly options: { readonly timeoutMs: number; readonly signal: AbortSignal };
  /** Tells the caller that this node is ready for the next phase of the request. */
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
  /** The latest response, which is resent for each duplicate request. */
  response: ResponseFrame;
  misses: number;
}

/**
 * The server side of {@link MemberCalls}. Runs each request at most once, even if it is duplicated or delayed.
 *
 * A request that is missing from the table is either new, or has already run and been forgotten. Its ticket proves that
 * it is new if this process issued the ticket and no call that started since then has been evicted. Any other request
 * is ignored, because a rejection would tell the caller that it did not run, which may be false.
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

  /** Aborts calls that their callers have stopped retransmitting. */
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
