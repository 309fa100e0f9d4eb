/** Whether a disk backend creates this entry in its data directory, unlike a key file or `lost+found`. */
export function isStorageFile(name: string): boolean {
  return /^(?:LOCK|db|(?:store|raft-level|change|\d{10}\.(?:log|snapshot))(?:\.tmp)?|(?:inspect|logs)\.tmp-\w+)$/.test(
    name,
  );
}

/** Whether this entry shows that a disk backend has data in the directory. */
export function isStoredData(name: string): boolean {
  return /^(?:store|raft-level|\d{10}\.(?:log|snapshot))$/.test(name);
}

/** Whether this entry is the socket file with which a process locks, or has locked, the directory. */
export function isLockSocket(name: string): boolean {
  return /^LOCK-[\da-f]{16}$/.test(name);
}
