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
  #isStopped = false;
  #timer: Timer | undefined;
  #timerAt = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, run: () => void) {
    this.#clock = clock;
    this.#run = run;
  }

  get isScheduled(): boolean {
    return this.#isScheduled;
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
    if (!this.#isStopped) this.#run();
  };

  /** Schedules a step no later than `at`, in milliseconds. */
  scheduleBy(at: number): void {
    if (at >= this.#timerAt || this.#isStopped) return;
    this.#timer?.cancel();
    this.#timerAt = at;
    this.#timer = this.#clock.setTimer(at, () => {
      this.#timerAt = Number.POSITIVE_INFINITY;
      this.schedule();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }
}
