import type { Applied, StateMachine } from '@raft/core';
import type { AppliedCommand } from '../../../packages/testkit/src/simulator/node/checks/invariants.js';
import type { LoadScene } from '../../../packages/testkit/src/simulator/node/clients/caller.js';
import { OwnApplication } from '../../../packages/testkit/src/simulator/node/clients/own-machine.js';
import { MACHINE_TAG } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Deployed } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { parse, serialize } from './model.js';
import { createRelease, KEYS } from './reminders.js';
import type { Command } from './reminders.js';

export const tagOf = (command: Uint8Array): number => Number(parse(command)[2] ?? MACHINE_TAG);

interface Workload {
  createModel(): Machine;
  drawCommand(tag: number): Command;
  check(applied: readonly AppliedCommand[]): Promise<AppliedCommand[]>;
}

/** Checks results, reads and final states as for a user's state machine, but replays the log on the model. */
export class RemindersApplication extends OwnApplication {
  readonly #workload: Workload;

  constructor(workload: Workload) {
    const create = (): StateMachine<unknown> => createRelease({ version: 0, isHeld: false }, { maxLines: 1 });
    super({ create, commands: [undefined], queries: KEYS.map((key) => ['show', key]) });
    this.#workload = workload;
  }

  override createMachine(): Machine {
    return this.#workload.createModel();
  }

  /** The node encodes the command with the definition's codec. */
  override withTag(tag: number): Uint8Array {
    return this.#workload.drawCommand(tag) as never;
  }

  protected override tagOf(command: Uint8Array): number {
    return tagOf(command);
  }

  override async check(scene: LoadScene, applied: readonly AppliedCommand[]): Promise<void> {
    await super.check(scene, await this.#workload.check(applied));
  }
}

/** The simulator's wrappers expect bytes, but the node must get the definition's codec, and so applies decoded commands. */
export function withBytes(instance: StateMachine<unknown>): Deployed {
  const convert = <From, To>(entries: readonly Applied<From>[], to: (command: From) => To): Applied<To>[] =>
    entries.map((entry) => ({ ...entry, command: to(entry.command) }));
  return {
    machine: { ...instance, apply: (entries) => instance.apply(convert(entries, parse)) } as Machine,
    forNode: (wrapped) =>
      ({
        ...instance,
        apply: (entries) => wrapped.apply(convert(entries, serialize)),
        restore: (chunks, index) => wrapped.restore(chunks, index),
      }) as Machine,
  };
}
