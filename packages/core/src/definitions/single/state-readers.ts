import type { Pause } from '../../node/commands/pause.js';
import type { MachineHost, MachineHosts } from '../../node/machine/hosts.js';
import { finish } from '../../serializer/slices.js';
import type { Slices } from '../../serializer/slices.js';

const MIN_SLICE_MS = 5;
/** Commands are waiting, so a read gets this many times as long as the other work of an event-loop iteration. */
const PRIORITY = 4;

/** The reads in progress. All groups with one clock share an event loop. */
const readsByClock = new WeakMap<object, { count: number }>();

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
    if (host === undefined) reader.finish();
    else void drive(steps, host);
    return result;
  }

  /** Must be called before the state changes, because a wrapper or a direct caller may not have waited. */
  finish(): void {
    if (this.#running.size > 0) for (const reader of this.#running) reader.finish();
  }
}

async function drive(steps: Slices<void>, { clock, maxBlockMs }: MachineHost): Promise<void> {
  const reads = readsByClock.getOrInsert(clock, { count: 0 });
  reads.count++;
  for (let until = clock.now() + MIN_SLICE_MS; steps.next().done !== true;) {
    const yieldedAt = clock.now();
    if (yieldedAt < until) continue;
    await new Promise<void>((resolve) => clock.defer(resolve));
    const now = clock.now();
    until = now + Math.min(Math.max(MIN_SLICE_MS, PRIORITY * (now - yieldedAt)), maxBlockMs / reads.count);
  }
  reads.count--;
}
