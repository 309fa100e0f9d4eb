import { RaftError } from '@raft/core';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { messageOf } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { Behavior, Job } from './application.js';
import type { App } from './hosts.js';
import type { World } from './world.js';

/** Enqueues, cancels and redrives tasks through random hosts. */
export class Workload {
  readonly #world: World;
  readonly #rng: Rng;
  readonly #ids: string[] = [];
  #jobs = 0;

  constructor(world: World, rng: Rng) {
    this.#world = world;
    this.#rng = rng;
  }

  async play(): Promise<void> {
    const [world, rng] = [this.#world, this.#rng];
    const { behaviors, gapMs, harmful, stormMs } = world.profile;
    for (const behavior of harmful) world.after(rng.between(1000, stormMs / 2), () => this.#enqueue(behavior));
    while (world.agenda.now < stormMs) {
      const lastRun = (): string | undefined => rng.pick(world.runs.slice(-3))?.id;
      const failed = world.runs.filter(({ failure }) => failure !== undefined);
      const dice = rng.random();
      if (dice < 0.1) this.#change('cancel', rng.chance(0.5) ? lastRun() : rng.pick(this.#ids.slice(-5)));
      else if (dice < 0.2) this.#change('redrive', rng.pick(failed.slice(-8))?.id);
      else for (let count = rng.pick([1, 1, 1, 4]); count > 0; count--) this.#enqueue(rng.pick(behaviors));
      await world.sleep(rng.between(0, 2 * gapMs));
    }
  }

  #enqueue(behavior: Behavior): void {
    const rng = this.#rng;
    const keyOf = (share: number): string | undefined =>
      rng.chance(share) ? `k${rng.whole(1, this.#world.profile.keys)}` : undefined;
    const job: Job = {
      name: `${behavior}-${++this.#jobs}`,
      kind: rng.pick(['mail', 'mail', 'charge']),
      behavior,
      hitsBug: rng.chance(0.05),
      delayMs: rng.chance(0.25) ? rng.whole(1, 2000) : undefined,
      serialKey: keyOf(0.4),
      dedupeKey: keyOf(0.25),
    };
    this.#call(async (app) => {
      const result = await app.propose(['enqueue', job]);
      this.#ids.push(result.id);
      return result;
    });
  }

  #change(command: 'cancel' | 'redrive', id: string | undefined): void {
    if (id !== undefined) this.#call((app) => app.propose([command, id]));
  }

  #call(call: (app: App) => Promise<{ readonly head: number }>): void {
    const world = this.#world;
    const instance = this.#rng.pick(world.hosts.filter(({ instance }) => instance?.app))?.instance;
    instance?.process.run('arrival', () => {
      call(instance.app!).then(
        ({ head }) => world.acknowledged.push({ head, at: world.agenda.now }),
        (error: unknown) =>
          error instanceof RaftError ? world.note(() => `   a call fails: ${messageOf(error)}`) : world.violated(error),
      );
    });
  }
}
