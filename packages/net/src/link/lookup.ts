import { ADDRCONFIG } from 'node:dns';
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import type { LookupFunction } from 'node:net';
import { systemClock } from '@raft/core';
import type { Clock } from '@raft/core';
import { resolveWithoutThread } from './resolver.js';

/**
 * Maximum concurrent system lookups. Each one occupies a thread of the pool that disk I/O also uses, and cannot be
 * canceled. libuv allows lookups two of its four threads.
 */
const maxLookups = 2;
/** Milliseconds to wait for the system resolver before trying the fallbacks. */
const timeoutMs = 500;
/**
 * The same for a name that was resolved before. This is long enough for a healthy resolver to report a new address, and
 * short enough that a saturated thread pool does not hold up reconnecting.
 */
const knownTimeoutMs = 20;
/** Maximum number of cached names. */
const maxNames = 1000;

type Addresses = readonly LookupAddress[];

export interface LookupSources {
  /** The system resolver, which uses the hosts file and search domains and occupies a thread. */
  readonly system: (name: string) => Promise<Addresses>;
  /** Reads the hosts file and queries the name servers directly, without blocking a thread. */
  readonly servers: (name: string) => Promise<Addresses>;
  readonly clock: Clock;
}

/** Resolves host names in such a way that one hanging lookup delays neither other lookups nor disk I/O. */
export class HostLookup {
  readonly #sources: LookupSources;
  /** The last addresses that were found for each name. */
  readonly #known = new Map<string, Addresses>();
  readonly #inFlight = new Map<string, Promise<Addresses>>();
  readonly #waiting: (() => void)[] = [];
  #lookups = 0;

  constructor(sources: LookupSources) {
    this.#sources = sources;
  }

  /** Resolves a name. Rejects with the system resolver's error. */
  async find(name: string): Promise<Addresses> {
    const { clock } = this.#sources;
    const lookup = this.findUncached(name);
    const result = lookup.catch((error: NodeJS.ErrnoException) => {
      const known = this.#known.get(name);
      // EAI_AGAIN means that no name server responded, so the cached addresses may still be valid.
      if (known !== undefined && error.code === 'EAI_AGAIN') return known;
      throw error;
    });
    const slow = Symbol('slow');
    let stop = (): void => {};
    const timeout = new Promise<typeof slow>((resolve) => {
      const waitMs = this.#known.has(name) ? knownTimeoutMs : timeoutMs;
      const timer = clock.setTimer(clock.now() + waitMs, () => resolve(slow));
      stop = () => timer.cancel();
    });
    const first = await Promise.race([result, timeout]).finally(stop);
    if (first !== slow) return first;
    // Query the name servers even if an address is cached, because it may change while the system resolver hangs.
    const before = this.#known.get(name);
    const fallback = this.#sources.servers(name).then((addresses) => {
      const hasSystemResult = this.#inFlight.get(name) !== lookup && this.#known.get(name) !== before;
      return hasSystemResult ? addresses : this.#remember(name, addresses);
    });
    fallback.catch(() => {});
    // The system resolver's result is authoritative, if it ever arrives.
    return this.#known.get(name) ?? Promise.any([result, fallback]).catch(() => result);
  }

  #remember(name: string, addresses: Addresses): Addresses {
    if (this.#known.size >= maxNames) this.#known.clear();
    this.#known.set(name, addresses);
    return addresses;
  }

  /** Asks only the system resolver. Concurrent requests for the same name share one lookup. */
  findUncached(name: string): Promise<Addresses> {
    return this.#inFlight.getOrInsertComputed(name, () =>
      this.#lookUp(name).finally(() => this.#inFlight.delete(name)),
    );
  }

  async #lookUp(name: string): Promise<Addresses> {
    if (this.#lookups >= maxLookups) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#lookups += 1;
    try {
      return this.#remember(name, await this.#sources.system(name));
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#lookups -= 1;
      else next();
    }
  }
}

export const hosts: HostLookup = new HostLookup({
  // Use the same options as Node.js sockets do.
  system: (name) => lookup(name, { all: true, hints: ADDRCONFIG }),
  servers: resolveWithoutThread,
  clock: systemClock(),
});

/**
 * The `lookup` option for all sockets of this process, so that they share the limits. Node does not call it for numeric
 * addresses.
 */
export const lookupHost: LookupFunction = (name, { family, all }, done) => {
  hosts.find(name).then(
    (found) => {
      const wanted = found.filter((each) => (family !== 4 && family !== 6) || each.family === family);
      const [first = found[0]] = wanted;
      if (all === true || first === undefined) done(null, wanted.length > 0 ? wanted : [...found]);
      else done(null, first.address, first.family);
    },
    (error: NodeJS.ErrnoException) => done(error, []),
  );
};
