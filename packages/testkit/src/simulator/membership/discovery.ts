import type { Address } from '@raft/core';
import type { EventQueue } from '../shared/event-queue.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';

export const discoveryFaults = [
  'staleLookups',
  'partialLookups',
  'emptyLookups',
  'failedLookups',
  'hungLookups',
] as const;
export type DiscoveryFault = (typeof discoveryFaults)[number];

/** A name service that lists the addresses of the running instances, unless a fault or an override says otherwise. */
export class Discovery {
  /** Fixed results for the instances at these addresses. */
  readonly overrides: Map<Address, readonly Address[] | 'fail'> = new Map();
  /** Addresses that are listed although nothing runs there, and those that are not listed although something does. */
  readonly extra: Set<Address> = new Set();
  readonly omitted: Set<Address> = new Set();
  /** A lookup returns at most this many addresses, chosen at random. */
  limit: number = Number.POSITIVE_INFINITY;
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  readonly #list: () => Address[];
  readonly #count: (fault: DiscoveryFault) => void;
  #fault: { readonly name: DiscoveryFault; readonly until: number; readonly stale: readonly Address[] } | undefined;

  constructor(agenda: EventQueue, rng: Rng, list: () => Address[], count: (fault: DiscoveryFault) => void) {
    this.#agenda = agenda;
    this.#rng = rng;
    this.#list = () => [...new Set([...list(), ...this.extra])].filter((address) => !this.omitted.has(address));
    this.#count = count;
  }

  /** Makes most lookups go wrong for a while. */
  disturb(name: DiscoveryFault, lastsMs: number): void {
    this.#fault = { name, until: this.#agenda.now + lastsMs, stale: this.#list() };
  }

  /** Goes back to listing exactly the running instances. */
  clear(): void {
    this.#fault = undefined;
    this.overrides.clear();
    this.extra.clear();
    this.omitted.clear();
    this.limit = Number.POSITIVE_INFINITY;
  }

  lookUp(from: Address, process: Process): Promise<readonly Address[]> {
    const result = this.overrides.get(from) ?? this.#result();
    return new Promise((resolve, reject) => {
      const settle = (): void => (result === 'fail' ? reject(new Error('lookup failed')) : resolve(result ?? []));
      const delayMs = result === undefined ? 5000 : this.#rng.between(1, 50);
      this.#agenda.after(delayMs, () => process.run('arrival', settle));
    });
  }

  /** Undefined for a lookup that hangs for seconds and finds nothing. */
  #result(): readonly Address[] | 'fail' | undefined {
    const fault = this.#fault;
    if (fault === undefined || this.#agenda.now >= fault.until || this.#rng.chance(0.2))
      return this.#rng.shuffled(this.#list()).slice(0, this.limit);
    this.#count(fault.name);
    switch (fault.name) {
      case 'staleLookups':
        return fault.stale;
      case 'partialLookups':
        return this.#rng.some(this.#list(), 0.5);
      case 'emptyLookups':
        return [];
      case 'failedLookups':
        return 'fail';
      case 'hungLookups':
        return undefined;
    }
  }
}
