import type { Address } from '@raft/core';
import type { LearnerAdmission } from './admission.js';
import type { Contacts } from '../sources/contacts.js';
import type { Context } from '../shared/context.js';
import type { Lookups } from '../sources/lookups.js';
import type { Members } from '../sources/members.js';
import type { Occupants } from '../sources/occupants.js';
import type { Sources } from '../sources/sources.js';

/** A leader's search for other clusters and new instances, at the discovered addresses that no live member has. */
export class DiscoveryScan {
  /** When this leader first reported that it is leaving. */
  leavingSince: number | undefined;
  readonly #context: Context;
  readonly #contacts: Contacts;
  readonly #lookups: Lookups;
  readonly #members: Members;
  readonly #occupants: Occupants;
  readonly #admission: LearnerAdmission;

  constructor({ context, contacts, lookups, members, occupants }: Sources, admission: LearnerAdmission) {
    this.#context = context;
    this.#contacts = contacts;
    this.#lookups = lookups;
    this.#members = members;
    this.#occupants = occupants;
    this.#admission = admission;
  }

  step(now: number): void {
    const { timing } = this.#context;
    if (this.leavingSince === undefined) this.#lookups.start(timing.scanMs);
    else this.#lookups.start(this.#lookups.hasResultSince(this.leavingSince) ? timing.searchMs : 0);
    // New instances may not discover this cluster. Contact them within `stableMs`, before they form an empty one.
    for (const address of this.#unclaimed(this.#lookups.recent, now - timing.responsiveMs))
      this.#contacts.poll(address, timing.searchMs);
  }

  /** Leaves out the addresses of the members that have responded after `since`. */
  #unclaimed(listed: readonly Address[] | undefined, since: number): Address[] {
    const { address, control, id: self } = this.#context;
    const live = [...control.raft.progress].filter(([, { contactAt }]) => contactAt > since);
    const taken = new Set([address, ...live.map(([id]) => control.raft.configuration.addresses[id])]);
    const ids = new Set([self, ...live.map(([id]) => id)]);
    return (listed ?? []).filter((other) => !taken.has(other) && !ids.has(this.#occupants.at(other) ?? ''));
  }

  /** Whether an instance that may want to join has responded, or is at an address that has just been listed. */
  expectsApplicants(now: number): boolean {
    const since = this.leavingSince;
    if (since === undefined) return false;
    if (!this.#lookups.hasResultSince(since) && now - since < this.#context.timing.searchMs) return true;
    return this.#unclaimed(this.#lookups.latest, now - this.#context.timing.deadMs).some((address) => {
      const report = this.#contacts.responses().get(address);
      if (report === undefined) return this.#lookups.isNew(address) && !this.#members.hasUsed(address);
      return !report.hasLog && report.state === 'running' && this.#admission.refusalOf(report) === undefined;
    });
  }
}
