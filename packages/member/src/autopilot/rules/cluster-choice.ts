import type { Address } from '@raft/core';
import type { Report } from '../shared/report.js';

// Which cluster to join, as a pure function. A stale record can lead to an instance of another deployment, so having found
// a cluster is not enough.

export interface Candidates {
  readonly self: Report;
  /** The addresses that this instance's own lookups have returned. */
  readonly discovered: readonly Address[];
  readonly responses: ReadonlyMap<Address, Report>;
  /** The addresses whose last request failed. */
  readonly failed: ReadonlySet<Address>;
}

export interface Choice {
  /** A member of the cluster that knows its leader. */
  readonly member: Report;
  /** False if the cluster and this instance discover different addresses. */
  readonly isCertain: boolean;
}

/** Returns the cluster, other than its own, that most of an instance's addresses belong to, if it has a leader. */
export function chooseCluster({ self, discovered, responses, failed }: Candidates): Choice | undefined {
  const isOwn = (address: Address): boolean => address === self.address || responses.get(address)?.id === self.id;
  const others = discovered.filter((address) => !isOwn(address));
  const members = [...responses.values()].filter(
    ({ hasLog, clusterUuid }) => hasLog && clusterUuid !== '' && !(self.hasLog && clusterUuid === self.clusterUuid),
  );
  const sizeOf = (uuid: string): number => others.filter((one) => responses.get(one)?.clusterUuid === uuid).length;
  const uuids = [...new Set(members.map(({ clusterUuid }) => clusterUuid))];
  const [first = '', second] = uuids.toSorted((a, b) => sizeOf(b) - sizeOf(a));
  const chosen = members.filter(({ clusterUuid }) => clusterUuid === first);
  const member = chosen.find(({ leaderAddress }) => leaderAddress !== '');
  if (member === undefined) return undefined;
  const hasMajority = 2 * sizeOf(first) > others.length;
  if (!hasMajority && others.some((address) => !responses.has(address) && !failed.has(address))) return undefined;
  if (second !== undefined && sizeOf(second) === sizeOf(first)) return undefined;
  const theirs = new Set(chosen.flatMap((report) => report.discovered));
  const common = discovered.filter((address) => theirs.has(address)).length;
  // Neither condition is enough alone: a single stale DNS record on either side could cause it.
  const listsSelf = [...theirs].some(isOwn);
  const isListed = sizeOf(first) > 0;
  // A cluster's lookups may not list this instance yet. They still return mostly the same addresses.
  const isSimilar = 2 * common > discovered.length || ((hasMajority || listsSelf) && 2 * common > theirs.size);
  const isMutual = isSimilar || (listsSelf && isListed);
  if (isMutual) return { member, isCertain: true };
  return isListed || listsSelf ? { member, isCertain: false } : undefined;
}

/**
 * Whether the sender of a request counts as discovered, even if no lookup lists it. It is not enough that a former
 * member of the caller's cluster had this instance's address, because addresses are reused across deployments.
 */
export function isDiscoveredCaller(
  caller: Report,
  { self, discovered, responses }: Omit<Candidates, 'failed'>,
): boolean {
  if (caller.hasLog && caller.clusterUuid === self.clusterUuid) return true;
  if (!caller.discovered.some((one) => one === self.address || responses.get(one)?.id === self.id)) return false;
  // Without data at stake, one stale record must not tie two deployments together.
  return caller.hasLog || 2 * discovered.filter((one) => caller.discovered.includes(one)).length > discovered.length;
}
