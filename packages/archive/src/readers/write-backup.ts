import { randomInt } from 'node:crypto';
import { type BackupOrigin, InvalidArgumentError, type Logger, type LogIndex, systemClock } from '@raft/core';
import {
  checkOptional,
  checkOptions,
  checkType,
  encodeBackupHeader,
  encodeOrigin,
  frameSnapshot,
  withHeader,
  writeObjects,
} from '@raft/core/internal';
import { writeSnapshot } from '@raft/service/internal';
import { saveBackup } from '@raft/storage-common';
import { checkDirectoryPath } from '@raft/storage-common/internal';
import { type Catalog, openArchive } from '../files/catalog.js';
import { refuseNewerBackup } from '../files/newer-backup.js';
import { throwIfAborted } from './load.js';
import { toPoint } from './points.js';
import { replay, type Replayed, type ReplayOptions } from './replay.js';
import { Selection, type SelectionOptions } from './selection.js';

export interface WriteBackupOptions extends ReplayOptions, Pick<SelectionOptions<unknown, string>, 'stateMachine'> {
  /**
   * With `joinCluster`, the key-value store comes from the last backup before the point. Jobs and `once` may then repeat work that
   * the rows already show, so this must be true unless the point is exactly at a backup. Default: false.
   */
  readonly acceptOlderKeys?: boolean | undefined;
  /** Receives the warning `backup_kept`. Default: the console. */
  readonly logger?: Logger | undefined;
}

export interface RestoredPoint {
  readonly index: LogIndex;
  /** The rows include every write that was acknowledged before this time, in milliseconds since 1970. */
  readonly time: number;
  /** With `joinCluster`, the time of the key-value store. */
  readonly keysTime?: number;
  /** The new name of the previous file, if that was a backup of another cluster. */
  readonly keptFile?: string;
}

/**
 * Writes an ordinary backup, for `restoreFrom`, with the rows as they were at one point of an archive. `file` is replaced only after
 * the backup is complete, and never if it is a newer backup of the cluster. Rejects with `RAFT_HISTORY_GONE`, and names the nearest points, if the archive lacks the point.
 */
export async function writeBackup(
  directory: string,
  file: string,
  options: WriteBackupOptions = {},
): Promise<RestoredPoint> {
  checkDirectoryPath(directory);
  checkType('file', file, 'string');
  checkOptions('writeBackup', options, ['stateMachine', 'at', 'acceptOlderKeys', 'signal', 'onProgress', 'logger']);
  checkOptional('acceptOlderKeys', options.acceptOlderKeys, 'boolean');
  checkOptional('onProgress', options.onProgress, 'function');
  checkOptional('logger', options.logger, 'function');
  const at = toPoint('at', options.at);
  const selection = new Selection({ stateMachine: options.stateMachine });
  const catalog = await openArchive(directory);
  const replayed = await replay(catalog, selection, { ...options, at }, true);
  const { backup, index, store, time } = replayed;
  if (store.length > 0 && index > backup.index && options.acceptOlderKeys !== true)
    throw new InvalidArgumentError(
      `the archive has the key-value store only as of ${new Date(backup.time).toISOString()}, so jobs and once could repeat work that the newer rows already show; restore the point index:${backup.index}, or pass acceptOlderKeys (--accept-older-keys)`,
    );
  await refuseNewerBackup(file, replayed.rows.contents.info.clusterUuid, index, { index: backup.index, store });
  const source = { backup: () => encodeBackup(replayed, tablesAt(catalog, replayed), options.signal) };
  const { keptFile } = await saveBackup(source, file, { logger: options.logger });
  return {
    index,
    time,
    ...(store.length > 0 && { keysTime: backup.time }),
    ...(keptFile !== undefined && { keptFile }),
  };
}

/**
 * The tables that the cluster defined at the point: the last list before it, and the tables written since. A restore would take an
 * unlisted table for a rename. One that merely has rows does not count, because a rollback leaves those behind. The log does not
 * show when a deploy happened, so the next list counts too if the archiver has not seen the cluster between the point and that list.
 */
function tablesAt({ tableLists }: Catalog, { backup, index, rows }: Replayed): string[] | undefined {
  const list = tableLists.findLast(
    (each) => each.history === backup.history && each.index > backup.index && each.index <= index,
  );
  const names = list?.names ?? rows.contents.info.tables;
  const written = [...rows.writtenTables].filter(([, at]) => at > (list ?? backup).index).map(([table]) => table);
  const next = tableLists.find(
    (each) => each.history === backup.history && (each.after ?? Infinity) < index && index < each.index,
  );
  return names && [...new Set([...names, ...written, ...(next?.names ?? [])])];
}

async function* encodeBackup(
  { index, rows, store, time }: Replayed,
  tables: readonly string[] | undefined,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void> {
  const { commandVersion, encoding, info, version } = rows.contents;
  const { index: _index, bytes: _bytes, ...known } = info;
  const origin = encodeOrigin({ ...(known as BackupOrigin), tables, time: new Date(time).toISOString() });
  const ids = await rows.ids();
  function* records(): Generator<[string, Uint8Array | undefined], void> {
    for (const id of ids) yield [id, rows.bytesOf(id)];
  }
  const app = {
    snapshot: () =>
      withHeader(
        () => ({ version, time: rows.time.now, rows: encoding }),
        () => writeObjects('defineTables', records(), systemClock()),
      ),
  };
  const keys = {
    async *snapshot() {
      yield* store;
    },
  };
  async function* snapshot(): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of frameSnapshot(
      [origin].values(),
      store.length > 0 ? writeSnapshot(app, keys) : app.snapshot(),
    )) {
      throwIfAborted(signal);
      yield chunk;
    }
  }
  // A backup begins with its size. Encoding it twice saves keeping it in memory.
  let snapshotBytes = 0;
  for await (const chunk of snapshot()) snapshotBytes += chunk.length;
  yield encodeBackupHeader({ id: randomInt(1, 2 ** 48), index, commandVersion, snapshotBytes });
  yield* snapshot();
}
