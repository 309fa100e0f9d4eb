import type { LookupAddress, ResolverOptions } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { finishesWithin, onAbort, realTime } from '@raft/core/internal';
import { listedInHostsFile, searchedNames } from './resolver-config.js';

type Addresses = readonly LookupAddress[];

/** The next search domain is queried after this time, so that the delays of several domains do not add up. */
const nextDomainMs = 250;
/** Shorter than the timeout of discovery, which must still get the records if only some queries were dropped. */
const maxQueryMs = 4000;
const retryMs = 400;
const silenceCodes = new Set(['ETIMEOUT', 'ECANCELLED', 'ECONNREFUSED']);

interface NameResult {
  readonly name: string;
  readonly records: Addresses;
  /** Why it is unknown whether the name has records. */
  readonly failure: Error | undefined;
  /** The A query got no response, and the AAAA query did not show that the name is absent. */
  readonly isSilent: boolean;
}

export interface QueryOptions {
  /** How long to wait for one address family after the other has responded. Some firewalls drop all AAAA queries. */
  readonly otherFamilyMs: number;
  /** Default: the name servers that the system is configured with now. */
  readonly servers?: readonly string[] | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Resolves a name while other lookups are blocking the system resolver. Mimics the usual order: the hosts file first,
 * then the name servers with each search domain.
 */
export async function resolveWithoutThread(name: string): Promise<Addresses> {
  const listed = listedInHostsFile(name);
  // One address is enough to connect.
  const found = listed.length > 0 ? listed : await queryNameServers(name, { otherFamilyMs: 50 });
  if (found.length > 0) return found;
  throw new Error(`cannot resolve ${name}: host not found`);
}

/** Returns the records from the first search domain that has any, or none if no domain has. Rejects if that is unknown. */
export async function queryNameServers(name: string, options: QueryOptions): Promise<Addresses> {
  const { otherFamilyMs, servers, signal } = options;
  signal?.throwIfAborted();
  const client = new DnsClient(servers);
  const deadline = realTime.setTimeout(() => client.stop(`no response within ${maxQueryMs} ms`), maxQueryMs);
  const unwatch = signal && onAbort(signal, () => client.stop('the lookup was canceled'));

  const queries: Promise<NameResult>[] = [];
  let isFound = false;
  try {
    for (const candidate of searchedNames(name)) {
      if (client.stopped !== undefined || isFound) break;
      const query = queryName(client, candidate, otherFamilyMs).then((result) => {
        isFound ||= result.records.length > 0;
        return result;
      });
      queries.push(query);
      await settlesWithin(query, nextDomainMs);
    }
    let failure: Error | undefined;
    let silentName: string | undefined;
    for (const query of queries) {
      const result = await query;
      // A later search domain may be another environment, so it never stands in for a silent one. The name as it was
      // written belongs to no search domain.
      const isSearched = result.name !== name;
      if (result.records.length > 0) {
        if (isSearched && silentName !== undefined) throw new Error(`no response for ${silentName}`);
        return result.records;
      }
      if (isSearched && result.isSilent) silentName ??= result.name;
      if (result.failure !== undefined) failure ??= client.stopped ?? result.failure;
    }
    failure ??= client.stopped;
    if (failure !== undefined) throw failure;
    return [];
  } finally {
    client.stop('the lookup has ended');
    deadline.cancel();
    unwatch?.();
  }
}

async function queryName(client: DnsClient, name: string, otherFamilyMs: number): Promise<NameResult> {
  const records: LookupAddress[] = [];
  const codes = { 4: '', 6: '' };
  // NXDOMAIN covers all record types, but some servers wrongly send it for AAAA when a name has only A records.
  const isKnown = (): boolean => records.length > 0 || codes[4] === 'ENOTFOUND';
  let failure: Error | undefined;
  const queries = ([4, 6] as const).map(async (family) => {
    try {
      for (const address of await client.query(name, family)) records.push({ address, family });
    } catch (error) {
      codes[family] = (error as NodeJS.ErrnoException).code ?? '';
      if (!isMissingName(error)) failure ??= error as Error;
    }
  });
  await Promise.race(queries);
  const both = Promise.all(queries);
  await (isKnown() ? settlesWithin(both, otherFamilyMs) : both);
  return {
    name,
    records: records.toSorted((a, b) => a.family - b.family),
    failure: isKnown() ? undefined : failure,
    isSilent: silenceCodes.has(codes[4]) && codes[6] !== 'ENOTFOUND',
  };
}

/** Sends the queries of one lookup. */
class DnsClient {
  stopped: Error | undefined;
  readonly #servers: readonly string[] | undefined;
  readonly #resolvers: Resolver[] = [];
  readonly #retrying: Resolver;

  constructor(servers: readonly string[] | undefined) {
    this.#servers = servers;
    this.#retrying = this.#createResolver({ timeout: retryMs, tries: 5 });
  }

  async query(name: string, family: 4 | 6): Promise<string[]> {
    const method = family === 4 ? 'resolve4' : 'resolve6';
    const retried = this.#retrying[method](name);
    if ((await settlesWithin(retried, retryMs)) || this.stopped !== undefined) return retried;
    // Each retry discards the response to the previous attempt, so a slow name server needs a query without retries.
    return Promise.race([retried, this.#createResolver({ timeout: maxQueryMs, tries: 1 })[method](name)]);
  }

  stop(reason: string): void {
    this.stopped ??= new Error(reason);
    for (const resolver of this.#resolvers) resolver.cancel();
  }

  #createResolver(options: ResolverOptions): Resolver {
    const resolver = new Resolver(options);
    if (this.#servers !== undefined) resolver.setServers(this.#servers);
    this.#resolvers.push(resolver);
    return resolver;
  }
}

/** Whether a lookup failed because the name has no such records. */
export function isMissingName(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOTFOUND' || code === 'ENODATA';
}

export function settlesWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  return finishesWithin(Promise.allSettled([work]), ms);
}
