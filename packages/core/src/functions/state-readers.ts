import type { Pause } from '../node/commands/pause.js';
import type { MachineHosts } from '../node/machine/hosts.js';
import { finish } from '../serializer/slices.js';
import type { Slices } from '../serializer/slices.js';
import { pacer } from './pacer.js';

/**
 * Reads a whole state in slices, while the node holds back the commands that would change it. Without a node, nothing
 * would keep a wrapper's own state in step with this one, so a read then takes one step.
 */
export class StateReaders {
  readonly #hosts: MachineHosts;
  readonly #running = new Set<Pause & { finish(): void }>();

  constructor(hosts: MachineHosts) {
    this.#hosts = hosts;
  }

  get pause(): Pause | undefined {
    return this.#running.size === 0 ? undefined : this.#running.values().next().value;
  }

  /** Runs the first slice synchronously. The result describes the state at the time of this call. */
  read<Result>(slices: Slices<Result>): Promise<Result> {
    const host = this.#hosts.first;
    const startedAt = host?.clock.now() ?? 0;
    let steps!: Slices<void>;
    const result = new Promise<Result>((resolve, reject) => {
      steps = (function* (running) {
        try {
          resolve(yield* slices);
        } catch (error) {
          // Fail the read and not a command that finishes it, which succeeds on the other replicas.
          reject(error);
        }
        running.delete(reader);
        host?.paused(host.clock.now() - startedAt);
      })(this.#running);
    });
    const reader = { ended: Promise.allSettled([result]), holds: () => true, finish: () => finish(steps) };
    this.#running.add(reader);
    void this.#drive(steps);
    return result;
  }

  /** Must be called before the state changes, because a wrapper or a direct caller may not have waited. */
  finish(): void {
    if (this.#running.size > 0) for (const reader of this.#running) reader.finish();
  }

  async #drive(steps: Slices<void>): Promise<void> {
    const pace = pacer(this.#hosts.first?.clock);
    while (steps.next().done !== true) {
      const pause = pace();
      if (pause !== undefined) await pause;
    }
  }
}
