/** Enabled in production: the Raft core must stop when an invariant is violated. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) broken(message);
}

/** Use this on hot paths, where building the message for `assert` would cost more than the work itself. */
export function broken(message: string): never {
  throw new Error(`Raft invariant violated: ${message}`);
}

/** For the invariants that hold only as long as a quorum remembers what it has acknowledged. */
export function majorityLostData(symptom: string): never {
  broken(
    `${symptom}: a majority has lost its data. Most likely, members run on older copies of their data, such as reverted VM snapshots, or their disks ignore fsync. Stop all members, compare their logs with "raft-server storage diff", and start a new cluster from the one to keep with "raft-server storage recover"`,
  );
}
