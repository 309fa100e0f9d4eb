import { join } from 'node:path';
import { closeAfter, ignoreMissing, writeWhole } from '@raft/storage-common/internal';
import { withContext } from '../errors.js';
import { readFile } from '../disk/file-system.js';
import type { File, FileSystem } from '../disk/file-system.js';
import { decodeChangeFile } from '../format/change.js';
import type { DirectoryChange, FileChange, FileWrite } from '../format/change.js';
import { changeName, temporarySuffix } from '../format/layout.js';

/*
 * A repair or recovery changes several files and must be atomic, so all its writes are first recorded in the `change`
 * file. The change is committed once that file and its directory entry are durable. From then on, opening the directory
 * replays the writes before doing anything else, repeatedly if necessary.
 */

const zeros: Buffer = Buffer.alloc(1024 * 1024);

/**
 * Completes a committed change. Returns a message describing it, or undefined if it was already complete. Throws {@link
 * StorageError} `RAFT_STORAGE_CORRUPT` if the `change` file is corrupt.
 */
export async function finishChange(fileSystem: FileSystem, directory: string): Promise<string | undefined> {
  const path = join(directory, changeName);
  const change = await readChange(fileSystem, path);
  if (change) await applyChange(fileSystem, directory, change);
  else await removeChange(fileSystem, directory);
  return change && `completed an interrupted ${change.what}`;
}

function readChange(fileSystem: FileSystem, path: string): Promise<DirectoryChange | undefined> {
  return readFile(fileSystem, path, async (file) => {
    const bytes = Buffer.alloc(await file.size());
    await file.read(bytes, 0);
    return decodeChangeFile(bytes, path);
  });
}

/** Applies the change recorded in the `change` file, then removes that file. */
export async function applyChange(
  fileSystem: FileSystem,
  directory: string,
  { files }: DirectoryChange,
): Promise<void> {
  const sync = (): Promise<void> => fileSystem.syncDirectory(directory);
  // This is the commit point: after this fsync, the change survives a power failure.
  await withContext(`sync ${directory}`, sync, 'broken');
  for (const file of files) {
    const path = join(directory, file.name);
    await withContext(`change ${path}`, () => changeFile(fileSystem, path, file), 'broken');
  }
  await withContext(`sync ${directory}`, sync, 'broken');
  await removeChange(fileSystem, directory);
}

async function changeFile(
  fileSystem: FileSystem,
  path: string,
  { removed, madeBytes, writes }: FileChange,
): Promise<void> {
  if (removed) return fileSystem.remove(path).catch(ignoreMissing);
  if (madeBytes > 0) {
    await fileSystem.remove(path + temporarySuffix).catch(ignoreMissing);
    return replaceFile(fileSystem, path, (file) =>
      writeAll(file, [{ offset: 0, data: new Uint8Array(), zeros: madeBytes }, ...writes]),
    );
  }
  await writeAndSync(await fileSystem.open(path, 'write'), (file) => writeAll(file, writes));
}

/** Closes the file once the writes are durable. */
function writeAndSync(opened: File, write: (file: File) => Promise<void>): Promise<void> {
  return closeAfter(opened, async (file) => {
    await write(file);
    await file.sync();
  });
}

/** Writes a temporary file and renames it once its contents are durable. */
export async function replaceFile(
  fileSystem: FileSystem,
  path: string,
  fill: (file: File) => Promise<void>,
): Promise<void> {
  const temporary = path + temporarySuffix;
  await writeAndSync(await fileSystem.open(temporary, 'create'), fill);
  await fileSystem.rename(temporary, path);
}

async function writeAll(file: File, writes: readonly FileWrite[]): Promise<void> {
  for (const { offset, data, zeros: count } of writes) {
    if (count === 0) await writeWhole(file, data, offset);
    else await writeZeros(file, offset, offset + count);
  }
}

export async function writeZeros(file: File, from: number, to: number): Promise<void> {
  for (let at = from; at < to; at += zeros.length) await writeWhole(file, zeros.subarray(0, to - at), at);
}

/**
 * Marks the change as complete before removing its file. A power failure can undo the removal, and the change must not
 * be replayed on newer data.
 */
async function removeChange(fileSystem: FileSystem, directory: string): Promise<void> {
  const path = join(directory, changeName);
  await withContext(
    `remove ${path}`,
    async () => {
      await writeAndSync(await fileSystem.open(path, 'write'), (file) => writeWhole(file, Buffer.alloc(1), 0));
      await fileSystem.remove(path);
      await fileSystem.syncDirectory(directory);
    },
    'broken',
  );
}
