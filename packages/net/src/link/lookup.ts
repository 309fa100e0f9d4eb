import { ADDRCONFIG } from 'node:dns';
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import type { LookupFunction } from 'node:net';
import { systemClock } from '@raft/core';
import type { Clock } from '@raft/core';
import { resolveWithoutThread } from './resolver.js';

/**
 * Look-ups of the system at a time. Each takes a thread of the pool that the disk needs too, and cannot be cancelled.
 * libuv gives them two of its four.
 */
const maxLookups = 2;
/** Milliseconds without an answer after which other sources of an address are tried. */
const timeoutMs = 500;
/** Most names in the cache. */
const maxNames = 1000;

type Addresses = readonly LookupAddress[];

export interface LookupSources {
  /** Looks a name up as the system does: with its hosts file and search domains, in a thread. */
  readonly system: (name: string) => Promise<Addresses>;
  /** Asks the hosts file and name servers itself, which blocks no thread. */
  readonly servers: (name: string) => Promise<Addresses>;
  readonly clock: Clock;
}

/** Looks up host names, so that a name without an answer delays neither other names nor the disk. */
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

  /** Rejects with the error of the system's look-up. */
  async find(name: string): Promise<Addresses> {
    const { clock } = this.#sources;
    const answer = this.#lookUpOnce(name);
    const slow = Symbol('slow');
    let stop = (): void => {};
    const timeout = new Promise<typeof slow>((resolve) => {
      const timer = clock.setTimer(clock.now() + timeoutMs, () => resolve(slow));
      stop = () => timer.cancel();
    });
    const first = await Promise.race([answer, timeout]).finally(stop);
    if (first !== slow) return first;
    // The name servers are asked even if an address is known, as the host may move while the system does not answer.
    const before = this.#known.get(name);
    const fallback = this.#sources.servers(name).then((addresses) => {
      const hasSystemAnswered = this.#inFlight.get(name) !== answer && this.#known.get(name) !== before;
      return hasSystemAnswered ? addresses : this.#remember(name, addresses);
    });
    fallback.catch(() => {});
    // The system's answer is the authoritative one, if it comes at all.
    return this.#known.get(name) ?? Promise.any([answer, fallback]).catch(() => answer);
  }

  #remember(name: string, addresses: Addresses): Addresses {
    if (this.#known.size >= maxNames) this.#known.clear();
    this.#known.set(name, addresses);
    return addresses;
  }

  /** Concurrent requests for a name share one look-up. */
  #lookUpOnce(name: string): Promise<Addresses> {
    const present = this.#inFlight.get(name);
    if (present !== undefined) return present;
    const answer = this.#lookUp(name).finally(() => this.#inFlight.delete(name));
    this.#inFlight.set(name, answer);
    // All callers may have continued with another answer.
    answer.catch(() => {});
    return answer;
  }

  async #lookUp(name: string): Promise<Addresses> {
    if (this.#lookups >= maxLookups) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#lookups += 1;
    try {
      return this.#remember(name, await this.#sources.system(name));
    } catch (error) {
      const known = this.#known.get(name);
      // EAI_AGAIN means that no name server has answered, so the known addresses may still be right.
      if (known !== undefined && (error as NodeJS.ErrnoException).code === 'EAI_AGAIN') return known;
      throw error;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#lookups -= 1;
      else next();
    }
  }
}

const hosts = new HostLookup({
  // The same options as in the look-ups of sockets.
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
