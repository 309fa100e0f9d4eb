// Deprecated entry point: import from @raft/storage-common instead.
export * from '@raft/storage-common';
