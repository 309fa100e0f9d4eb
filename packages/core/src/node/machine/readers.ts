import { systemClock } from '../../clock.js';
import type { Clock, Timer } from '../../clock.js';
import { InvalidArgumentError } from '../../errors.js';
import type { StateMachine } from '../../state-machine.js';
import { isThenable } from '../../util/callbacks.js';
import { copiedChunks } from '../../util/reused-buffers.js';
import type { Pause } from '../commands/pause.js';
import { readAhead } from './read-ahead.js';
import type { MachineTraits } from './traits.js';

/** After a shorter wait, a timer would cost subscriptions more than it would gain for commands. */
const MIN_REST_MS = 2;

/** Commands wait for a snapshot or a digest until it ends, or until its consumer no longer needs it. */
export interface Hold extends Pause {
  release(): void;
  /** Called when commands begin to wait. */
  onWait?: () => void;
}

/**
 * Tracks the calls that are still reading a state after they have returned: asynchronous queries and digests, and
 * snapshot streams. They may overlap each other. `apply` and `restore` wait for them.
 */
export class Readers {
  /** The node sets these. `limitMs` is how long `apply` or `restore` waits for a query. */
  clock: Clock = systemClock();
  limitMs: () => number = () => 0;
  /** Whether `apply` has ever returned a promise. Undefined while that is unknown. */
  hasAsyncApply: boolean | undefined;
  /** Called after queries have kept commands waiting for `ms`. */
  onWaited: (ms: number) => void = () => {};
  /** Whether queries and commands wait for each other. */
  readonly excludesQueries: boolean;
  readonly #holdsSnapshots: boolean;
  readonly #holdsDigests: boolean;
  readonly #hasStableChunks: boolean;
  readonly #holds: Pause['holds'];
  readonly #streams = new Set<Hold>();
  /** Each function fails a pending call. */
  readonly #calls = new Set<() => void>();
  #wait: { readonly ended: Promise<void>; readonly end: () => void; readonly timer: Timer } | undefined;

  /** `holds` tells whether an encoded command changes the state of `machine`. */
  constructor(
    machine: Pick<StateMachine, 'hasIsolatedReads' | 'hasIsolatedSnapshots'>,
    traits: MachineTraits,
    holds: Pause['holds'] = () => true,
  ) {
    this.excludesQueries = machine.hasIsolatedReads !== true;
    this.#hasStableChunks = traits.hasStableChunks === true;
    const isHeld = this.excludesQueries && machine.hasIsolatedSnapshots !== true;
    this.#holdsSnapshots = isHeld && !this.#hasStableChunks;
    this.#holdsDigests = isHeld && traits.hasIsolatedDigest !== true;
    this.#holds = holds;
    if (traits.hasCheapCalls === true || traits.isBuiltIn === true) this.hasAsyncApply = false;
  }

  /** The pause for a snapshot or a digest that is being read. */
  get snapshotPause(): Hold | undefined {
    return this.#streams.size === 0 ? undefined : this.#streams.values().next().value;
  }

  /** The pause for the pending queries. Reading its `ended` starts the time limit. */
  get callPause(): Pause | undefined {
    if (this.#calls.size === 0 || !this.excludesQueries) return undefined;
    const settled = (): Promise<void> => this.settled()!;
    return {
      waitsFor: 'calls',
      holds: this.#holds,
      get ended() {
        return settled();
      },
    };
  }

  /** Passes on the result of a query. The result is dropped if the state may have changed before it was ready. */
  query<T>(result: T | PromiseLike<T>): T | Promise<T> {
    if (!isThenable(result)) {
      // The result may be a part of the state, which a server encodes in a later microtask.
      if (this.hasAsyncApply !== false && this.#calls.size === 0 && typeof result === 'object')
        void this.query(Promise.resolve());
      return result;
    }
    return new Promise<T>((resolve, reject) => {
      const overtake = (): void => {
        const remedy = this.excludesQueries ? '; make it faster, or see StateMachine.hasIsolatedReads' : '';
        const message = `the state machine's query was abandoned, because it kept a change of the state waiting for ${this.limitMs()} ms`;
        // A client would retry a timeout, and stall one member after another.
        reject(new InvalidArgumentError(message + remedy));
      };
      const end = (): void => void (this.#calls.delete(overtake) && this.#calls.size === 0 && this.#endWait());
      this.#calls.add(overtake);
      Promise.resolve(result as PromiseLike<T>).then(
        (value) => (resolve(value), end()),
        (error: unknown) => (reject(error), end()),
      );
    });
  }

  digest<T>(result: T | Promise<T>): T | Promise<T> {
    if (!this.#holdsDigests || !isThenable(result)) return result;
    return Promise.resolve(result as Promise<T>).finally(this.#hold().release);
  }

  /** Returns chunks that show one point in time, and that do not change. */
  snapshot(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    // The consumer reports a value of the wrong type.
    if (this.#hasStableChunks || typeof chunks?.[Symbol.asyncIterator] !== 'function') return chunks;
    if (!this.#holdsSnapshots) return copiedChunks(chunks);
    return readAhead(chunks, this.clock, this.#hold().release);
  }

  #hold(): Hold {
    let end!: () => void;
    const ended = new Promise<void>((resolve) => (end = resolve));
    const hold: Hold = {
      waitsFor: 'snapshot',
      holds: this.#holds,
      release: () => void (this.#streams.delete(hold), end()),
      get ended() {
        hold.onWait?.();
        return ended;
      },
    };
    this.#streams.add(hold);
    return hold;
  }

  /**
   * Resolves once no query is pending. The caller must keep new ones from starting. A call that outlasts the
   * limit is abandoned, because it may never end, or may itself be waiting for a command.
   */
  settled(): Promise<void> | undefined {
    if (this.#calls.size === 0 || this.#wait !== undefined) return this.#wait?.ended;
    let end!: () => void;
    const ended = new Promise<void>((resolve) => (end = resolve));
    const since = this.clock.now();
    const timer = this.clock.setTimer(since + this.limitMs(), () => {
      for (const overtake of this.#calls) overtake();
      this.#calls.clear();
      this.#endWait();
    });
    this.#wait = { ended, end, timer };
    void ended.then(() => this.clock.now() - since >= MIN_REST_MS && this.onWaited(this.clock.now() - since));
    return ended;
  }

  /** Leaves no timer behind when the node stops. */
  stop(): void {
    this.#wait?.timer.cancel();
  }

  #endWait(): void {
    this.#wait?.timer.cancel();
    this.#wait?.end();
    this.#wait = undefined;
  }
}
