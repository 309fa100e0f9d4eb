import type { JobContext } from '@raft/core';
import type { Replica, Scene } from '../scene.js';

type Runner = Pick<Replica, 'process'> & { readonly name: string; readonly home: Replica | undefined };

/** Checks that the shared lock has one holder and rising tokens, and that jobs run at most once in each history. */
export class Jobs {
  readonly #scene: Scene;
  readonly #holders = new Map<JobContext, Runner>();
  readonly #runs = new Set<string>();
  #lastToken = 0;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  get holders(): Runner[] {
    return [...this.#holders].flatMap(([context, client]) =>
      client.process.isAlive && context.isHeld() ? client : [],
    );
  }

  /** Returns the function to call when the job ends. */
  acquired(context: JobContext, client: Runner): () => void {
    const scene = this.#scene;
    const { token } = context;
    const [other] = this.holders;
    scene.note(`${client.name} holds the lock with token ${token}`);
    scene.count('locksAcquired');
    if (!scene.clusters.maySplit) {
      scene.check(other === undefined, () => `two holders: ${client.name} got the lock while ${other?.name} holds it`);
      scene.check(token > this.#lastToken, () => `the token fell from ${this.#lastToken} to ${token}`);
    }
    this.#lastToken = Math.max(this.#lastToken, token);
    this.#holders.set(context, client);
    return () => void this.#holders.delete(context);
  }

  started(name: string, { home = this.#scene.running[0] }: Runner): void {
    const run = `${name} in cluster ${home?.status?.clusterUuid}`;
    this.#scene.check(!this.#runs.has(run), () => `${run} has started twice`);
    this.#scene.count('jobsRun');
    this.#runs.add(run);
  }
}
