import { open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from '@raft/storage-common/internal';
import { exists } from '../disk/file-system.js';
import { corrupt } from '../errors.js';
import { databaseName } from '../format/layout.js';
import { currentName, isLog, isManifest, isTable, tableName } from './file-names.js';
import { scanLog } from './log-file.js';
import { checkOrder, firstSequence, liveLogs } from './log-order.js';
import { readManifest } from './manifest.js';
import type { Manifest } from './manifest.js';
import { findUnreadable } from './table-check.js';

export interface CorruptFile {
  /** Path below the data directory. */
  readonly file: string;
  readonly kind: 'torn' | 'damaged' | 'missing';
  readonly offset: number;
  /** Size of the file. */
  readonly bytes: number;
  readonly message: string;
}

/**
 * Checks LevelDB's files before it opens them, because it silently drops corrupt parts of its logs and fails on corrupt
 * tables only later. A crash can leave a torn log tail, which holds a write that was never acknowledged. If the mark is
 * corrupt, that cannot be confirmed, so a torn tail counts as corruption.
 */
export async function findCorruptFiles(directory: string, isMarkCorrupt: boolean): Promise<CorruptFile[]> {
  const database = join(directory, databaseName);
  const names = (await readdir(database).catch(ignoreMissing)) ?? [];
  const current = join(databaseName, currentName);
  if (!names.includes(currentName)) return [missing(current, `${join(directory, current)} is missing`)];
  const content = await readFile(join(database, currentName), 'latin1');
  const manifestName = /^(MANIFEST-\d+)\n$/.exec(content)?.[1];
  if (manifestName === undefined || !names.includes(manifestName)) {
    const message = `${join(directory, current)} is corrupt at offset 0: it does not name an existing manifest`;
    return [{ file: current, kind: 'damaged', offset: 0, bytes: content.length, message }];
  }
  if (!names.some((name) => isLog(name))) {
    const file = join(databaseName, '*.log');
    return [missing(file, `${join(directory, file)}: the log is missing`)];
  }
  const logs = names
    .filter((name) => name === manifestName || isLog(name))
    .toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const edits = await readFile(join(database, manifestName));
  const manifest = readManifest(edits);
  return [
    ...(await corruptLogs(directory, logs, manifest, isMarkCorrupt)),
    ...(await shortManifest(directory, join(databaseName, manifestName), edits.length, manifest, names)),
    ...(await corruptTables(directory, manifest)),
  ];
}

function missing(file: string, message: string): CorruptFile {
  return { file, kind: 'missing', offset: 0, bytes: 0, message };
}

async function corruptLogs(
  directory: string,
  names: readonly string[],
  manifest: Manifest | undefined,
  isMarkCorrupt: boolean,
): Promise<CorruptFile[]> {
  const found: CorruptFile[] = [];
  const live = liveLogs(names, manifest);
  let next = firstSequence(names, manifest);
  for (const name of names) {
    const file = join(databaseName, name);
    const bytes = await ifExists(readFile(join(directory, file)));
    const order = bytes !== undefined && live.includes(name) ? checkOrder(bytes, next) : {};
    if (live.includes(name)) next = order.next;
    if (bytes === undefined) continue;
    const corruption =
      order.offset === undefined
        ? scanLog(bytes, { batches: isLog(name) }).corruption
        : { kind: 'damaged' as const, offset: order.offset };
    if (corruption === undefined) continue;
    const { kind, offset } = corruption;
    const what = kind === 'torn' ? 'ends in a torn write' : 'is corrupt';
    const message = `${join(directory, file)} ${what} at offset ${offset}`;
    const place = { file, offset, bytes: bytes.length };
    const doubt = 'the durability mark in the superblock is also corrupt, so this write may have been acknowledged';
    if (kind === 'torn' && isMarkCorrupt) found.push({ ...place, kind: 'damaged', message: `${message}: ${doubt}` });
    else found.push({ ...place, kind, message });
  }
  return found;
}

/**
 * Detects a manifest that ends cleanly but has lost its last edits, and therefore refers to a deleted log. LevelDB
 * would open the database in its state before those edits and overwrite the tables they added.
 */
async function shortManifest(
  directory: string,
  file: string,
  bytes: number,
  manifest: Manifest | undefined,
  names: readonly string[],
): Promise<CorruptFile[]> {
  const log = manifest?.log;
  if (log === undefined || names.includes(log)) return [];
  // A process in another container may have the database open (see lockDirectory) and may have created this log after
  // the directory was listed. In that case, LevelDB's own lock prevents startup.
  if (await exists(join(directory, databaseName, log))) return [];
  const message = `${join(directory, file)} is corrupt at offset ${bytes}: the manifest is truncated; it refers to ${log}, which no longer exists`;
  return [{ file, kind: 'damaged', offset: bytes, bytes, message }];
}

async function corruptTables(directory: string, manifest: Manifest | undefined): Promise<CorruptFile[]> {
  const found: CorruptFile[] = [];
  // Reuse one buffer for all tables. Separate buffers would accumulate faster than they are garbage collected.
  let memory: Buffer = Buffer.alloc(0);
  for (const [number, range] of manifest?.tables ?? []) {
    const file = join(databaseName, tableName(number));
    const bytes = await ifExists(readInto(join(directory, file), memory));
    if (bytes !== undefined && bytes.length > memory.length) memory = bytes;
    const offset = bytes && findUnreadable(bytes, range);
    if (bytes === undefined || offset === undefined) continue;
    const message = `${join(directory, file)} is corrupt at offset ${offset}`;
    found.push({ file, kind: 'damaged', offset, bytes: bytes.length, message });
  }
  return found;
}

/** Whether this corruption would make LevelDB abort the process or overwrite other data before detecting it. */
export const mustNotBeOpened = ({ file, kind }: CorruptFile): boolean =>
  isTable(file) || (kind === 'damaged' && isManifest(file));

/** Returns the message for the corrupt file in `files`, if any, that prevents LevelDB from opening the database. */
export function unreadableFile(files: readonly CorruptFile[]): string | undefined {
  return files.find((each) => each.file === join(databaseName, currentName) || mustNotBeOpened(each))?.message;
}

/**
 * Returns undefined if the file does not exist. LevelDB reports missing tables itself, and a process in another
 * container may remove logs.
 */
const ifExists = (reading: Promise<Buffer>): Promise<Buffer | undefined> => reading.catch(ignoreMissing);

/** Reads the whole file, into `memory` if that is large enough. */
async function readInto(path: string, memory: Buffer): Promise<Buffer> {
  await using handle = await open(path);
  const { size } = await handle.stat();
  const bytes = memory.length < size ? Buffer.allocUnsafeSlow(size) : memory.subarray(0, size);
  for (let at = 0; at < size;) {
    const { bytesRead } = await handle.read(bytes, at, size - at, at);
    if (bytesRead === 0) return bytes.subarray(0, at);
    at += bytesRead;
  }
  return bytes;
}

/** Returns one message per torn log tail. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` for other corruption. */
export async function checkFiles(directory: string, isMarkCorrupt: boolean): Promise<string[]> {
  const repairs: string[] = [];
  for (const { kind, message, bytes, offset } of await findCorruptFiles(directory, isMarkCorrupt)) {
    if (kind !== 'torn') throw corrupt(message);
    repairs.push(`${message}: the last ${bytes - offset} bytes were dropped`);
  }
  return repairs;
}
