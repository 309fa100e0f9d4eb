import type { Clock } from '../clock.js';
import type { Logger } from '../logger.js';
import type { Probe } from './aborts.js';

/** An overload that pauses for less than this is logged only once. */
const QUIET_MS = 10_000;

/** Logs an overload of a node or a client once, whichever rule has noticed it. */
export class OverloadReport {
  /** The node or client sets this. A node's sessions and proposals share it. */
  probe: Probe = async () => {};
  readonly #clock: Clock;
  readonly #logger: Logger;
  #reportedAt: number = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  get isOverloaded(): boolean {
    return this.#clock.now() - this.#reportedAt < QUIET_MS;
  }

  /** Call this for each refusal. */
  report(message: string): void {
    /**
     * @event overloaded Commands arrive faster than the cluster runs them, so [the excess is
     * refused](docs/operations/monitoring.md#under-overload). Reduce the load, or make the commands cheaper.
     */
    if (!this.isOverloaded) this.#logger('warn', message, { event: 'overloaded' });
    this.#reportedAt = this.#clock.now();
  }

  /** Commands still wait in a long queue. Once a client limits itself, that is all that its server sees of the overload. */
  prolong(): void {
    if (this.isOverloaded) this.#reportedAt = this.#clock.now();
  }
}
