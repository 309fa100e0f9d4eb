import type { File, FileSystem, Lane } from './file-system.js';

/** The operations that snapshots and segment upkeep need. */
export type LaneFileSystem = Pick<FileSystem, 'open' | 'rename' | 'remove' | 'syncDirectory'>;

/** Runs each operation, including those on opened files, in the lane that `lane` returns at the time of the call. */
export function inLane(fileSystem: LaneFileSystem, lane: () => Lane): LaneFileSystem {
  return {
    open: async (path, mode) => fileInLane(await fileSystem.open(path, mode, lane()), lane),
    rename: (from, to) => fileSystem.rename(from, to, lane()),
    remove: (path) => fileSystem.remove(path, lane()),
    syncDirectory: (path) => fileSystem.syncDirectory(path, lane()),
  };
}

function fileInLane(file: File, lane: () => Lane): File {
  return {
    read: (target, position) => file.read(target, position, lane()),
    write: (source, position) => file.write(source, position, lane()),
    sync: () => file.sync(lane()),
    size: () => file.size(),
    close: () => file.close(),
  };
}
