import { CommandRejectedError, EntryType } from '@raft/core';
import type { Applied, Entry, LogIndex } from '@raft/core';
import { timeOf } from '@raft/core/internal';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Ledger } from '../../../packages/testkit/src/simulator/shared/ledger.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { switchKindOf, versionOf } from '../../../packages/testkit/src/simulator/versions/switches.js';
import { deadlineOf, earliest, emptyBox, KEYS, Rules, SINCE } from './reminders.js';
import type { Box, Command, Key, RuleOptions } from './reminders.js';

/** `this.now` ignores a step back of up to this long. */
export const MAX_STEP_BACK_MS = 5000;

/** `$switch` is not in the log. It makes the model apply a switch, so that reads can be placed at that index. */
export type LoggedCommand = Command | readonly ['$alarm', Key?] | readonly ['$switch'];

export const parse = (bytes: Uint8Array): LoggedCommand => JSON.parse(new TextDecoder().decode(bytes)) as LoggedCommand;

export const serialize = (command: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(command));

export const isMigration = (configuration: Entry): boolean => switchKindOf(configuration) === 'migrate';

/** The first throw at a deadline keeps its changes, and so does a proposal that a deposed leader forwards to its successor. */
const MAX_THROWS = 3;

interface ModelOptions extends RuleOptions {
  /** `emptyIndex` is the last index at which there was no object. */
  readonly onSwitch?: (entry: Entry, emptyIndex: LogIndex) => void;
  /** Called when an alarm throws. `repeated` means that it has thrown too often at this deadline, and that nothing has repaired it since. */
  readonly onThrow?: (index: LogIndex, kind: 'moved' | 'stuck' | 'repeated') => void;
}

/** The state that the manual promises for the committed log. It has no snapshots, no rehearsals and no lazy migrations. */
export class Model implements Machine {
  readonly #ledger: Ledger;
  readonly #options: ModelOptions;
  #boxes = new Map<Key, Box>(KEYS.map((key) => [key, emptyBox()]));
  #version = 0;
  #now = 0;
  #index: LogIndex = 0;
  #isUsed = false;
  #emptyIndex: LogIndex = 0;
  /** The alarms that have thrown without moving their deadline, and would do so again. A single state has no key. */
  readonly #stuck = new Map<Key | undefined, { at: number; throws: number }>();

  constructor(ledger: Ledger, options: ModelOptions) {
    this.#ledger = ledger;
    this.#options = options;
  }

  apply(entries: readonly Applied<Uint8Array>[]): unknown[] {
    return entries.map(({ index, command }) => {
      // An index beyond the ledger belongs to a restored backup, whose clock is before every deadline.
      if (index > this.#ledger.committedIndex) return { index };
      while (this.#index < index) this.#pass(this.#ledger.committed(++this.#index)!.entry);
      const result = this.#execute(parse(command));
      return result instanceof CommandRejectedError ? result : { index, result };
    });
  }

  /** Takes the next switches from the ledger. One that is not there has happened in a restored backup. */
  upgraded(version: number): void {
    while (this.#version < version && this.#index < this.#ledger.committedIndex)
      this.#pass(this.#ledger.committed(++this.#index)!.entry);
    this.#switchTo(version, !this.#isUsed);
  }

  query(query: unknown): unknown {
    const [, key] = query as ['show', Key];
    return { version: this.#version, ...(this.#boxes.get(key) ?? emptyBox()) };
  }

  snapshot(): never {
    throw new Error('the model has no snapshots');
  }

  restore(): never {
    throw new Error('the model has no snapshots');
  }

  #pass(entry: Entry): void {
    for (const [key, { at }] of this.#stuck) {
      const box = this.#boxOfAlarm(key);
      if (box?.jam?.retryMs !== 0 || deadlineOf(box) !== at || at > this.#now) this.#stuck.delete(key);
    }
    const time = timeOf(entry) ?? this.#now;
    if (time > this.#now || time < this.#now - MAX_STEP_BACK_MS) this.#now = time;
    if (this.#boxes.size === 0) this.#emptyIndex = entry.index - 1;
    if (entry.type !== EntryType.configuration) return;
    if (versionOf(entry) > this.#version) this.#options.onSwitch?.(entry, this.#emptyIndex);
    // A leader that has restored a snapshot cannot tell that no command was applied, and migrates the initial state.
    this.#switchTo(versionOf(entry), !this.#isUsed && !isMigration(entry));
  }

  #switchTo(version: number, startsOver: boolean): void {
    while (this.#version < version) {
      const rules = new Rules(++this.#version, this.#options);
      if (!startsOver) for (const box of this.#boxes.values()) rules.migrate(box);
      else this.#boxes = new Map(this.#version > 1 ? [] : KEYS.map((key) => [key, emptyBox()]));
    }
  }

  #execute(command: LoggedCommand): unknown {
    if (command[0] === '$switch') return undefined;
    this.#isUsed = true;
    const rules = new Rules(this.#version, this.#options);
    if (command[0] === '$alarm') return this.#alarm(rules, command[1]);
    const [name, key, id, delayMs, deletes] = command;
    must(SINCE[name] <= this.#version, () => `the log has ${name} at ${this.#index}, in version ${this.#version}`);
    const box = this.#boxes.get(key) ?? emptyBox();
    if (name === 'cancel') this.#boxes.delete(key);
    else this.#boxes.set(key, box);
    return rules[name === 'cancel' ? 'add' : name](box, this.#now, id, delayMs, deletes);
  }

  #boxOfAlarm(key: Key | undefined): Box | undefined {
    return this.#version > 1 ? key && this.#boxes.get(key) : earliest([...this.#boxes.values()]);
  }

  #alarm(rules: Rules, key: Key | undefined): CommandRejectedError | undefined {
    const box = this.#boxOfAlarm(key);
    if (box === undefined || (deadlineOf(box) ?? Infinity) > this.#now) return undefined;
    try {
      if (rules.fire(box, this.#now) && this.#version > 1) this.#boxes.delete(key!);
      return undefined;
    } catch (error) {
      const isStuck = box.jam?.retryMs === 0;
      const throws = (this.#stuck.get(key)?.throws ?? 0) + 1;
      this.#options.onThrow?.(this.#index, throws > MAX_THROWS ? 'repeated' : isStuck ? 'stuck' : 'moved');
      if (isStuck) this.#stuck.set(key, { at: deadlineOf(box)!, throws });
      return new CommandRejectedError(error);
    }
  }
}
