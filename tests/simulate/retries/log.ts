import { EntryType } from '@raft/core';
import type { Entry, LogBatch, LogIndex, Message, Term } from '@raft/core';
import { decodeSessionEntry, positionOf } from '../../../packages/core/src/node/sessions/entries.js';
import { SessionTable } from '../../../packages/core/src/node/sessions/table.js';
import type { Step } from '../../../packages/core/src/node/sessions/table.js';
import type { Content } from '../../../packages/testkit/src/simulator/shared/content.js';
import type { Instance } from './member.js';

/** Records every entry that a member writes, so that the committed log is known despite compaction, and who uses each session. */
export class LogRecord {
  /** By session id. The first process that sends or writes a command of a session is the one that has proposed it. */
  readonly owners: Map<LogIndex, Instance> = new Map();
  /** By index and term. */
  readonly #entries = new Map<string, { readonly entry: Entry; readonly previousTerm: Term }>();

  sending(instance: Instance, message: Message): void {
    if (message.type === 'propose') this.#claim(instance, message.commands);
    if (message.type === 'appendEntries') this.#claim(instance, message.entries);
  }

  /** `log` does not have the batch yet. */
  writing(instance: Instance, { entries, resetTo }: LogBatch, log: Content): void {
    this.#claim(instance, entries);
    for (const [at, entry] of entries.entries()) {
      const previousTerm = entries[at - 1]?.term ?? resetTo?.term ?? log.termAt(entry.index - 1)!;
      this.#entries.set(`${entry.index}:${entry.term}`, { entry, previousTerm });
    }
  }

  /** The last session of each running node. */
  sessionsInUse(): LogIndex[] {
    const running = this.owners.entries().filter(([, instance]) => instance.isServing);
    return [...new Map(running.map(([id, instance]) => [instance, id])).values()];
  }

  /** Returns the session table after the last entry of `log`, and counts what has happened to the sessions. */
  replay(log: Content, count: (situation: string) => void): SessionTable {
    const entries: Entry[] = [];
    for (let index = log.lastIndex, term = log.termAt(index); index > 0; index--) {
      const { entry, previousTerm } = this.#entries.get(`${index}:${term}`)!;
      if (entry.type === EntryType.session || entry.type === EntryType.sessionCommand) entries.push(entry);
      term = previousTerm;
    }
    const table = new SessionTable();
    for (const entry of entries.toReversed()) {
      const steps: Step[] = [];
      const { size } = table;
      table.begin(entry, steps);
      const verdict = steps.at(-1) as Exclude<Step, number>;
      if (entry.type === EntryType.session) {
        const { kind } = decodeSessionEntry(entry.data);
        if (kind === 'register' && table.size <= size) count('sessionsEvicted');
        else if (table.size < size) count(kind === 'close' ? 'sessionsClosed' : 'sessionsExpired');
      } else if (verdict.kind === 'repeat') count('duplicatesSkipped');
      else if (verdict.kind === 'reject' && !table.has(positionOf(entry.data).id)) count('sessionsMissed');
    }
    return table;
  }

  #claim(instance: Instance, entries: readonly Pick<Entry, 'type' | 'data'>[]): void {
    for (const { type, data } of entries)
      if (type === EntryType.sessionCommand) this.owners.getOrInsert(positionOf(data).id, instance);
  }
}
