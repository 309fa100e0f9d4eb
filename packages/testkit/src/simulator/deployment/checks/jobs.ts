import type { JobContext } from '@raft/core';
import type { Client } from '../client.js';
import type { World } from '../world.js';

/** Checks that the shared lock has one holder and rising tokens, and that jobs run at most once in each history. */
export class Jobs {
  readonly #world: World;
  readonly #holders = new Map<JobContext, Client>();
  readonly #runs = new Set<string>();
  #lastToken = 0;

  constructor(world: World) {
    this.#world = world;
  }

  get holders(): Client[] {
    return [...this.#holders].flatMap(([context, client]) =>
      client.process.isAlive && context.isHeld() ? client : [],
    );
  }

  /** Returns the function to call when the job ends. */
  acquired(context: JobContext, client: Client): () => void {
    const world = this.#world;
    const { token } = context;
    const [other] = this.holders;
    world.note(`${client.name} holds the lock with token ${token}`);
    world.count('locksAcquired');
    if (!world.clusters.maySplit) {
      world.check(other === undefined, () => `two holders: ${client.name} got the lock while ${other?.name} holds it`);
      world.check(token > this.#lastToken, () => `the token fell from ${this.#lastToken} to ${token}`);
    }
    this.#lastToken = Math.max(this.#lastToken, token);
    this.#holders.set(context, client);
    return () => void this.#holders.delete(context);
  }

  started(name: string, { home = this.#world.running[0] }: Client): void {
    const run = `${name} in cluster ${home?.status?.clusterUuid}`;
    this.#world.check(!this.#runs.has(run), () => `${run} has started twice`);
    this.#world.count('jobsRun');
    this.#runs.add(run);
  }
}
