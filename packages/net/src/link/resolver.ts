import type { LookupAddress } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { onAbort } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { listedInHostsFile, searchedNames } from './resolver-config.js';

type Addresses = readonly LookupAddress[];

/** The next search domain is queried after this time, so that the delays of several domains do not add up. */
const nextDomainMs = 250;
/** How long the records from one search domain wait for the result of an earlier domain, which takes precedence. */
const earlierDomainMs = 1000;
const maxQueryMs = 5000;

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
  const resolver = new Resolver({ timeout: 400, tries: 5 });
  if (servers !== undefined) resolver.setServers(servers);
  let stopped: Error | undefined;
  const stop = (reason: string): void => {
    stopped ??= new Error(reason);
    resolver.cancel();
  };
  const deadline = realTime.setTimeout(() => stop(`no response within ${maxQueryMs} ms`), maxQueryMs);
  const unwatch = signal && onAbort(signal, () => stop('the lookup was canceled'));

  const queries: Promise<Addresses>[] = [];
  let giveUpOnEarlier: { cancel(): void } | undefined;
  let failure: Error | undefined;
  try {
    for (const candidate of searchedNames(name)) {
      if (stopped !== undefined || giveUpOnEarlier !== undefined) break;
      const query = queryName(resolver, candidate, otherFamilyMs).then(
        (records) => {
          if (records.length > 0 && stopped === undefined)
            giveUpOnEarlier ??= realTime.setTimeout(() => resolver.cancel(), earlierDomainMs);
          return records;
        },
        (error: Error) => {
          failure ??= stopped ?? error;
          return [];
        },
      );
      queries.push(query);
      await settlesWithin(query, nextDomainMs);
    }
    for (const query of queries) {
      const records = await query;
      if (records.length > 0) return records;
    }
    failure ??= stopped;
    if (failure !== undefined) throw failure;
    return [];
  } finally {
    stop('the lookup has ended');
    deadline.cancel();
    giveUpOnEarlier?.cancel();
    unwatch?.();
  }
}

async function queryName(resolver: Resolver, name: string, otherFamilyMs: number): Promise<Addresses> {
  const records: LookupAddress[] = [];
  let isAbsent = false;
  let failure: Error | undefined;
  const queries = [resolver.resolve4(name), resolver.resolve6(name)].map(async (query, index) => {
    const family = index === 0 ? 4 : 6;
    try {
      for (const address of await query) records.push({ address, family });
    } catch (error) {
      // NXDOMAIN covers all record types, but some servers wrongly send it for AAAA when a name has only A records.
      if (family === 4 && (error as NodeJS.ErrnoException).code === 'ENOTFOUND') isAbsent = true;
      if (!isMissingName(error)) failure ??= error as Error;
    }
  });
  await Promise.race(queries);
  const both = Promise.all(queries);
  await (records.length > 0 || isAbsent ? settlesWithin(both, otherFamilyMs) : both);
  if (records.length === 0 && !isAbsent && failure !== undefined) throw failure;
  return records.toSorted((a, b) => a.family - b.family);
}

/** Whether a lookup failed because the name has no such records. */
export function isMissingName(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOTFOUND' || code === 'ENODATA';
}

export function settlesWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = realTime.setTimeout(() => resolve(false), ms);
    const settled = (): void => {
      timer.cancel();
      resolve(true);
    };
    work.then(settled, settled);
  });
}
