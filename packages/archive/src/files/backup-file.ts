import { createReadStream } from 'node:fs';
import { type BackupInfo, InvalidArgumentError, StorageError, systemClock } from '@raft/core';
import { BackupCheck, keyedApiOf, readHeader, readObjects, readTypeLevel, unframeSnapshot } from '@raft/core/internal';
import { splitSnapshot } from '@raft/service/internal';
import { isCorrupt } from './errors.js';
import { type Backup, pathOf } from './format.js';

/** The definition's part of a backup. `encoding` is undefined for tables that log commands. */
export interface StateHeader {
  readonly version: number;
  readonly time: number;
  readonly encoding: string | undefined;
}

/** The encoding that a backup or a switch records for the rows of `defineStateMachine` and `defineObjects`. */
export const VALUES = 'values';

export interface BackupVisitor {
  /** Called before the first row. */
  header?(header: StateHeader): void;
  row?(id: string, bytes: Uint8Array): void;
  /** Gets the snapshot of the key-value store, if the backup is from `joinCluster`. */
  store?(chunk: Uint8Array): void;
  /** Called after each chunk of the file. It may throw to end the read. */
  progress?(bytes: number, totalBytes: number): void;
}

export interface BackupContents extends StateHeader {
  readonly info: BackupInfo;
  readonly commandVersion: number;
}

/** The checksum is verified last, so use the rows only once this has resolved. */
export async function readBackup(chunks: AsyncIterable<Uint8Array>, visitor: BackupVisitor): Promise<BackupContents> {
  const check = new BackupCheck();
  const source = (async function* () {
    for await (const chunk of chunks) {
      yield check.add(chunk);
      visitor.progress?.(check.progress.bytes, check.progress.totalBytes);
    }
  })();
  // Hide `return`, so that the checksum can still be verified after a parser has failed.
  const snapshot = { [Symbol.asyncIterator]: () => ({ next: () => source.next() }) };
  try {
    const header = await readState(await unframeSnapshot(snapshot, () => {}), visitor);
    return { ...header, info: check.describe(), commandVersion: check.finish().commandVersion };
  } catch (error) {
    if (!(error instanceof InvalidArgumentError || error instanceof SyntaxError)) throw error;
    for await (const chunk of source) void chunk;
    check.finish();
    throw error;
  } finally {
    await source.return();
  }
}

async function readState(state: AsyncIterable<Uint8Array>, visitor: BackupVisitor): Promise<StateHeader> {
  const { app, store } = await splitSnapshot(state);
  const { header, body } = await readHeader(app ?? store);
  if (header === undefined || header.version === 0 || header.rows === VALUES) throw noTables();
  const result = { version: header.version, time: header.time, encoding: header.rows };
  visitor.header?.(result);
  async function* tables(): AsyncGenerator<Uint8Array, void> {
    let isFirst = true;
    for await (const chunk of (await readTypeLevel(body)).body) {
      if (isFirst && keyedApiOf(chunk) === 'defineObjects') throw noTables();
      isFirst = false;
      yield chunk;
    }
  }
  await readObjects('defineTables', tables(), systemClock(), (id, bytes) => visitor.row?.(id, bytes));
  if (app !== undefined) for await (const chunk of store) visitor.store?.(chunk);
  return result;
}

const noTables = (): InvalidArgumentError =>
  new InvalidArgumentError('cannot read rows: the backup is not from a state machine that uses defineTables');

/** Reads a backup that a header describes. Rejects with `RAFT_STORAGE_CORRUPT` or `ENOENT` if the file is unusable. */
export async function readArchivedBackup(
  directory: string,
  backup: Backup,
  visitor: BackupVisitor,
): Promise<BackupContents> {
  const file = pathOf(directory, backup.number, 'backup');
  const contents = await readBackup(createReadStream(file), visitor).catch((error: unknown) => {
    throw isCorrupt(error) ? new StorageError('RAFT_STORAGE_CORRUPT', `${file}: ${(error as Error).message}`) : error;
  });
  if (contents.info.index === backup.index && contents.info.bytes === backup.bytes) return contents;
  throw new StorageError('RAFT_STORAGE_CORRUPT', `${file} has been replaced with another backup`);
}
