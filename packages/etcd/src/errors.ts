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

/** Clients recognize these errors by their exact text. */
const known = {
  emptyKey: ['invalidArgument', 'key is not provided'],
  keyNotFound: ['invalidArgument', 'key not found'],
  valueProvided: ['invalidArgument', 'value is provided'],
  leaseProvided: ['invalidArgument', 'lease is provided'],
  tooManyOps: ['invalidArgument', 'too many operations in txn request'],
  duplicateKey: ['invalidArgument', 'duplicate key given in txn request'],
  invalidSortOption: ['invalidArgument', 'invalid sort option'],
  compacted: ['outOfRange', 'mvcc: required revision has been compacted'],
  futureRevision: ['outOfRange', 'mvcc: required revision is a future revision'],
  noSpace: ['resourceExhausted', 'mvcc: database space exceeded'],
  leaseNotFound: ['notFound', 'requested lease not found'],
  leaseTtlTooLarge: ['outOfRange', 'too large lease TTL'],
  requestTooLarge: ['invalidArgument', 'request is too large'],
  tooManyRequests: ['resourceExhausted', 'too many requests'],
  noLeader: ['unavailable', 'no leader'],
  leaderChanged: ['unavailable', 'leader changed'],
  stopped: ['unavailable', 'server stopped'],
  timeout: ['unavailable', 'request timed out'],
  authNotEnabled: ['failedPrecondition', 'authentication is not enabled'],
  authFailed: ['invalidArgument', 'authentication failed, invalid user ID or password'],
  noUser: ['invalidArgument', 'user name is empty'],
  invalidToken: ['unauthenticated', 'invalid auth token'],
  permissionDenied: ['permissionDenied', 'permission denied'],
} as const;

type ErrorName = keyof typeof known;

export function etcdError(name: ErrorName): EtcdError {
  const [code, text] = known[name];
  return new EtcdError(Code[code], `etcdserver: ${text}`);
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
