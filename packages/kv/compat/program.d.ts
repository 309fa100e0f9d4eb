// Deprecated entry point: import from @raft/cli instead.
export * from '@raft/cli';
