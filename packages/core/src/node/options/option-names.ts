import type { RaftNodeOptions } from './options.js';

/**
 * Every option of {@link createNode}, which the compiler holds complete, and those that {@link startNode}
 * adds.
 */
export const optionNames: Readonly<
  Record<keyof RaftNodeOptions<never, never, never, never> | 'listen' | 'service', true>
> = {
  id: true,
  clusterId: true,
  groupId: true,
  storage: true,
  transport: true,
  listen: true,
  service: true,
  stateMachine: true,
  bootstrap: true,
  heartbeatIntervalMs: true,
  electionTimeoutMs: true,
  preVote: true,
  checkQuorum: true,
  priority: true,
  maxClockDrift: true,
  quiesce: true,
  commandVersions: true,
  forward: true,
  maxEntryBytes: true,
  maxMessageBytes: true,
  maxInflightMessages: true,
  maxInflightBytes: true,
  maxUncommittedBytes: true,
  maxPending: true,
  cacheBytes: true,
  snapshotThresholdEntries: true,
  snapshotThresholdBytes: true,
  retainedEntries: true,
  retainedBytes: true,
  snapshotChunkBytes: true,
  maxSnapshotStreams: true,
  maxSnapshotBytesPerSecond: true,
  readmitWiped: true,
  maxSessions: true,
  sessionTimeoutMs: true,
  clock: true,
  random: true,
  logger: true,
};
