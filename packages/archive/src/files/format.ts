import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogIndex } from '@raft/core';

// "Archive, format 1" is a directory of numbered segments, N.log, and of ordinary backups, N.backup.
//
//   segment   a record with the `Header` as JSON, and then one record for each `Page`
//   record    [uint32 LE: length] [CRC-32 of the length] [CRC-32 of the payload] [payload]
//   page      [varints: through, time, length of the mark] [the mark] [the entries, see `wire/row-log.ts` in @raft/service]
//
// A process appends only to a segment that it has created, and nothing is ever repaired or rewritten. So readers, and tools that
// copy the directory, need no lock. The headers alone tell which points the archive has, except in its newest segment.
//
// The archiver keeps copying the log during a backup. It starts segment N when it requests N.backup, so the log from N on has every
// entry after the backup's index. Once the backup is complete, it starts another segment, whose header describes the backup. A
// backup that no header describes does not count.

/** A position in the log. The archive has every write that was acknowledged before `time`, which is the log's time. */
export interface Position {
  readonly index: LogIndex;
  readonly time: number;
}

export interface Header {
  readonly format: 1;
  /** Random, and the same in all segments. */
  readonly archiveId: string;
  /** The number of the first segment of this history. The indexes of different histories are unrelated. */
  readonly history: number;
  readonly clusterUuid: string;
  /** The pages begin after this position. `mark` is the cluster's identifier for its log up to there, in base64. */
  readonly start: Position & { readonly mark: string };
  /** Where the previous segment ended, and its size. The archive has a gap if that is before `start`. */
  readonly previous?: (Position & { readonly bytes: number }) | undefined;
  /** The first page has version switches. The rows are unknown after `index`, until a backup at or after `lastIndex`. */
  readonly switched?: (Position & { readonly lastIndex: LogIndex }) | undefined;
  /** In the first page, the clock has gone back. The times from `to` until before `from` occur twice. */
  readonly stepBack?: { readonly from: number; readonly to: number } | undefined;
  /** The number of the backup that was in progress. */
  readonly pendingBackup?: number | undefined;
  /** The newest complete backup. Every later header repeats it, so that one corrupt file cannot hide it. */
  readonly backup?: Backup | undefined;
  /** The oldest backup that has not expired, which tells a loss of the oldest files from their expiry. Only the newest header counts. */
  readonly oldest?: { readonly number: number; readonly time: number } | undefined;
  /** The cluster's clock had passed the time of each page. Otherwise, more calls of that millisecond may follow the page. */
  readonly hasFinalTimes?: true | undefined;
  /**
   * The tables that the cluster's release defined at `index`, once a deploy has changed them. That deploy came after the index
   * `after`. Later headers of the history repeat it.
   */
  readonly tables?:
    | { readonly after?: LogIndex; readonly index: LogIndex; readonly names: readonly string[] }
    | undefined;
  /** The archive's retention in milliseconds, or null if that is unlimited. Only the newest header counts. */
  readonly keepMs?: number | null | undefined;
  /** The numbers of the files in which the archiver has found corruption. Only the newest header counts. */
  readonly corrupt?: Readonly<Record<FileKind, readonly number[]>> | undefined;
}

export const keepMsOf = ({ keepMs }: Header): number | undefined => (keepMs === null ? Infinity : keepMs);

export interface Segment extends Header {
  readonly number: number;
}

/** `time` is the log's time, and no earlier than the last call in the backup. */
export interface Backup extends Position {
  readonly number: number;
  /** Random, so that a cursor fits no other archive. */
  readonly id: string;
  readonly history: number;
  /** By the archiver's clock. */
  readonly savedAt: number;
  readonly bytes: number;
  readonly version: number;
  /** The kind of codec: `json`, `structured` or `custom`. */
  readonly encoding: string;
  /** The tables that the version defines or that have rows, each with its digest (`digests.ts`). */
  readonly tables: Readonly<Record<string, string>>;
}

/** The entries after the end of the previous page, or after the segment's `start`. */
export interface Page extends Position {
  readonly mark: Uint8Array;
  readonly entries: Uint8Array;
}

export type FileKind = 'log' | 'backup';

export const pathOf = (directory: string, number: number, kind: FileKind): string =>
  join(directory, `${String(number).padStart(10, '0')}.${kind}`);

/** In ascending order. */
export async function listNumbers(directory: string, kind: FileKind): Promise<number[]> {
  const pattern = new RegExp(`^\\d{10}\\.${kind}$`);
  const names = (await readdir(directory)).filter((name) => pattern.test(name));
  return names.map((name) => Number.parseInt(name, 10)).sort((a, b) => a - b);
}

export const isPartialBackup = (name: string): boolean => /^\d{10}\.backup\.\w+\.partial$/.test(name);
