import { join } from 'node:path';

/*
 * THE DATA DIRECTORY (format `simplefile`, version 1)
 *
 *   LOCK                 empty; the process that has the storage open holds a lock on it
 *   LOCK-1a2b…           a socket that replaces that lock if the flock command is missing
 *   COPY-1a2b3c4d        empty; present only after `Storage.markAsCopy`
 *   differing*           backups; present only after `Storage.saveDifferingState`
 *   store                the superblock: the identity of the store and the known durable position
 *   0000000001.log …     the segments of the log, numbered without gaps; the last one may still be all zeros
 *   0000000001.snapshot  the latest snapshot
 *   change               a repair or recovery that was committed but interrupted; the next open completes it
 *   *.tmp                a file that was being created when the process exited; the next open removes it
 *
 * CONTENTS OF THE FILES                                                                               described in
 *
 *   *.log        preamble, segment frame, batch frames …, zeros up to the size of the file              append/
 *   *.snapshot   preamble, snapshot frame, chunk frames …, end frame, footer                            snapshot.ts
 *   change       preamble, change frame                                                                 change.ts
 *   store        two slots (preamble, store frame, zeros), one 16-byte mark                             superblock.ts
 *
 *   preamble     16 bytes: kind of file, version of the format                                          preamble.ts
 *   frame        48-byte header, payload, end mark; a checksum over each part                           frame.ts
 *   payload      a Protocol Buffers message; in batch frames, entries follow it                         records.ts, entry.ts
 *
 * All numbers are little-endian.
 */

export const storeFileName = 'store';
export const changeName = 'change';
export const temporarySuffix = '.tmp';

export function segmentName(id: number): string {
  return `${String(id).padStart(10, '0')}.log`;
}

export function snapshotName(id: number): string {
  return `${String(id).padStart(10, '0')}.snapshot`;
}

export function segmentPath(directory: string, id: number): string {
  return join(directory, segmentName(id));
}

export function snapshotPath(directory: string, id: number): string {
  return join(directory, snapshotName(id));
}

/** Returns whether the storage created this `.tmp` file. Files from other applications are left alone. */
export function isTemporary(name: string): boolean {
  return /^(store|change|\d{10}\.(log|snapshot))\.tmp$/.test(name);
}

/** Ids of the segments or snapshots among `names`, ascending. */
export function idsOf(names: readonly string[], kind: 'log' | 'snapshot'): number[] {
  return names
    .map((name) => /^(\d{10})\.(log|snapshot)$/.exec(name))
    .filter((match) => match?.[2] === kind)
    .map((match) => Number(match![1]))
    .toSorted((a, b) => a - b);
}
