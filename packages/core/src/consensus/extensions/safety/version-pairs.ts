// A node that runs two state machines has two command versions, which rise independently. Messages and configurations
// hold one number, so the pair is written in decimal as 9 000 SSSSSSSSS FFF, in a range that plain versions do not use.
// A plain version counts as a pair without the second state machine.
//
// Pairs are only partially ordered: neither of (2, 0) and (1, 1) supports the other. Releases that compare the numbers
// are safe nevertheless. Their version is plain, so it is lower than every pair, and it is at most 1 for the key-value
// store, which every pair supports.

const BASE = 9e15;
const FIRST_LIMIT = 1000;
export const MAX_SECOND_VERSION = 999_999_999;
/** The second version of a node or cluster that has no second state machine. */
const NONE = -1;

export function versionPair(first: number, second: number): number {
  return second === NONE ? first : BASE + second * FIRST_LIMIT + first;
}

const isPair = (version: number): boolean => version >= BASE && version < versionPair(0, MAX_SECOND_VERSION + 1);

export function firstVersion(version: number): number {
  return isPair(version) ? version % FIRST_LIMIT : version;
}

/** Negative for a plain version. */
export function secondVersion(version: number): number {
  return isPair(version) ? Math.floor((version - BASE) / FIRST_LIMIT) : NONE;
}

export function supportsVersion(supported: number, needed: number): boolean {
  return firstVersion(supported) >= firstVersion(needed) && secondVersion(supported) >= secondVersion(needed);
}

/** The highest version that both support. */
export function commonVersion(a: number, b: number): number {
  return versionPair(Math.min(firstVersion(a), firstVersion(b)), Math.min(secondVersion(a), secondVersion(b)));
}

/** The lowest version that supports both. */
export function coveringVersion(a: number, b: number): number {
  return versionPair(Math.max(firstVersion(a), firstVersion(b)), Math.max(secondVersion(a), secondVersion(b)));
}

/** Takes the version of the application's state machine from `other`. That is the second of a pair, or a plain version. */
export function withAppVersionOf(version: number, other: number): number {
  return isPair(version) ? versionPair(firstVersion(version), secondVersion(other)) : other;
}

export function describeVersion(version: number): string {
  return isPair(version)
    ? `${firstVersion(version)} with stateMachine version ${secondVersion(version)}`
    : `${version}`;
}
