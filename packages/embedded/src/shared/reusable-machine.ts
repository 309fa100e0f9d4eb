import { Readable } from 'node:stream';
import type { Logger } from '@raft/core';
import { isThenable, traitsOf, withTraits } from '@raft/core/internal';
import type { AppMachine } from '@raft/member/internal';

/**
 * Lets a process host the node more than once although its `stateMachine` is an instance. Every node replays the log,
 * so the instance is first restored to its initial state. That state is kept in memory, because the disk may be full.
 */
export class ReusableMachine {
  readonly #machine: AppMachine;
  readonly #logger: Logger;
  /** Nodes recognize a used state machine by this object, so a reset replaces it. */
  #token: object;
  #initial: Promise<Uint8Array[] | undefined> | undefined;
  #isUsed = false;
  #isUpgraded = false;
  #pendingCalls = 0;

  constructor(machine: AppMachine, logger: Logger) {
    this.#machine = machine;
    this.#logger = logger;
    this.#token = traitsOf(machine).identity;
  }

  /** A node stops without waiting for `apply` and `restore`. */
  get isBusy(): boolean {
    return this.#pendingCalls > 0;
  }

  /**
   * Whether the next node needs a stored snapshot. `restore` does not have to undo `upgraded`, so after a reset the
   * instance could apply old entries by the rules of a later command version.
   */
  get needsSnapshot(): boolean {
    return this.#isUpgraded;
  }

  /** Returns the state machine for the next node. If it could not be reset, that node checks whether it is safe. */
  async prepare(): Promise<AppMachine> {
    const initial = await (this.#initial ??= this.#saveInitialState());
    if (this.#isUsed && !this.#isUpgraded && initial !== undefined) {
      await this.#machine.restore(Readable.from(initial.map((chunk) => chunk.slice())), 0);
      this.#token = {};
      this.#isUsed = false;
    }
    return this.#observed();
  }

  async #saveInitialState(): Promise<Uint8Array[] | undefined> {
    try {
      const chunks: Uint8Array[] = [];
      for await (const chunk of this.#machine.snapshot()) chunks.push(new Uint8Array(chunk));
      return chunks;
    } catch (error) {
      const message = 'cannot snapshot the initial state, so this process may be unable to host the node a second time';
      this.#logger('warn', message, { event: 'snapshot_failed', error });
      return undefined;
    }
  }

  #observed(): AppMachine {
    const machine = this.#machine;
    const overrides: Partial<AppMachine> = {
      attach: (context) => this.#track(() => machine.attach?.(context) as () => void),
      apply: (entries) => this.#track(() => machine.apply(entries)),
      restore: (chunks, index) => this.#track(() => machine.restore(chunks, index)),
      upgraded: (version) => {
        this.#isUpgraded = machine.upgraded !== undefined;
        return this.#track(() => machine.upgraded?.(version));
      },
    };
    withTraits(overrides, { ...traitsOf(machine), identity: this.#token });
    return new Proxy({} as AppMachine, {
      get(_target, key): unknown {
        const value: unknown = Reflect.get(Object.hasOwn(overrides, key) ? overrides : machine, key);
        return typeof value === 'function' ? value.bind(machine) : value;
      },
    });
  }

  #track<Result>(call: () => Result): Result {
    this.#isUsed = true;
    const result = call();
    if (!isThenable(result)) return result;
    this.#pendingCalls++;
    return Promise.resolve(result).finally(() => this.#pendingCalls--) as Result;
  }
}
