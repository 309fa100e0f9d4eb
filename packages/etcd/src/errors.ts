import { RaftError } from '@raft/core';
import { DecodeError } from '@raft/proto';

/** gRPC status codes. */
export const Code = {
  canceled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

/** Ends a call with a gRPC status. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

export type ErrorName =
  | 'emptyKey'
  | 'keyNotFound'
  | 'valueProvided'
  | 'leaseProvided'
  | 'tooManyOps'
  | 'duplicateKey'
  | 'invalidSortOption'
  | 'compacted'
  | 'futureRevision'
  | 'noSpace'
  | 'leaseNotFound'
  | 'leaseTtlTooLarge'
  | 'requestTooLarge'
  | 'tooManyRequests'
  | 'noLeader'
  | 'leaderChanged'
  | 'stopped'
  | 'timeout'
  | 'authNotEnabled'
  | 'authFailed'
  | 'noUser'
  | 'invalidToken'
  | 'permissionDenied';

/** Clients recognize these errors by their exact text. */
const known: Readonly<Record<ErrorName, readonly [number, string]>> = {
  emptyKey: [Code.invalidArgument, 'key is not provided'],
  keyNotFound: [Code.invalidArgument, 'key not found'],
  valueProvided: [Code.invalidArgument, 'value is provided'],
  leaseProvided: [Code.invalidArgument, 'lease is provided'],
  tooManyOps: [Code.invalidArgument, 'too many operations in txn request'],
  duplicateKey: [Code.invalidArgument, 'duplicate key given in txn request'],
  invalidSortOption: [Code.invalidArgument, 'invalid sort option'],
  compacted: [Code.outOfRange, 'mvcc: required revision has been compacted'],
  futureRevision: [Code.outOfRange, 'mvcc: required revision is a future revision'],
  noSpace: [Code.resourceExhausted, 'mvcc: database space exceeded'],
  leaseNotFound: [Code.notFound, 'requested lease not found'],
  leaseTtlTooLarge: [Code.outOfRange, 'too large lease TTL'],
  requestTooLarge: [Code.invalidArgument, 'request is too large'],
  tooManyRequests: [Code.resourceExhausted, 'too many requests'],
  noLeader: [Code.unavailable, 'no leader'],
  leaderChanged: [Code.unavailable, 'leader changed'],
  stopped: [Code.unavailable, 'server stopped'],
  timeout: [Code.unavailable, 'request timed out'],
  authNotEnabled: [Code.failedPrecondition, 'authentication is not enabled'],
  authFailed: [Code.invalidArgument, 'authentication failed, invalid user ID or password'],
  noUser: [Code.invalidArgument, 'user name is empty'],
  invalidToken: [Code.unauthenticated, 'invalid auth token'],
  permissionDenied: [Code.permissionDenied, 'permission denied'],
};

export function etcdError(name: ErrorName): EtcdError {
  const [code, text] = known[name];
  return new EtcdError(code, `etcdserver: ${text}`);
}

const byRaftCode: Readonly<Partial<Record<RaftError['code'], ErrorName>>> = {
  RAFT_NOT_LEADER: 'noLeader',
  RAFT_PROPOSAL_DROPPED: 'leaderChanged',
  RAFT_OVERLOADED: 'tooManyRequests',
  RAFT_MEMORY_FULL: 'noSpace',
  RAFT_STORAGE_FULL: 'noSpace',
  RAFT_NODE_STOPPED: 'stopped',
  RAFT_TIMEOUT: 'timeout',
  RAFT_HISTORY_GONE: 'compacted',
  RAFT_LEASE_NOT_FOUND: 'leaseNotFound',
  RAFT_UNAUTHENTICATED: 'invalidToken',
  RAFT_PERMISSION_DENIED: 'permissionDenied',
};

/** Returns undefined for an internal error. */
export function toEtcdError(error: unknown): EtcdError | undefined {
  if (error instanceof EtcdError) return error;
  if (error instanceof DecodeError) return new EtcdError(Code.invalidArgument, error.message);
  if (!(error instanceof RaftError)) return undefined;
  if (error.maybeDone) return unknownOutcome(error.message);
  const name = byRaftCode[error.code];
  if (name !== undefined) return etcdError(name);
  if (error.code === 'RAFT_INVALID_ARGUMENT') return new EtcdError(Code.invalidArgument, error.message);
  return new EtcdError(
    error.code === 'RAFT_COMMAND_VERSION' ? Code.failedPrecondition : Code.unavailable,
    error.message,
  );
}

/**
 * etcd reports an unknown outcome as Unavailable, which the npm client and Patroni retry. The npm client also retries
 * Unknown, Internal, Aborted, Canceled, DeadlineExceeded and ResourceExhausted, and Patroni FailedPrecondition.
 */
export function unknownOutcome(why: string): EtcdError {
  return new EtcdError(Code.dataLoss, `unknown outcome: ${why}`);
}
