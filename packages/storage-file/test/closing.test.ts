import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { seededRandom } from '@raft/core';
import type { SnapshotMeta, Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import type { File, FileSystem } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { nodeFileSystem } from '../src/disk/node-file-system.js';
import { identity } from './support/model.js';
import { SimulatedDisk } from './support/simulated-disk.js';

const directory = '/data';
const closed = { code: 'RAFT_STORAGE_CLOSED' };

function metaOf(index: number): SnapshotMeta {
  const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  return { index, term: 1, configuration, configurationIndex: 1 };
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * Creates a disk on which every snapshot file operation takes one event-loop iteration. `wrong` records operations that
 * overlap with or follow the file's `close`.
 */
function slowDisk(): { disk: SimulatedDisk; fileSystem: FileSystem; wrong: string[] } {
  const disk = new SimulatedDisk(seededRandom(1));
  const wrong: string[] = [];
  const fileSystem = disk.fileSystem();
  const slow = (path: string, file: File): File => {
    let underWay = 0;
    let isClosed = false;
    const slowly = async <T>(what: string, work: () => Promise<T>): Promise<T> => {
      if (isClosed) wrong.push(`${what} of ${path} after its close`);
      underWay++;
      await turn();
      underWay--;
      return work();
    };
    return {
      read: (target, position) => slowly('read', () => file.read(target, position)),
      write: (source, position) => slowly('write', () => file.write(source, position)),
      sync: () => slowly('sync', () => file.sync()),
      size: () => slowly('size', () => file.size()),
      close: async () => {
        if (underWay > 0) wrong.push(`close of ${path} during another call`);
        isClosed = true;
        await turn();
        await file.close();
      },
    };
  };
  const open: FileSystem['open'] = async (path, mode) => {
    if (!path.includes('snapshot')) return fileSystem.open(path, mode);
    await turn();
    return slow(path, await fileSystem.open(path, mode));
  };
  return { disk, fileSystem: { ...fileSystem, open }, wrong };
}

describe('storage-file: closing while a snapshot is being written', () => {
  const make = (fileSystem: FileSystem, output: string[]): Storage =>
    fileStorage({ directory, segmentBytes: 128 * 1024, fileSystem, logger: (_, message) => void output.push(message) });

  test('waits for pending writes before closing the file, and rejects later ones', async () => {
    const { disk, fileSystem, wrong } = slowDisk();
    const output: string[] = [];
    const storage = make(fileSystem, output);
    await storage.open(identity);
    const writer = await storage.createSnapshot(metaOf(5));
    const committed = writer.write(new Uint8Array(2_400_000)).then(() => writer.commit());
    const outcome = committed.then(
      () => 'committed',
      (error: { code?: string }) => error.code,
    );
    await storage.close();
    assert.deepEqual([wrong, output, disk.open], [[], [], []]);
    const { snapshot } = await storage.open(identity);
    assert.equal(await outcome, snapshot ? 'committed' : closed.code);
    await storage.close();
  });

  test('closes cleanly while the snapshot file is being created', async () => {
    const { disk, fileSystem, wrong } = slowDisk();
    const output: string[] = [];
    const storage = make(fileSystem, output);
    await storage.open(identity);
    const begun = storage.createSnapshot(metaOf(5));
    await storage.close();
    assert.deepEqual([wrong, output, disk.open], [[], [], []]);
    const writer = await begun;
    await assert.rejects(writer.write(new Uint8Array(1)), closed);
    await assert.rejects(writer.commit(), closed);
  });

  test('rejects a new snapshot until the file of the aborted one is removed', async () => {
    const fileSystem = new SimulatedDisk(seededRandom(1)).fileSystem();
    let refused: Promise<void> | undefined;
    const remove: FileSystem['remove'] = async (path) => {
      refused = assert.rejects(storage.createSnapshot(metaOf(5)), { code: 'RAFT_INVALID_ARGUMENT' });
      await refused.catch(() => 'awaited below');
      await fileSystem.remove(path);
    };
    const storage = make({ ...fileSystem, remove }, []);
    await storage.open(identity);
    await (await storage.createSnapshot(metaOf(5))).abort();
    assert(refused);
    await refused;
    await (await storage.createSnapshot(metaOf(5))).commit();
    await storage.close();
  });
});

test('storage-file: waits for pending operations before closing a file, because its descriptor may be reused', async () => {
  const real = temporaryDirectory();
  const file = await nodeFileSystem.open(join(real, 'file'), 'create');
  const ended: string[] = [];
  const bytes = new Uint8Array(32 * 1024 * 1024);
  const written = file.write(bytes, 0).then((count) => ended.push(`wrote ${count}`));
  const close = file.close().then(() => ended.push('closed'));
  await assert.rejects(file.write(bytes, 0), closed);
  await assert.rejects(file.sync(), closed);
  await Promise.all([written, close]);
  assert.deepEqual(ended, [`wrote ${bytes.length}`, 'closed']);
});
