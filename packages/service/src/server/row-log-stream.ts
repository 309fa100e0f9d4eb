import type { Clock, Entry, LogIndex } from '@raft/core';
import { type AppliedLog, commandOf, crc32, timeOf, VarintReader, VarintWriter } from '@raft/core/internal';
import type { kvV1 } from '@raft/proto';
import { encodeRowLog, type RowLogEntry, rowLogStarts, rowLogStatuses } from '../wire/row-log.js';

const maxPageBytes = 1024 * 1024;

/** Returns the application's part of a command, or undefined for a command of the key-value store. */
export type OwnCommand = (command: Uint8Array) => Uint8Array | undefined;

/** Every write that was acknowledged before `time` is at or before `index`. */
export interface Confirmation {
  readonly index: LogIndex;
  readonly time: number | undefined;
  /** On the node's monotonic clock. */
  readonly expiresAt: number;
}

/**
 * Identifies a log up to an index. A cluster that starts from a copy of its disks repeats indexes and terms, and can even repeat an
 * entry, such as the empty one of a new leader. But it does not repeat the time of its last command. Archives store this as four
 * varints, so the format cannot change. A field is 0 if it is unknown.
 */
interface Mark {
  term: number;
  checksum: number;
  timeIndex: LogIndex;
  time: number;
}

const checksumOf = ({ data }: Entry): number => 1 + crc32(data);

export function decodeMark(bytes: Uint8Array): Mark {
  const reader = new VarintReader(bytes);
  const next = (): number => (reader.isAtEnd ? 0 : reader.number());
  return { term: next(), checksum: next(), timeIndex: next(), time: next() };
}

type Page = kvV1.RowLogResponse.$Properties;

/** One archiver's position in the log. Each request takes the next page, so that a client can hide the round trips. */
export class RowLogStream {
  readonly #start: kvV1.RowLogRequest.Start;
  readonly #clock: Clock;
  readonly #ownCommand: OwnCommand;
  #mark: Mark;
  #clusterUuid: string;
  #index: LogIndex;
  #status: kvV1.RowLogResponse.Status | undefined;
  #sequence = 0;
  #previous: Promise<unknown> = Promise.resolve();

  constructor({ after, clusterUuid, mark, start }: kvV1.RowLogRequest, clock: Clock, ownCommand: OwnCommand) {
    this.#start = start;
    this.#clock = clock;
    this.#ownCommand = ownCommand;
    this.#mark = decodeMark(mark);
    this.#clusterUuid = clusterUuid;
    this.#index = after;
  }

  next(log: AppliedLog, confirmation: Confirmation | undefined): Promise<Page> {
    const page = this.#previous.then(() => this.#nextPage(log, confirmation));
    this.#previous = page.catch(() => 'its own request reports the error');
    return page;
  }

  async #nextPage(log: AppliedLog, confirmation: Confirmation | undefined): Promise<Page> {
    const { appliedIndex, logsRows, tables } = log;
    const after = this.#index;
    let entries: Uint8Array | null = null;
    if (this.#status === undefined) this.#status = await this.#open(log, appliedIndex);
    else if (this.#status === rowLogStatuses.ok) entries = await this.#read(log);
    // Check this last, because the cluster may have healed during the read.
    if (log.raft.clusterUuid !== this.#clusterUuid) this.#status = rowLogStatuses.otherHistory;
    const { checksum, term, time, timeIndex } = this.#mark;
    const isConfirmed = confirmation !== undefined && this.#index >= confirmation.index;
    const hasTime = isConfirmed && this.#clock.now() <= confirmation.expiresAt;
    return {
      status: this.#status,
      clusterUuid: log.raft.clusterUuid,
      sequence: this.#sequence++,
      after,
      through: this.#index,
      mark: new VarintWriter(32).number(term).number(checksum).number(timeIndex).number(time).finish(),
      entries,
      isLast: this.#index >= appliedIndex,
      isConfirmed,
      checkedAt: hasTime ? Math.max(0, Math.floor(confirmation.time ?? 0)) : 0,
      logsRows,
      tables: this.#index >= appliedIndex ? [...tables] : [],
    };
  }

  async #open(log: AppliedLog, appliedIndex: LogIndex): Promise<kvV1.RowLogResponse.Status> {
    if (this.#start === rowLogStarts.after) return this.#check(log, appliedIndex);
    // An archive that skips compacted entries must still stay in its history.
    if (this.#index > 0 && (await this.#check(log, appliedIndex)) === rowLogStatuses.otherHistory)
      return rowLogStatuses.otherHistory;
    this.#clusterUuid = log.raft.clusterUuid;
    this.#index = this.#start === rowLogStarts.oldest ? log.raft.firstIndex - 1 : appliedIndex;
    this.#mark = decodeMark(new Uint8Array());
    return this.#check(log, appliedIndex);
  }

  /** Compares the position with the log, and completes its mark. */
  async #check(log: AppliedLog, appliedIndex: LogIndex): Promise<kvV1.RowLogResponse.Status> {
    const { raft } = log;
    const mark = this.#mark;
    if (raft.clusterUuid !== this.#clusterUuid || this.#index > appliedIndex) return rowLogStatuses.otherHistory;
    const term = raft.termAt(this.#index);
    const [last] = (await log.entries(this.#index, 1)) ?? [];
    const [timeEntry] = (await log.entries(mark.timeIndex, 1)) ?? [];
    const checksum = last && checksumOf(last);
    const differs = (stored: number, found: number | undefined): boolean =>
      stored !== 0 && stored !== (found ?? stored);
    if (
      differs(mark.term, term) ||
      differs(mark.checksum, checksum) ||
      differs(mark.time, timeEntry && (timeOf(timeEntry) ?? 0))
    )
      return rowLogStatuses.otherHistory;
    mark.term = term ?? mark.term;
    mark.checksum = checksum ?? mark.checksum;
    return this.#index + 1 < raft.firstIndex ? rowLogStatuses.compacted : rowLogStatuses.ok;
  }

  async #read(log: AppliedLog): Promise<Uint8Array | null> {
    const logged = await log.entries(this.#index + 1, maxPageBytes);
    if (logged === undefined) this.#status = rowLogStatuses.compacted;
    const last = logged?.at(-1);
    if (logged === undefined || last === undefined) return null;
    const mark = this.#mark;
    const entries: RowLogEntry[] = [];
    for (const entry of logged) {
      const { index } = entry;
      const command = commandOf(entry);
      if (command !== undefined) {
        const data = this.#ownCommand(command);
        if (data !== undefined) entries.push({ kind: 'command', index, data: log.withoutReply(data) });
        continue;
      }
      const time = timeOf(entry);
      if (time !== undefined) {
        entries.push({ kind: 'time', index, time });
        mark.timeIndex = index;
        mark.time = Math.max(0, time);
      }
      const switched = log.switchOf(entry);
      if (switched !== undefined) entries.push({ kind: 'switch', index, ...switched });
    }
    const bytes = encodeRowLog(this.#index, entries);
    [this.#index, mark.term, mark.checksum] = [last.index, last.term, checksumOf(last)];
    return bytes;
  }
}
