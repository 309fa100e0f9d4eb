import { AbortedError, NodeStoppedError, TimeoutError } from '@raft/core';
import type { CallOptions, RaftError } from '@raft/core';
import { checkCallOptions } from '@raft/core/internal';
import type { Context } from './shared/context.js';

/** Tracks whether a member has caught up since it joined, and the callers of `ready`. */
export class Readiness {
  /** Whether this node has caught up since it last became a member. */
  isReady = false;
  readonly #context: Context;
  readonly #waiters = new Set<(error?: RaftError) => void>();
  #isChecking = false;
  #isClosed = false;

  constructor(context: Context) {
    this.#context = context;
  }

  async wait(options: CallOptions, waitingFor: () => string): Promise<void> {
    const { timeoutMs, signal } = checkCallOptions(options);
    const { clock, wake } = this.#context;
    if (this.#isClosed) throw stopped();
    return new Promise((resolve, reject) => {
      const expire = (): void => end(new TimeoutError(`not ready after ${timeoutMs} ms: waiting for ${waitingFor()}`));
      const abort = (): void => end(new AbortedError('the call was aborted', { cause: signal?.reason }));
      const timer = timeoutMs === undefined ? undefined : clock.setTimer(clock.now() + timeoutMs, expire);
      const end = (error?: RaftError): void => {
        timer?.cancel();
        signal?.removeEventListener('abort', abort);
        this.#waiters.delete(end);
        if (error === undefined) resolve();
        else reject(error);
      };
      this.#waiters.add(end);
      signal?.addEventListener('abort', abort);
      if (signal?.aborted === true) abort();
      wake();
    });
  }

  /** Called in every step in which this node is a member and has a leader. */
  step(): void {
    if (!this.#isChecking && (!this.isReady || this.#waiters.size > 0)) void this.#check();
  }

  async #check(): Promise<void> {
    const { node, timing } = this.#context;
    const waiters = [...this.#waiters];
    this.#isChecking = true;
    try {
      await node.barrier({ timeoutMs: timing.deadMs });
      this.isReady = true;
      for (const end of waiters) end();
    } catch {
      // The leader has changed or this node is still behind. The next step tries again.
    }
    this.#isChecking = false;
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#waiters) end(stopped());
  }
}

const stopped = (): RaftError => new NodeStoppedError('the node is stopping');
