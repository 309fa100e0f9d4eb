import { EntryType } from '@raft/core';
import type { Applied, Entry, LogIndex } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { timeOf } from '@raft/core/internal';
import type { Machine } from '../node/cluster/machine.js';
import type { Ledger } from '../shared/ledger.js';
import { must } from '../shared/violation.js';
import { deadlineOf, earliest, emptyBox, KEYS, Rules, SINCE } from './reminders.js';
import type { Box, Command, Key, RuleOptions } from './reminders.js';

/** `this.now` ignores a step back of up to this long. */
export const MAX_STEP_BACK_MS = 5000;

/** `$switch` is not in the log. It makes the model apply a switch, so that reads can be placed at that index. */
export type LoggedCommand = Command | readonly ['$alarm', Key?] | readonly ['$switch'];

export const parse = (bytes: Uint8Array): LoggedCommand => JSON.parse(new TextDecoder().decode(bytes)) as LoggedCommand;

export const serialize = (command: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(command));

export const versionOf = (configuration: Entry | undefined): number =>
  configuration === undefined ? 0 : (decodeConfiguration(configuration.data).commandVersion ?? 0);

/** The state that the manual promises for the committed log. It has no snapshots, no rehearsals and no lazy migrations. */
export class Model implements Machine {
  readonly #ledger: Ledger;
  readonly #options: RuleOptions;
  #boxes = new Map<Key, Box>(KEYS.map((key) => [key, emptyBox()]));
  #version = 0;
  #now = 0;
  #index: LogIndex = 0;
  #isUsed = false;

  constructor(ledger: Ledger, options: RuleOptions) {
    this.#ledger = ledger;
    this.#options = options;
  }

  apply(entries: readonly Applied<Uint8Array>[]): unknown[] {
    return entries.map(({ index, command }) => {
      // An index beyond the ledger belongs to a restored backup, whose clock is before every deadline.
      if (index > this.#ledger.committedIndex) return { index };
      while (this.#index < index) this.#pass(this.#ledger.committed(++this.#index)!.entry);
      return { index, result: this.#execute(parse(command)) };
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
    const time = timeOf(entry) ?? this.#now;
    if (time > this.#now || time < this.#now - MAX_STEP_BACK_MS) this.#now = time;
    if (entry.type !== EntryType.configuration) return;
    // A leader that has restored a snapshot cannot tell that no command was applied, and migrates the initial state.
    const fields = JSON.parse(new TextDecoder().decode(entry.data)) as { switch?: string };
    this.#switchTo(versionOf(entry), !this.#isUsed && fields.switch !== 'migrate');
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

  #alarm(rules: Rules, key: Key | undefined): undefined {
    const hasObjects = this.#version > 1;
    const box = hasObjects ? key && this.#boxes.get(key) : earliest([...this.#boxes.values()]);
    if (box === undefined || (deadlineOf(box) ?? Infinity) > this.#now) return;
    if (rules.fire(box, this.#now) && hasObjects) this.#boxes.delete(key!);
  }
}
