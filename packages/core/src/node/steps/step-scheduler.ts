import { bindContext } from '../../util/async-context.js';
import type { Clock, Timer } from '../../clock.js';
import type { Message } from '../../messages.js';

/** An external event to pass to the Raft core in the next step. */
type Input = (now: number) => void;

/**
 * Schedules the steps of the Raft core. Everything that arrives in one event-loop iteration is batched into one step,
 * so it costs one log write and one message per follower. A single timer triggers steps when there is no input.
 */
export class StepScheduler {
  readonly #clock: Clock;
  readonly #run: () => void;
  #messages: Message[] = [];
  #inputs: Input[] = [];
  #isScheduled = false;
  #isRunning = false;
  #isStopped = false;
  #timer: Timer | undefined;
  #timerAt = Number.POSITIVE_INFINITY;
  /** The earliest deadline requested since the last step began. The timer may be set for an earlier one. */
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, run: () => void) {
    this.#clock = clock;
    // A step serves many callers, so the storage, transport and codecs must not see the context of the first one.
    this.#run = bindContext(run);
  }

  get isScheduled(): boolean {
    return this.#isScheduled;
  }

  /** Whether the node is between steps, with no input waiting. */
  get isIdle(): boolean {
    return !this.#isScheduled && !this.#isRunning && !this.#isStopped;
  }

  receive(messages: readonly Message[]): void {
    for (const message of messages) this.#messages.push(message);
    this.schedule();
  }

  enqueue(input: Input): void {
    this.#inputs.push(input);
    this.schedule();
  }

  takeMessages(): readonly Message[] {
    const messages = this.#messages;
    this.#messages = [];
    return messages;
  }

  takeInputs(): readonly Input[] {
    const inputs = this.#inputs;
    this.#inputs = [];
    return inputs;
  }

  /** Schedules a step after pending I/O callbacks. */
  schedule(): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#begin);
  }

  readonly #begin = (): void => {
    this.#isScheduled = false;
    this.#dueAt = Number.POSITIVE_INFINITY;
    if (this.#isStopped) return;
    this.#isRunning = true;
    this.#run();
    this.#isRunning = false;
  };

  /** Schedules a step no later than `at`, in milliseconds. Each step must request all deadlines that still apply. */
  scheduleBy(at: number): void {
    this.#dueAt = Math.min(this.#dueAt, at);
    if (at >= this.#timerAt || this.#isStopped) return;
    this.#timer?.cancel();
    this.#timerAt = at;
    this.#timer = this.#clock.setTimer(at, this.#timerFired);
  }

  /**
   * Every write postpones a deadline: the commit notification on the leader, and the election on a follower. The timer
   * is not reset each time. When it fires for a deadline that has moved, it is set again without running a step.
   */
  readonly #timerFired = (): void => {
    const now = Math.max(this.#timerAt, this.#clock.now());
    this.#timer = undefined;
    this.#timerAt = Number.POSITIVE_INFINITY;
    if (now >= this.#dueAt) this.schedule();
    else this.scheduleBy(this.#dueAt);
  };

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }
}
