import type { Machine } from './machine.js';
import type { Process } from '../../shared/process.js';

/** Makes a member's `apply` and `restore` hang, as if the state machine were waiting on a locked database. */
export class MachineHangs {
  /** Number of faults in progress. They outlast a restart of the member. */
  #hangs = 0;
  #held: { readonly since: number; readonly resume: () => void } | undefined;

  /** Start time of the currently hung call on its process's clock, or undefined if there is none. */
  get since(): number | undefined {
    return this.#held?.since;
  }

  /** Calls hang from now on, until the returned function is called. */
  begin(): () => void {
    this.#hangs++;
    return () => {
      if (--this.#hangs > 0) return;
      const held = this.#held;
      this.#held = undefined;
      held?.resume();
    };
  }

  /** Wraps the state machine of a new process, which must be a plain object. */
  attach(machine: Machine, process: Process): Machine {
    this.#held = undefined;
    const hang = (): Promise<void> =>
      new Promise((resolve) => {
        if (process.isAlive) this.#held = { since: process.now(), resume: () => process.run('arrival', resolve) };
      });
    return {
      ...machine,
      apply: (entries) => (this.#hangs === 0 ? machine.apply(entries) : hang().then(() => machine.apply(entries))),
      restore: async (chunks, index) => {
        if (this.#hangs > 0) await hang();
        await machine.restore(chunks, index);
      },
    };
  }
}
