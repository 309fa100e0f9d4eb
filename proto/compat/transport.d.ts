// Deprecated entry point: import from @raft/net instead.
export * from '@raft/net/compat';
