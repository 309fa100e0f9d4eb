import { EntryType } from '@raft/core';
import type { LogIndex } from '@raft/core';
import { timeOf } from '@raft/core/internal';
import type { AppliedCommand } from '../node/checks/invariants.js';
import type { LoadScene } from '../node/clients/caller.js';
import { OwnApplication } from '../node/clients/own-machine.js';
import type { OwnMachine } from '../node/clients/own-machine.js';
import { MACHINE_TAG, tagged } from '../node/clients/tagged.js';
import type { Machine } from '../node/cluster/machine.js';
import type { World } from '../node/cluster/member.js';
import { switchKindOf, versionOf } from './switches.js';

/** Computes the expected results, without a node. */
export interface Reference {
  /** A plain object that works like `TaggedMachine`. It receives one command at a time. */
  readonly machine: Machine;
  recordTime(index: LogIndex, time: number): void;
  /** Called for each configuration. `kind` is set if it is a switch. */
  switchTo(index: LogIndex, version: number, kind: ReturnType<typeof switchKindOf>): void;
}

/** Not in the log. It marks a switch in a replay, so that reads can be placed at that index. */
const SWITCH = tagged(MACHINE_TAG, new Uint8Array());

/** Replays the commands together with the times and the switches of the committed log. */
export class VersionedApplication extends OwnApplication {
  readonly #scene: Pick<World, 'invariants'>;
  readonly #createReference: () => Reference;

  constructor(own: OwnMachine, scene: Pick<World, 'invariants'>, createReference: () => Reference) {
    super(own);
    this.#scene = scene;
    this.#createReference = createReference;
  }

  override createMachine(): Machine {
    const { ledger } = this.#scene.invariants;
    const reference = this.#createReference();
    const { machine } = reference;
    let [passed, active] = [0, 0];
    const passEntry = (): void => {
      const { entry } = ledger.committed(++passed)!;
      const time = timeOf(entry);
      if (time !== undefined) reference.recordTime(passed, time);
      if (entry.type !== EntryType.configuration) return;
      active = versionOf(entry);
      reference.switchTo(passed, active, switchKindOf(entry));
    };
    return {
      ...machine,
      apply(entries) {
        const { command, index } = entries[0]!;
        while (passed < Math.min(index, ledger.committedIndex)) passEntry();
        return command === SWITCH ? [undefined] : machine.apply(entries);
      },
      upgraded(version) {
        while (active < version && passed < ledger.committedIndex) passEntry();
        // A switch that is not in the ledger has happened in a restored backup.
        if (active < version) reference.switchTo(passed, version, 'migrate');
        machine.upgraded?.(version);
      },
    };
  }

  override check(scene: LoadScene, applied: readonly AppliedCommand[]): Promise<void> {
    const switches = this.#scene.invariants.ledger.configurations
      .filter((entry) => switchKindOf(entry) !== undefined)
      .map((entry) => ({ ...entry, command: SWITCH, commandVersion: versionOf(entry), result: undefined }));
    const commands = [...applied, ...switches].toSorted((a, b) => a.index - b.index);
    return super.check(scene, commands);
  }
}
