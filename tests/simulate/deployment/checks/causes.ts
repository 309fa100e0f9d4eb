import { RaftError } from '@raft/core';

/** What was true from the start of a call to its end. */
export interface Facts {
  /** The same leader was connected to a quorum. */
  readonly hadQuorum: boolean;
  /** Every member that the client can ask knew a leader. */
  readonly knewLeader: boolean;
  /** The client had to be served, because it had had the time to recover from all faults. */
  readonly wasHealthy: boolean;
  /** No cluster has been healed or replaced so far. */
  readonly hadOneHistory: boolean;
  /** The call's timeout was so short that even a healthy cluster could miss it. */
  readonly hadShortTimeout?: boolean;
}

/** No fault of these runs expires a session or fills a disk, so any other code is false. */
const possibleCodes: ReadonlySet<string> = new Set([
  'RAFT_TIMEOUT',
  'RAFT_UNKNOWN_OUTCOME',
  'RAFT_LEASE_LOST',
  'RAFT_OVERLOADED',
]);

const overloaded = [/overloaded/, 'wasHealthy', 'the load was light'] as const;

/** A timeout has one code for all causes, and names the cause in its message. Each claim has the fact that refutes it. */
const claims: readonly (readonly [claim: RegExp, refutedBy: keyof Facts, truth: string])[] = [
  [/(?:not reach a|no|without a) quorum/, 'hadQuorum', 'the leader had a quorum'],
  [/leader changed/, 'wasHealthy', 'the leader stayed the same'],
  [/lost leadership/, 'wasHealthy', 'the leader stayed the same'],
  [/no leader is known/, 'knewLeader', 'the leader was known'],
  overloaded,
];

/** A cause from before the call states its age, and must have been true at that time. */
export function ageOfCauseMs(error: unknown): number {
  return Number(/\(as of (\d+) ms ago\)/.exec(String(error))?.[1] ?? 0);
}

/** Returns the truth if the error names a false cause. */
export function refute(error: unknown, facts: Facts): string | undefined {
  if (error instanceof RaftError && error.code.startsWith('RAFT_HISTORY_') && !facts.hadOneHistory) return undefined;
  if (!(error instanceof RaftError && possibleCodes.has(error.code))) return 'no fault explains this error';
  // Once a call has missed its deadline behind others, calls with a similar timeout may be refused, even under a light load.
  const checked = facts.hadShortTimeout === true ? claims.filter((claim) => claim !== overloaded) : claims;
  return checked.find(([claim, fact]) => facts[fact] && claim.test(error.message))?.[2];
}
