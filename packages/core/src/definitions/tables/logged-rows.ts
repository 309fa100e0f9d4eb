import { CommandRejectedError, CommandVersionError, InvalidArgumentError } from '../../errors.js';
import type { RunContext } from '../../node/machine/row-log.js';
import { crc32 } from '../../node/snapshots/format/crc32.js';
import type { LogIndex } from '../../types.js';
import { ALARM } from '../alarms/command.js';
import { nameOf } from '../keyed/row-ids.js';
import type { Model, ObserveAlarm, StoreRowLog } from '../model.js';
import type { IndexedRows, RowSource, Write } from './indexed-rows.js';
import { PendingRows } from './pending-rows.js';
import { fromLogged, shortened, toLogged } from './rejections.js';
import type { LoggedRejection } from './rejections.js';
import { applyChange, isPatch, PatchMismatchError, whole } from './row-changes.js';
import { changeOf } from './row-diff.js';
import { FIRST_WRITE, LoggedCall } from './row-entries.js';
import type { Reply, RowEntry } from './row-entries.js';
import type { Outcome } from './second-run.js';

/** Runs a command without storing its writes. Returns a promise if it has to wait for an index, and then be run again. */
export type RunCommand = (
  source: RowSource,
  name: string,
  args: unknown[],
  context: RunContext,
) => Outcome | Promise<void>;

/** `replicate: 'rows'`: the leader turns each command into a row entry (`row-entries.ts`), and every member applies that entry. */
export class LoggedRows implements StoreRowLog {
  readonly #model: Model;
  readonly #contents: () => IndexedRows;
  readonly #runCommand: RunCommand;
  #pending: PendingRows | undefined;
  /** Where the rejections in this leader's unapplied entries were thrown. */
  readonly #stacks = new Map<LogIndex, string>();
  /** The last row entry that has been applied, and the last that this leader has appended. A snapshot records neither. */
  #lastApplied: LogIndex | undefined;
  #lastAppended: LogIndex | undefined;

  constructor(model: Model, contents: () => IndexedRows, runCommand: RunCommand) {
    this.#model = model;
    this.#contents = contents;
    this.#runCommand = runCommand;
  }

  // On the leader

  discard(): void {
    this.#pending = this.#lastAppended = undefined;
    this.#stacks.clear();
  }

  run(data: Uint8Array, start: number, context: RunContext): Uint8Array | Promise<void> {
    const { commands, format, rowEncoding } = this.#model;
    const call = new LoggedCall(format, data, start);
    if (context.isSkipped) return call.toSkippedEntry();
    const pending = (this.#pending ??= new PendingRows(this.#contents()));
    const distance = context.index - (this.#lastAppended ?? this.#lastApplied ?? context.index);
    let alarm: Reply | undefined;
    let entry: Uint8Array;
    try {
      const args = call.decode(rowEncoding!);
      if (!Object.hasOwn(commands, call.name))
        throw new CommandVersionError(`the leader's release does not define the command ${call.name}`);
      if (call.name === ALARM && typeof args[0] === 'string') alarm = { alarm: args[0] };
      const outcome = this.#runCommand(pending, call.name, args, context);
      if (outcome instanceof Promise) return outcome;
      const { result, writes } = outcome;
      if (result instanceof CommandRejectedError) entry = this.#rejectionEntry(call, distance, result, alarm, context);
      else {
        entry = this.#entry(call, [distance, result === undefined ? (alarm ?? 0) : { result }], writes, context);
        pending.add(context.index, writes);
      }
    } catch (error) {
      entry = this.#rejectionEntry(call, distance, new CommandRejectedError(error), alarm, context);
    }
    this.#lastAppended = context.index;
    return entry;
  }

  /**
   * A patch needs the same old row on every member. That is certain only if an earlier row entry has written it. Any other row may
   * come from a migration, which each member runs with its own code, so it is logged whole. If the entry is then too large, such a
   * row gets a patch with a checksum, and a member with another row stops.
   */
  #entry(call: LoggedCall, head: unknown[], writes: readonly Write[], context: RunContext): Uint8Array {
    const entry = call.toEntry(this.#withChanges(head, writes, false));
    if (context.validateSize(entry.length) === undefined) return entry;
    const smallest = call.toEntry(this.#withChanges(head, writes, true));
    const limit = context.validateSize(smallest.length);
    if (limit === undefined) return smallest;
    throw new InvalidArgumentError(
      `the changes and the result of ${call.name} are too large: ${smallest.length} bytes (${limit}); split the work into several commands`,
    );
  }

  #withChanges(head: unknown[], writes: readonly Write[], usesChecksums: boolean): unknown[] {
    const { rowEncoding } = this.#model;
    const fields = head.slice();
    for (const { id, row, stored } of writes) {
      // The objects of a custom codec may hide their data.
      let change =
        stored && row && rowEncoding !== 'custom' ? changeOf(stored, row, rowEncoding === 'json') : whole(row);
      if (isPatch(change) && !this.#pending!.isLogged(id))
        change = usesChecksums ? [this.#checksumOf(stored!), change] : whole(row);
      fields.push(id, change);
    }
    return fields;
  }

  /** A rejection may depend on uncommitted rows, so the caller must not get it before its entry is committed. */
  #rejectionEntry(
    call: LoggedCall,
    distance: number,
    rejection: CommandRejectedError,
    alarm: Reply | undefined,
    context: RunContext,
  ): Uint8Array {
    const stack: unknown = Object(rejection.cause).stack;
    if (typeof stack === 'string') this.#stacks.set(context.index, stack);
    const logged = toLogged(rejection, this.#model.format);
    const entry = call.toEntry([distance, { ...logged, ...alarm }]);
    return context.validateSize(entry.length) === undefined ? entry : call.toEntry([distance, shortened(logged)]);
  }

  // On every member

  apply(entry: readonly unknown[], index: LogIndex, observeAlarm: ObserveAlarm | undefined): unknown {
    const [, , distance, reply] = entry as RowEntry;
    const last = this.#lastApplied;
    // Only an internal error can cause this. Storing the rows anyway would silently lose or duplicate a write.
    if (reply === undefined || (distance !== 0 && last !== undefined && index - distance !== last))
      throw new Error('the leader has computed these rows from another state than the one that precedes them');
    if (reply === 0 || reply.alarm === undefined || observeAlarm === undefined) this.#store(entry);
    else observeAlarm(reply.alarm, () => this.#store(entry));
    this.#lastApplied = index;
    this.#pending?.remove(index);
    if (reply === 0 || reply.error === undefined) return reply === 0 ? undefined : reply.result;
    const stack = this.#stacks.get(index);
    this.#stacks.delete(index);
    return fromLogged(reply as LoggedRejection, stack);
  }

  #store(entry: readonly unknown[]): void {
    const contents = this.#contents();
    for (let at = FIRST_WRITE; at < entry.length; at += 2) {
      const id = entry[at] as string;
      const stored = contents.rows.get(id)?.state;
      contents.put(id, stored, this.#changed(id, stored, entry[at + 1]));
    }
  }

  #changed(id: string, stored: object | undefined, change: unknown): object | undefined {
    try {
      if (!Array.isArray(change) || change.length !== 2) return applyChange(stored, change) as object | undefined;
      if (stored === undefined || change[0] !== this.#checksumOf(stored)) throw new PatchMismatchError();
      return applyChange(stored, change[1]) as object;
    } catch (error) {
      if (!(error instanceof PatchMismatchError)) throw error;
      throw new Error(
        `the leader has changed ${nameOf(id)}, but from another row than this member has; if this release has an edited migrate, return to the release that the cluster migrated with, and otherwise replace this member's data`,
        { cause: error },
      );
    }
  }

  #checksumOf(row: object): number {
    return crc32(this.#model.format.encode(row, 'row'));
  }
}
