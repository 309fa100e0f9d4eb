import type { Address, NodeId } from '@raft/core';
import type { Observation } from './formation.js';
import type { Absence } from './suspension.js';

/** `id` is the instance that responds at the address. */
export type Absences = ReadonlyMap<Address, Absence & { readonly id: NodeId | undefined }>;

export interface Interval {
  /** The addresses of the members, and those at which a cluster was seen. */
  readonly known: readonly Address[];
  /** The addresses at which the last request found nothing listening. */
  readonly refused: ReadonlySet<Address>;
  /** `elapsedMs` is the time since the last observation. `omittedMs` is the part of it with usable lookup results. */
  readonly elapsedMs: number;
  readonly omittedMs: number;
}

/** Updates what a survivor has seen of its old cluster. A silent address may be a member that joined after the partition. */
export function trackAbsences(
  before: Absences,
  observation: Omit<Observation, 'suspects'>,
  interval: Interval,
): Absences {
  const { self, addresses, responses, failed } = observation;
  const { known, refused, elapsedMs, omittedMs } = interval;
  const silent = addresses.filter((one) => failed.has(one) && !refused.has(one) && !self.removed.includes(one));
  return new Map(
    [...new Set([self.address, ...before.keys(), ...known, ...silent])].map((address) => {
      const report = address === self.address ? self : responses.get(address);
      let state: Absence['state'] = 'omitted';
      if (report !== undefined) state = report.leaderAddress === '' ? 'leaderless' : 'active';
      else if (addresses.includes(address)) state = refused.has(address) ? 'refusing' : 'active';
      const last = before.get(address);
      const isSame = last?.state === state && last.id === report?.id;
      const ms = isSame ? last.ms + (state === 'omitted' ? omittedMs : elapsedMs) : 0;
      const earlierMs = last?.activeMs ?? 0;
      const activeMs = { active: earlierMs + elapsedMs, omitted: earlierMs, refusing: 0, leaderless: 0 }[state];
      return [address, { state, id: report?.id, ms, activeMs }];
    }),
  );
}

const isIpAddress = (address: Address): boolean => /^(\[|[\d.]+:)/.test(address);

/**
 * Returns the advertised addresses that discovery may still list in another form, such as a host name by its IP address.
 * An address that refuses connections does not say who is behind it, so it may be any of these members, behind a firewall.
 */
export function possibleAliases(
  advertised: readonly Address[],
  { self, addresses, responses, refusing }: Omit<Observation, 'suspects'>,
  lookedUp: readonly Address[],
): Address[] {
  const anonymous = addresses.filter((one) => refusing.has(one) && !self.removed.includes(one));
  const isTranslated = lookedUp.some((one) => !lookedUp.includes(responses.get(one)?.address ?? one));
  return advertised.filter((own) => anonymous.some((one) => isTranslated || isIpAddress(one) !== isIpAddress(own)));
}
