import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isLog } from './file-names.js';
import { encodeLog, locateRecords } from './log-file.js';
import { findManifest, readManifest } from './manifest.js';
import type { Manifest } from './manifest.js';
import { decodeBatch } from './write-batch.js';

/*
 * LevelDB replays every WAL record that has valid checksums, whatever its sequence number. It does not notice a missing
 * record, applies part of a malformed one, and aborts the process on a duplicate.
 */

/** The WALs that LevelDB replays, oldest first. It ignores older ones, which remain if it failed to remove them. */
export function liveLogs(names: readonly string[], manifest: Manifest | undefined): string[] {
  return names
    .filter((name) => isLog(name) && Number.parseInt(name) >= Number.parseInt(manifest?.log ?? '0'))
    .toSorted((a, b) => Number.parseInt(a) - Number.parseInt(b));
}

/** The inclusive range of sequence numbers at which a batch may start. Undefined if unknown. */
export type NextSequence = { readonly min: bigint | number; readonly max: bigint | number } | undefined;

/** Where the oldest live WAL may start. Unknown if the manifest is truncated, so that its WAL no longer exists. */
export function firstSequence(names: readonly string[], manifest: Manifest | undefined): NextSequence {
  return manifest?.log !== undefined && names.includes(manifest.log)
    ? { min: 0, max: manifest.sequence + 1 }
    : undefined;
}

/**
 * Checks that a WAL consists of consecutive batches that start at sequence number `next`, if known. Returns the offset
 * of the first record that does not, or else the sequence number at which the next WAL must start. A crash or a failed
 * write cannot leave a gap: every write is fsynced before the next one starts, and no write follows a failed one.
 */
export function checkOrder(log: Buffer, next: NextSequence): { offset?: number; next?: NextSequence } {
  for (const { record, offset, followsCorruption } of locateRecords(log)) {
    if (followsCorruption) return {};
    const batch = decodeBatch(record);
    if (batch === undefined || (next && (batch.sequence < next.min || batch.sequence > next.max))) return { offset };
    next = { min: batch.nextSequence, max: batch.nextSequence };
  }
  return { next };
}

/** Makes a copy of a database safe to open: moves all intact batches to one WAL, in order and without duplicates. */
export async function mergeLogs(copy: string): Promise<void> {
  const names = await readdir(copy);
  const manifest = await findManifest(copy, names);
  const logs = liveLogs(names, manifest === undefined ? undefined : readManifest(await readFile(manifest)));
  const found = [];
  for (const name of logs) {
    for (const { record } of locateRecords(await readFile(join(copy, name)))) {
      const batch = decodeBatch(record);
      if (batch !== undefined) found.push({ record, batch });
    }
  }
  const records: Buffer[] = [];
  let next = 0n;
  for (const { record, batch } of found.toSorted((a, b) => Number(a.batch.sequence - b.batch.sequence))) {
    if (batch.sequence < next) continue;
    records.push(record);
    next = batch.nextSequence;
  }
  for (const [i, name] of logs.entries()) await writeFile(join(copy, name), encodeLog(i === 0 ? records : []));
}
