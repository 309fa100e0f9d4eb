import { InvalidArgumentError, StorageError } from '@raft/core';
import type { StorageIdentity } from '@raft/core';

/** A `RAFT_STORAGE_CORRUPT` error. The offline tools report only `what`, because they give their own advice. */
export class CorruptionError extends StorageError {
  /** Identifies the corrupt file or key and describes the problem. */
  readonly what: string;

  constructor(what: string, advice: string, options?: { cause?: unknown }) {
    super('RAFT_STORAGE_CORRUPT', `${what}. ${advice}`, options);
    this.name = 'StorageError';
    this.what = what;
  }
}

/** A `RAFT_STORAGE_IDENTITY` error that names the directory's owner. */
export class IdentityError extends StorageError {
  readonly owner: StorageIdentity;

  constructor(message: string, { clusterId, nodeId, groupId }: StorageIdentity) {
    super('RAFT_STORAGE_IDENTITY', message);
    this.name = 'StorageError';
    this.owner = { clusterId, nodeId, groupId };
  }
}

/** Throws {@link StorageError} `RAFT_STORAGE_IDENTITY` if the directory belongs to another cluster, node or group. */
export function checkIdentity(directory: string, found: StorageIdentity, wanted: StorageIdentity): void {
  for (const name of ['cluster', 'node', 'group'] as const) {
    const key = `${name}Id` as const;
    if (found[key] === wanted[key]) continue;
    const message = `${directory} belongs to ${name} ${found[key]}, not to ${name} ${wanted[key]}; use a separate directory for each ${name}`;
    throw new IdentityError(message, found);
  }
}

/** A repair or recovery never overwrites the backup that an earlier one made. */
export function existingCopyError(copyTo: string): InvalidArgumentError {
  return new InvalidArgumentError(`${copyTo} already exists; choose a new directory for the backup`);
}

/** Wraps an error that occurred after the commit point of a repair or recovery, which can no longer be rolled back. */
export function unfinishedChangeError(cause: StorageError): StorageError {
  const advice = 'the change is committed but incomplete; the next start, or the next run of this tool, completes it';
  return new StorageError(cause.code, `${cause.message}; ${advice}`, { cause });
}
