import { connect } from '@raft/service';
import type { PlacedResult } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { describe } from '../../../packages/testkit/src/values.js';
import { codecsOf, createMachine } from '../careless/machine.js';
import { addKey, createModel } from '../careless/model.js';
import type { State } from '../careless/model.js';
import { drawShape } from '../careless/shape.js';
import type { Shape } from '../careless/shape.js';
import type { AppClient, AppConnectOptions, HostedApp } from './app-machine.js';
import type { Scene } from './scene.js';

/** The store's commands wait behind the application's commands, and must still meet their time bounds. */
export const WAIT_MS = 4;

/** Runs a generated state machine in the deployment simulator, and compares every state that a client sees with the model. */
export class CarelessApp {
  readonly shape: Shape;
  /** Whether the next instance that starts has a `restore` that stops early. */
  isNextFaulty = false;
  readonly #scene: Scene;
  readonly #rng: Rng;
  #lastAcknowledged: { readonly key: string; readonly checksum: unknown } | undefined;
  /** The keys that clients have seen, each with the checksum up to it. */
  readonly #history: { readonly key: string; readonly checksum: number }[] = [];

  constructor(scene: Scene, rng: Rng) {
    const shape = drawShape(rng);
    // An instance that has called `upgraded` has to restart before it can join a new cluster.
    const hasVersions = shape.hasVersions && !scene.ephemeral;
    this.shape = { ...shape, hasVersions, isOnDisk: false, hasStuckQueries: false, ...scene.profile.shape };
    this.#scene = scene;
    this.#rng = rng;
  }

  createApp(process: Process): HostedApp {
    const isFaulty = this.isNextFaulty;
    this.isNextFaulty = false;
    const machine = createMachine(this.shape, {
      process,
      rng: this.#rng.fork(),
      waitMs: WAIT_MS,
      slowMs: 0,
      stopsRestore: () => isFaulty,
      count: (situation) => this.#scene.count(situation),
    });
    return { machine, isFaulty, keys: () => (machine.query('inspect') as State).keys };
  }

  connect(options: AppConnectOptions): AppClient {
    const client = connect({ ...options, stateMachine: { ...createModel(), ...codecsOf(this.shape).codecs } });
    if (this.#rng.chance(0.3)) {
      client.subscribe('state', (state) => {
        this.#scene.count('subscriptionResults');
        this.#check(state as State);
      });
    }
    return {
      propose: async (key) => {
        const command = Buffer.from(key);
        try {
          const { index, result } = (await client.propose(command)) as PlacedResult;
          this.#lastAcknowledged = { key, checksum: result };
          return index;
        } finally {
          if (this.shape.reusesCommands) command.fill('!');
        }
      },
      read: async (_, limits) => {
        const acknowledged = limits.level === 'local' ? undefined : this.#lastAcknowledged;
        const state = (await client.read('state', limits)) as State;
        this.#check(state);
        // Healing may lose acknowledged commands. `Data` checks which.
        if (acknowledged !== undefined && this.#scene.clusters.latest.isFirst) {
          const { key, checksum } = acknowledged;
          const expected = this.#history[state.keys.indexOf(key)]?.checksum;
          this.#scene.check(checksum === expected, () => `a read lacks the command ${key}, or contradicts its result`);
        }
        return state.keys;
      },
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  }

  #check({ keys, totals }: State): void {
    const [scene, history] = [this.#scene, this.#history];
    for (const [at, key] of keys.entries()) {
      if (history[at]?.key === key) continue;
      const isConflict = at < history.length && scene.clusters.latest.isFirst;
      scene.check(!isConflict, () => `clients see both ${key} and ${history[at]!.key} as command ${at}`);
      scene.check(keys.indexOf(key) === at, () => `the command ${key} was applied twice`);
      history.splice(at, Infinity, { key, checksum: addKey(history[at - 1]?.checksum ?? 0, key) });
    }
    const expected = describe({ count: keys.length, checksum: history[keys.length - 1]?.checksum ?? 0 });
    scene.check(
      describe(totals) === expected,
      () => `a client sees ${describe(totals)}, but its keys give ${expected}`,
    );
  }
}
