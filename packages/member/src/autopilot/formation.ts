import type { Address, NodeId } from '@raft/core';
import type { Formation, Report } from './report.js';

// The decisions that form a new cluster, as pure functions of what an instance has observed.
//
// 1. View. Each instance polls every discovered address. If all respond and none has a cluster, their ids are its view.
// 2. Proposal. When all have the same stable view, the instance with the lowest id proposes a formation, which names the
//    view id of each founder.
// 3. Confirmation. A founder confirms only if its view id is still the named one, so a stale proposal fails. It then
//    confirms nothing else until it has abandoned the formation, which changes its view id.
// 4. Founding. Founders tell each other who has confirmed. A voter stores the cluster once a majority of the voters
//    know that everyone has. They can therefore finish without the proposer, and no instance is left alone with a
//    cluster that the others know nothing about.

export interface Observation {
  readonly self: Report;
  /** The result of a recent lookup, or undefined if it failed. */
  readonly discovered: readonly Address[] | undefined;
  /** Addresses that must respond even if discovery omits them, because they may have a cluster. */
  readonly suspects: readonly Address[];
  /** The latest recent response from each address. */
  readonly responses: ReadonlyMap<Address, Report>;
}

export type View = { readonly instances: readonly Report[] } | { readonly obstacle: string };

/** Returns the instances that could form a cluster, sorted by id, or the reason why they cannot. */
export function viewOf({ self, discovered, suspects, responses }: Observation, bootstrapExpect: number): View {
  const member = [...responses.values()].find((report) => report.hasLog || report.clusterUuid !== '');
  if (member !== undefined) return { obstacle: `a leader of the existing cluster at ${member.address}` };
  if (bootstrapExpect === 0) return { obstacle: 'an existing cluster, because bootstrapExpect is 0' };
  if (discovered === undefined) return { obstacle: 'discovery to succeed' };
  if (discovered.length === 0) return { obstacle: 'discovery to return an address' };
  const silent = [...new Set([...discovered, ...suspects])].filter((address) => !responses.has(address));
  if (silent.length > 0) return { obstacle: `a response from ${silent.join(', ')}, which may have a cluster` };
  // An instance may have several addresses.
  const byId = new Map(
    [...discovered.flatMap((address) => responses.get(address) ?? []), self].map((one) => [one.id, one]),
  );
  const instances = [...byId.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const stopping = instances.find((report) => report.state !== 'running');
  if (stopping !== undefined) return { obstacle: `the instance at ${stopping.address} to stop` };
  if (instances.length >= bootstrapExpect) return { instances };
  return { obstacle: `${bootstrapExpect} instances to form a cluster (bootstrapExpect); found ${instances.length}` };
}

/** Whether `self` should propose a formation of the instances in its view. */
export function mayPropose(self: Report, instances: readonly Report[]): boolean {
  const agrees = (report: Report): boolean => report.formation === null && report.view.join() === self.view.join();
  return self.view[0] === self.id && instances.every(agrees);
}

export function mayConfirm(self: Report, { founders }: Formation): boolean {
  return self.formation === null && founders.some(({ id, viewId }) => id === self.id && viewId === self.viewId);
}

/**
 * Decides what becomes of the formation that `self` has confirmed. `responses` must be to requests that were sent after
 * the confirmation, because an earlier one may show a view that precedes the proposal.
 */
export function outcomeOf(
  self: Report,
  { clusterUuid, founders }: Formation,
  responses: ReadonlyMap<Address, Report>,
): 'found' | 'abandon' | 'wait' {
  const reports = [...responses.values(), self];
  if (reports.some((report) => report.hasLog && report.clusterUuid === clusterUuid)) return 'found';
  if (reports.some((report) => report.hasLog)) return 'abandon';
  const isPart = (report: Report): boolean => (report.formation ?? report).clusterUuid === clusterUuid;
  const knowsAll = (id: NodeId): boolean =>
    reports.some((report) => report.id === id && isPart(report) && report.confirmed.length === founders.length);
  const voters = founders.filter(({ isVoter }) => isVoter);
  if (2 * voters.filter(({ id }) => knowsAll(id)).length > voters.length) return 'found';
  const hasDefected = founders.some(({ id, address, viewId }) => {
    const report = responses.get(address);
    if (report === undefined || (report.id === id && isPart(report))) return false;
    return report.id !== id || report.viewId !== viewId || report.formation !== null;
  });
  return hasDefected ? 'abandon' : 'wait';
}
