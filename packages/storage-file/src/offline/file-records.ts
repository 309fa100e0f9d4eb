import type { StorageRecord } from '@raft/core';
import { SUPERBLOCK_BYTES } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { snapshotName, snapshotPath, storeFileName } from '../format/layout.js';
import { openSnapshotFile } from '../snapshot/snapshot-reader.js';
import { tornPlace } from './directory-content.js';
import type { DirectoryContent } from './directory-content.js';
import { logRecords } from './log-records.js';

/** Everything in the directory, in the order superblock, log, snapshot. */
export async function* allRecords(
  fileSystem: FileSystem,
  directory: string,
  content: DirectoryContent,
): AsyncIterable<StorageRecord> {
  yield* superblockRecords(content);
  if (content.store === undefined) return;
  const { segments: ids, salt } = content;
  yield* logRecords({ fileSystem, directory, ids, salt, torn: tornPlace(content) });
  yield* snapshotRecords(fileSystem, directory, content);
}

function* superblockRecords({ store, storeCorruption }: DirectoryContent): Generator<StorageRecord> {
  const place = { kind: 'store', file: storeFileName, offset: 0, size: SUPERBLOCK_BYTES } as const;
  if (store === undefined || storeCorruption) {
    yield { ...place, state: 'damaged', note: storeCorruption?.what };
    return;
  }
  const { identity, hardState } = store.superblock;
  const { clusterId, nodeId, groupId, storeId } = identity;
  const note = `cluster ${clusterId}, node ${nodeId}, group ${groupId}, store ${storeId}`;
  yield { ...place, state: 'intact', note: [note, ...store.repairs].join('; '), term: hardState?.term };
}

async function* snapshotRecords(
  fileSystem: FileSystem,
  directory: string,
  { store, snapshotId, snapshotCorruption }: DirectoryContent,
): AsyncGenerator<StorageRecord> {
  if (store === undefined || snapshotId === 0) return;
  const file = snapshotName(snapshotId);
  const path = snapshotPath(directory, snapshotId);
  if (snapshotCorruption && snapshotCorruption.place.path === path) {
    const { offset } = snapshotCorruption.place;
    yield { kind: 'snapshot', file, offset, size: 0, state: 'damaged', note: snapshotCorruption.what };
    return;
  }
  const reader = await openSnapshotFile(fileSystem, path, store.superblock.frameKey);
  try {
    const { index, term, configuration } = reader.meta;
    const { offset, bytes, corruption } = reader.header;
    const note = corruption?.what ?? `voters ${configuration.voters.join(', ')}, ${reader.size} bytes`;
    yield { kind: 'snapshot', file, offset, size: bytes, state: corruption ? 'damaged' : 'intact', index, term, note };
    for await (const part of reader.parts()) {
      const kind = part.isEnd ? 'snapshotEnd' : 'chunk';
      const state = part.corruption ? 'damaged' : 'intact';
      yield { kind, file, offset: part.offset, size: part.bytes, state, note: part.corruption?.what };
    }
  } finally {
    await reader.close();
  }
}

/** Describes any corruption in the latest snapshot. Ignores a corrupt header, because the end frame has a copy. */
export async function findSnapshotCorruption(
  fileSystem: FileSystem,
  directory: string,
  content: DirectoryContent,
): Promise<string | undefined> {
  if (content.snapshotCorruption) return content.snapshotCorruption.what;
  for await (const { kind, state, note } of snapshotRecords(fileSystem, directory, content)) {
    if (state === 'damaged' && kind !== 'snapshot') return note;
  }
  return undefined;
}
