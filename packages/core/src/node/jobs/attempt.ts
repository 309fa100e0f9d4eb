// Every kind of job is called here: cron, `once`, `withLock`, and both kinds of `whileLeader`. Their own code decides only
// when to run the job, and what to store.
import { onAbort } from '../../util/abort.js';
import { captureContext, type InContext } from '../../util/async-context.js';
import { AbortedError, TimeoutError } from '../../errors.js';
import type { JobContext } from '../../job.js';
import { isError } from '../../util/realms.js';

export interface AttemptSetup {
  readonly token: number;
  /** Whether the lock or the leader lease is still held. */
  readonly hasLock: () => boolean;
  /** Each of these tells the job to stop. */
  readonly signals?: readonly (AbortSignal | undefined)[];
  /** The async context in which the job was registered. Default: the current one. */
  readonly inContext?: InContext;
}

export interface TimeLimit {
  readonly timeoutMs: number;
  /** Waits until the time has passed or `ended` has settled. */
  wait(ms: number, ended: Promise<unknown>): Promise<void>;
  /** Receives an error that the job throws after its timeout. */
  onLateError(error: unknown): void;
}

type Settled<Result> = { readonly result: Result } | { readonly error: unknown };

export interface Ending<Result = unknown> {
  readonly outcome: 'completed' | 'failed' | 'interrupted';
  /** The job's return value or error. */
  readonly settled: Settled<Result>;
  /** The error to report. Undefined if the job threw only because its signal aborted. */
  readonly failure?: { readonly error: unknown } | undefined;
  /**
   * Whether the outcome is valid even if the lock was revoked without the holder's knowledge. Such an outcome may be
   * recorded under a later lock. Any other must be recorded under the attempt's own lock.
   */
  readonly survivesLoss?: boolean;
  /** Set if the job has timed out and has not stopped. */
  readonly isStillRunning?: boolean;
}

/** How long a job that has timed out gets to clean up, before the next attempt can start. */
const CLEANUP_MS = 2000;

/** One call of a job. Its signal outlives the call, because a job may leave timers or connections running. */
export class Attempt {
  readonly #setup: AttemptSetup;
  readonly #inContext: InContext;
  readonly #controller = new AbortController();
  readonly #unlinks: (() => void)[] = [];
  readonly #used = { signal: false, token: false, sawLoss: false };

  constructor(setup: AttemptSetup) {
    this.#setup = setup;
    this.#inContext = setup.inContext ?? captureContext();
    for (const source of setup.signals ?? []) {
      if (source?.aborted === true) this.abort(source.reason);
      else if (source && !this.signal.aborted) this.#unlinks.push(onAbort(source, () => this.abort(source.reason)));
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  isHeld(): boolean {
    return this.#setup.hasLock() && !this.signal.aborted;
  }

  abort(reason: unknown): void {
    this.unlink();
    this.#inContext(() => this.#controller.abort(reason));
  }

  /** Stops following the setup's signals, which would otherwise keep this attempt in memory. */
  unlink(): void {
    for (const unlink of this.#unlinks.splice(0)) unlink();
  }

  /** Never rejects. */
  async run<Result>(job: (context: JobContext) => Result | PromiseLike<Result>): Promise<Ending<Result>> {
    let settled: Settled<Result>;
    try {
      settled = { result: await this.#inContext(() => job(this.#createContext())) };
    } catch (error) {
      settled = { error };
    }
    const ending = this.#decide(settled);
    // Whatever a failed job has started must stop before the next attempt.
    if ('error' in settled) this.abort(new AbortedError('the job failed', { cause: settled.error }));
    return ending;
  }

  /** Like {@link run}, but ends after the timeout even if the job ignores its signal. */
  async runWithin(job: (context: JobContext) => unknown, limit: TimeLimit): Promise<Ending> {
    let hasEnded = false;
    const running = this.run(job).finally(() => (hasEnded = true));
    await limit.wait(limit.timeoutMs, running);
    if (hasEnded) return running;
    const { signal } = this;
    const error: unknown = signal.reason ?? new TimeoutError(`the job timed out after ${limit.timeoutMs} ms`);
    const ending = this.#decide({ error });
    this.abort(error);
    void running.then(({ failure }) => failure && limit.onLateError(failure.error));
    await limit.wait(CLEANUP_MS, running);
    return { ...ending, isStillRunning: !hasEnded };
  }

  /** The getters record which parts of its context the job takes. */
  #createContext(): JobContext {
    const used = this.#used;
    let [signal, token] = [this.signal, this.#setup.token];
    return {
      get signal() {
        used.signal = true;
        return signal;
      },
      set signal(value) {
        signal = value;
      },
      get token() {
        used.token = true;
        return token;
      },
      set token(value) {
        token = value;
      },
      isHeld: () => {
        used.sawLoss = !this.isHeld();
        return !used.sawLoss;
      },
    };
  }

  /**
   * Repeating work is allowed, but recording work that was not done is not. So a job that returns has completed only if
   * nothing could have cut it short: neither its signal, nor `isHeld`, nor a resource that refused its token.
   */
  #decide<Result>(settled: Settled<Result>): Ending<Result> {
    const used = this.#used;
    // Read this first. After a blocked event loop, checking the lock aborts the signal, too late to have stopped the job.
    const wasAborted = this.signal.aborted;
    const isLost = !this.#setup.hasLock();
    if ('error' in settled) {
      const failure = wasAborted && isCausedBy(settled.error, this.signal.reason) ? undefined : settled;
      return { outcome: wasAborted || isLost ? 'interrupted' : 'failed', settled, failure };
    }
    if ((used.signal && wasAborted) || used.sawLoss || (used.token && isLost))
      return { outcome: 'interrupted', settled };
    return { outcome: 'completed', settled, survivesLoss: !used.token };
  }
}

/** Whether the job threw only because its signal aborted, directly or in an API that it passed the signal to. */
function isCausedBy(error: unknown, reason: unknown): boolean {
  if (error instanceof AbortedError || (isError(error) && error.name === 'AbortError')) return true;
  for (let depth = 0; depth < 8 && error !== reason && isError(error); depth++) error = error.cause;
  return error === reason;
}
