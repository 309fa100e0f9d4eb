import type { Address, LogIndex, NodeId } from '@raft/core';
import { possibleAliases, trackAbsences } from '../rules/absences.js';
import type { Absences } from '../rules/absences.js';
import type { Contacts } from '../sources/contacts.js';
import type { Context } from '../shared/context.js';
import { sharedAddresses } from '../rules/formation.js';
import type { Observation } from '../rules/formation.js';
import { isDiscoveredCaller } from '../rules/cluster-choice.js';
import type { Lookups } from '../sources/lookups.js';
import { idsOf } from '../sources/members.js';
import type { Members } from '../sources/members.js';
import { isGoneForGood } from '../shared/report.js';
import type { Report } from '../shared/report.js';
import { stoppedForMs } from '../rules/suspension.js';

interface Suspect {
  readonly id: NodeId;
  readonly clusterUuid: string;
  readonly seenAt: number;
  /** False for a founder that may or may not have founded the cluster. */
  readonly isCertain: boolean;
}

/** Tracks where a cluster may be running and which instances are gone, while this instance has no leader. */
export class ClusterTracker {
  /** The UUID of a cluster that has disappeared from an address where it was seen. Empty if there is none. */
  vanished = '';
  absences: Absences = new Map();
  readonly #context: Context;
  readonly #contacts: Contacts;
  readonly #lookups: Lookups;
  readonly #members: Members;
  /** The addresses that may have a cluster. They are remembered because a lookup can omit a running instance. */
  readonly #suspects = new Map<Address, Suspect>();
  /** When each caller that counts as discovered (`isDiscoveredCaller`) sent its last request. */
  readonly #calledAt = new Map<Address, number>();
  /** For how many milliseconds successful lookups have omitted each address that is of interest. */
  #omittedMs = new Map<Address, number>();
  /** The voters at whose addresses other instances have responded, and from when they count as gone. */
  readonly #replaced = new Map<NodeId, number>();
  /** The instances that recently stopped permanently. Their earlier responses may still be cached or in flight. */
  readonly #stoppedAt = new Map<NodeId, number>();
  #observedAt: number | undefined;
  /** The highest log index seen, less the time in microseconds at which it was current. */
  #indexOffset = Number.NEGATIVE_INFINITY;

  constructor(context: Context, contacts: Contacts, lookups: Lookups, members: Members) {
    this.#context = context;
    this.#contacts = contacts;
    this.#lookups = lookups;
    this.#members = members;
  }

  /** The addresses from this instance's own lookups. One that the last lookup omits counts only if it responds. */
  discovered(responses: ReadonlyMap<Address, Report> = this.#contacts.responses()): Address[] {
    const { latest = [], recent } = this.#lookups;
    return [...new Set([...latest, ...recent.filter((address) => responses.has(address))])];
  }

  /** The addresses that this instance tells the others about. Survivors and callers count even if no lookup lists them. */
  shared(responses: ReadonlyMap<Address, Report> = this.#contacts.responses()): Address[] {
    const unlisted = [...responses].filter(
      ([address, { hasLog, leaderAddress }]) => (hasLog && leaderAddress === '') || this.#calledAt.has(address),
    );
    return [...new Set([...this.discovered(responses), ...unlisted.map(([address]) => address)])];
  }

  /** The addresses to poll. */
  get addresses(): Address[] {
    const responses = this.#contacts.responses();
    const listed = sharedAddresses(this.shared(responses), responses);
    const advertised = listed.flatMap((address) => responses.get(address)?.address ?? []);
    return [...new Set([...listed, ...advertised, ...this.#calledAt.keys(), ...this.#suspects.keys()])];
  }

  /** The voters of this node's configuration that will never return. */
  get gone(): Set<NodeId> {
    const isGone = ([id, address]: [NodeId, Address]): boolean => {
      const { report, hasDirectory = false } = this.#members.get(id) ?? {};
      if (hasDirectory || !this.#members.isAutomatic(id)) return false;
      const isReplaced = this.#context.clock.now() >= (this.#replaced.get(id) ?? Infinity);
      return isReplaced || this.#isOmitted(address) || (report !== undefined && isGoneForGood(report));
    };
    return new Set(this.#otherVoters.filter(isGone).map(([id]) => id));
  }

  /** See {@link stoppedForMs}. */
  get stoppedForMs(): number {
    const { control, id: self, timing } = this.#context;
    const stopFirst = idsOf(control.raft.configuration).every((id) => id === self || this.#members.get(id)?.stopsFirst);
    return stoppedForMs([...this.absences.values()], stopFirst, timing);
  }

  /** An index that no cluster seen so far can have reached, since none appends more than one entry per microsecond. */
  unusedIndex(now: number): LogIndex {
    return Math.ceil(this.#indexOffset + now * 1000) + 1;
  }

  /** Records that a log ended at `index` at the time `at`. */
  sawIndex(index: LogIndex, at: number): void {
    this.#indexOffset = Math.max(this.#indexOffset, index - at * 1000);
  }

  suspects(clusterUuid: string): boolean {
    return [...this.#suspects.values()].some((suspect) => suspect.clusterUuid === clusterUuid);
  }

  suspectFounder(id: NodeId, address: Address, clusterUuid: string, seenAt: number): void {
    this.#suspects.set(address, { id, clusterUuid, seenAt, isCertain: false });
  }

  /** Records a report. Requests count as well as responses, because a firewall may block one direction. */
  receive(report: Report): void {
    const { address, hasLog, id } = report;
    this.#replaced.delete(id);
    if (isGoneForGood(report)) {
      this.#stoppedAt.set(id, this.#context.clock.now());
      return this.#clear(address);
    }
    if (report.leaderAddress === '') this.#omittedMs.delete(address);
    if (hasLog && this.#lookups.latest?.includes(address) === true) this.#suspect(address, report);
  }

  /** Records a request. A caller with data blocks a formation from now on, even if it cannot be called back. */
  receiveCall(caller: Report, self: Report): void {
    const { clock } = this.#context;
    const responses = this.#contacts.responses();
    if (!isDiscoveredCaller(caller, { self, responses, discovered: this.discovered(responses) })) return;
    this.#calledAt.set(caller.address, clock.now());
    this.#omittedMs.delete(caller.address);
    if (caller.hasLog) this.#suspect(caller.address, caller);
  }

  /** Called once this instance has a leader. */
  reset(): void {
    this.#suspects.clear();
    this.#calledAt.clear();
    this.absences = new Map();
    this.#omittedMs.clear();
    this.#replaced.clear();
    this.#stoppedAt.clear();
    this.#observedAt = undefined;
  }

  /**
   * `joinTarget` is the cluster that this instance has chosen. Also tracks how long lookups omit `founders`, which may
   * have data.
   */
  observe(self: Report, joinTarget: string, founders: readonly Address[], now: number): Observation {
    for (const [address, at] of this.#calledAt)
      if (now - at > this.#context.timing.deadMs) this.#calledAt.delete(address);
    const responses = this.#contacts.responses();
    const observation = {
      self,
      responses,
      lookup: this.#lookups.latest,
      addresses: sharedAddresses(this.shared(responses), responses),
      failed: this.#contacts.failed(),
      refusing: this.#contacts.refusing(),
    };
    this.#countOmissions(observation, founders, now);
    this.#updateSuspects(observation, joinTarget, now);
    for (const [id, address] of this.#otherVoters) {
      const found = address === self.address ? self : responses.get(address);
      if ([...responses.values()].some((report) => report.id === id)) this.#replaced.delete(id);
      else if (found !== undefined && !this.#replaced.has(id)) {
        // Instances that restart with their data may have swapped addresses, so the voter gets time to appear elsewhere.
        const mayHaveMoved = this.#context.scratch !== undefined && found.hasLog;
        this.#replaced.set(id, now + (mayHaveMoved ? this.#context.timing.goneMs : 0));
      }
    }
    const suspects = new Map([...this.#suspects].map(([address, { clusterUuid }]) => [address, clusterUuid]));
    return { ...observation, suspects };
  }

  get #otherVoters(): [NodeId, Address][] {
    const { control, id: self } = this.#context;
    const { voters, outgoing, addresses } = control.raft.configuration;
    const others = [...new Set([...voters, ...outgoing])].filter((id) => id !== self);
    return others.map((id) => [id, this.#members.get(id)?.address ?? addresses[id] ?? '']);
  }

  #isOmitted(address: Address): boolean {
    return (this.#omittedMs.get(address) ?? 0) >= this.#context.timing.goneMs;
  }

  #countOmissions(observation: Omit<Observation, 'suspects'>, founders: readonly Address[], now: number): void {
    const { lookup = [] } = observation;
    // Time in which this process was paused says nothing about discovery.
    const elapsedMs = Math.min(now - (this.#observedAt ?? now), this.#context.timing.idleMs);
    this.#observedAt = now;
    const addedMs = lookup.length > 0 ? elapsedMs : 0;
    const watched = [...this.#suspects.keys(), ...founders, ...this.#otherVoters.map(([, address]) => address)];
    const known = [...this.#suspects.keys(), ...Object.values(this.#context.control.raft.configuration.addresses)];
    const addresses = [
      ...observation.addresses,
      ...possibleAliases([...watched, ...known], observation, this.#lookups.recent),
    ];
    const omitted = watched.filter((address) => !addresses.includes(address));
    this.#omittedMs = new Map(omitted.map((address) => [address, (this.#omittedMs.get(address) ?? 0) + addedMs]));
    const interval = { known, refused: this.#contacts.refused(), elapsedMs, omittedMs: addedMs };
    this.absences = trackAbsences(this.absences, { ...observation, addresses }, interval);
  }

  #updateSuspects(
    { self, addresses, responses }: Omit<Observation, 'suspects'>,
    joinTarget: string,
    now: number,
  ): void {
    const { ephemeral, settings, timing } = this.#context;
    for (const [id, at] of this.#stoppedAt) if (now - at > timing.warnAfterMs) this.#stoppedAt.delete(id);
    for (const [address, report] of responses) {
      const { hasLog, formation, clusterUuid } = report;
      const isOwn = clusterUuid === joinTarget || clusterUuid === self.clusterUuid;
      if (hasLog) this.sawIndex(report.lastIndex, now);
      if (report.id === self.id) this.#suspects.delete(address);
      else if (isGoneForGood(report) || (!hasLog && formation === null)) this.#clear(address);
      // A working cluster that this instance has not chosen, and that no lookup leads to, belongs to another deployment.
      else if (!isOwn && report.leaderAddress !== '' && this.#isOmitted(address)) this.#suspects.delete(address);
      else if (hasLog && (isOwn || addresses.includes(address) || this.#suspects.has(address)))
        this.#suspect(address, report);
    }
    for (const [address, { id, seenAt }] of this.#suspects) {
      if (addresses.includes(address) || responses.has(address)) continue;
      // A permanent directory outlasts any silence, so only its instance can show that there is no cluster.
      const isResolved = ephemeral
        ? now - seenAt >= settings.removeAfterMs || this.#isOmitted(address)
        : [...responses.values()].some((report) => report.id === id);
      if (isResolved) this.#clear(address);
    }
  }

  #suspect(address: Address, { id, clusterUuid, formation }: Report): void {
    // A leader announces its stop while this instance still follows it, so `receive` does not see that report.
    const last = this.#members.get(id)?.report;
    if (this.#stoppedAt.has(id) || (last !== undefined && isGoneForGood(last))) return;
    const seenAt = this.#context.clock.now();
    this.#suspects.set(address, { id, clusterUuid: formation?.clusterUuid ?? clusterUuid, seenAt, isCertain: true });
  }

  #clear(address: Address): void {
    const suspect = this.#suspects.get(address);
    this.#suspects.delete(address);
    if (suspect?.isCertain === true) this.vanished = suspect.clusterUuid;
  }
}
