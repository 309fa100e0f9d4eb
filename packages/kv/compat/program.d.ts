// Deprecated entry point, kept for applications that import it.
export * from '@raft/cli/compat';
