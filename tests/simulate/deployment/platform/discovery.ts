import type { Address } from '@raft/core';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Scene } from '../scene.js';
import type { Host } from './network.js';

export const discoveryFaults = [
  'staleLookups',
  'partialLookups',
  'emptyLookups',
  'failedLookups',
  'hungLookups',
] as const;
type DiscoveryFault = (typeof discoveryFaults)[number];
type LookupResult = readonly Address[] | 'fail' | 'hang';

/** The platform's name service. It lists the running instances, unless its kind, a fault or an override says otherwise. */
export class Discovery {
  /** Fixed results for the instances at these addresses. */
  readonly overrides: Map<Address, LookupResult> = new Map();
  /** Addresses that are listed although nothing runs there, and those that are not listed although something does. */
  readonly extra: Set<Address> = new Set();
  readonly omitted: Set<Address> = new Set();
  /** The fixed list that replaces DNS, if there is one. */
  readonly seeds: readonly Address[] | undefined;
  /** A lookup returns at most this many addresses, chosen at random. */
  limit: number = Infinity;
  readonly #scene: Scene;
  readonly #rng: Rng;
  #cache = { addresses: [] as Address[], until: 0 };
  #fault: { readonly name: DiscoveryFault; readonly until: number; readonly stale: readonly Address[] } | undefined;

  constructor(scene: Scene, rng: Rng) {
    const { platform, instances } = scene.profile;
    this.#scene = scene;
    this.#rng = rng;
    this.seeds = platform === 'seeds' ? [1, 2, 3].slice(0, instances).map((host) => `10.0.0.${host}:7001`) : undefined;
  }

  /** Makes most lookups go wrong for a while. */
  disturb(name: DiscoveryFault, lastsMs: number): void {
    this.#fault = { name, until: this.#scene.agenda.now + lastsMs, stale: this.#list() };
  }

  /** Ends all faults and overrides. */
  clear(): void {
    this.#fault = undefined;
    for (const each of [this.overrides, this.extra, this.omitted]) each.clear();
    this.limit = Infinity;
  }

  async lookUp({ address, process }: Host): Promise<Address[]> {
    const result = this.seeds ?? this.overrides.get(address) ?? this.#result();
    await process.sleep(result === 'hang' ? 5000 : this.#rng.between(1, 50));
    if (typeof result === 'string') throw new Error('lookup failed');
    return result.toSorted();
  }

  #list(): Address[] {
    const { agenda, profile, running } = this.#scene;
    if (agenda.now < this.#cache.until) return this.#cache.addresses;
    const all = new Set([...running.map(({ address }) => address), ...this.extra]);
    const addresses = [...all].filter((address) => !this.omitted.has(address));
    this.#cache = { addresses, until: agenda.now + profile.cacheMs };
    return addresses;
  }

  #result(): LookupResult {
    const { agenda, profile } = this.#scene;
    const [fault, all] = [this.#fault, this.#list()];
    const limit = profile.platform === 'partial' ? Math.max(3, all.length / 2 + 1) : this.limit;
    if (fault === undefined || agenda.now >= fault.until || this.#rng.chance(0.2))
      return this.#rng.shuffled(all).slice(0, limit);
    this.#scene.count(fault.name);
    const wrong = { staleLookups: fault.stale, partialLookups: this.#rng.some(all, 0.5), emptyLookups: [] };
    return ({ ...wrong, failedLookups: 'fail', hungLookups: 'hang' } as const)[fault.name];
  }
}
