import dns from 'node:dns';
import type { LookupAddress } from 'node:dns';
import { onAbort } from '@raft/core';
import { hosts } from '../link/lookup.js';
import { isMissingName, listedInHostsFile, searchedNames } from '../link/resolver.js';

/**
 * Returns all A and AAAA records of a name, or none if it does not exist. Rejects if that is unknown. Asks the name
 * servers directly, because the system resolver waits for the thread pool and may return a cached or partial list.
 */
export async function findRecords(name: string, signal: AbortSignal): Promise<readonly LookupAddress[]> {
  const listed = listedInHostsFile(name);
  if (listed.length > 0) return listed;
  const resolver = new dns.promises.Resolver({ timeout: 1000, tries: 2 });
  // A new resolver has the system's servers. `setServers` replaces the functions of the module that it is called on.
  const system = resolver.getServers().join();
  const custom = [dns.promises.getServers(), dns.getServers()].find((servers) => servers.join() !== system);
  if (custom !== undefined) resolver.setServers(custom);
  onAbort(signal, () => resolver.cancel());

  let failure: Error | undefined;
  for (const candidate of searchedNames(name)) {
    signal.throwIfAborted();
    const results = await Promise.allSettled([
      resolver.resolve4(candidate).then((found) => found.map((address) => ({ address, family: 4 }))),
      resolver.resolve6(candidate).then((found) => found.map((address) => ({ address, family: 6 }))),
    ]);
    const records = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    if (records.length > 0) return records;
    for (const result of results) {
      if (result.status === 'rejected' && !isMissingName(result.reason)) failure ??= result.reason as Error;
    }
  }
  if (failure !== undefined) throw failure;
  if (custom !== undefined) return [];
  // Only the system knows some names, such as those of mDNS, and localhost on Windows.
  return hosts.find(name).catch((error: unknown) => {
    if (isMissingName(error)) return [];
    throw error;
  });
}
