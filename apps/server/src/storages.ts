import type { Logger, Storage, StorageInspector } from '@raft/core';
import { UsageError } from './usage-error.js';

export interface StorageChoice {
  /** Whether the backend stores its data in the `--data` directory. */
  readonly needsData: boolean;
  make(options: StorageOptions): Promise<Storage>;
  /** Whether a directory with these files contains data of this backend, even if it is corrupt. */
  hasData?(files: readonly string[]): boolean;
  /** Opens a stopped node's data for `raft-server storage`. Absent if the backend persists nothing. */
  readonly inspect?: Inspect;
}

/** Inspects all groups if `groupId` is undefined. */
export type Inspect = (directory: string, groupId: string | undefined) => Promise<StorageInspector>;

export interface StorageOptions {
  /** Empty unless `needsData` is set. */
  readonly directory: string;
  readonly logger: Logger;
}

const hasLevelData = (files: readonly string[]): boolean =>
  files.some((name) => name === 'raft-level' || name === 'db');

export const storageNames = ['inmemory', 'simplefile', 'level'] as const;
export type StorageName = (typeof storageNames)[number];

/** Storage backends, keyed by their `--storage` name. Only the selected one is loaded. */
export const storages: Readonly<Record<StorageName, StorageChoice>> = {
  inmemory: { needsData: false, make: async () => (await import('@raft/storage-memory')).memoryStorage() },
  simplefile: {
    needsData: true,
    // Both disk backends use the name `change` for an interrupted change.
    hasData: (files) =>
      files.some((name) => name === 'store' || /^\d{10}\.(log|snapshot)$/.test(name)) ||
      (files.includes('change') && !hasLevelData(files)),
    make: async ({ directory, logger }) => (await import('@raft/storage-file')).fileStorage({ directory, logger }),
    inspect: async (directory, groupId) => {
      const inspector = await (await import('@raft/storage-file')).inspectFileStorage({ directory });
      const found = inspector.identity?.groupId;
      if (groupId === undefined || found === undefined || found === groupId) return inspector;
      await inspector.close();
      throw new UsageError(`${directory} contains group ${found}, not ${groupId}`);
    },
  },
  level: {
    needsData: true,
    hasData: hasLevelData,
    make: async ({ directory, logger }) => (await import('@raft/storage-level')).levelStorage({ directory, logger }),
    inspect: async (directory, groupId) =>
      (await import('@raft/storage-level')).inspectLevelStorage({
        directory,
        ...(groupId !== undefined && { groupId }),
      }),
  },
};

/** The storage backends that `raft-server storage` can inspect. */
export const inspectableNames: readonly StorageName[] = storageNames.filter((name) => storages[name].inspect);

/** Detects the storage backend from a directory's file names. Returns undefined if none matches. */
export function detectStorage(files: readonly string[]): StorageName | undefined {
  return storageNames.find((name) => storages[name].hasData?.(files));
}
