import dns from 'node:dns';
import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import { onAbort } from '@raft/core/internal';
import { hosts } from '../link/lookup.js';
import { listedInHostsFile, otherNameServices } from '../link/resolver-config.js';
import { isMissingName, queryNameServers, settlesWithin } from '../link/resolver.js';

type Addresses = readonly LookupAddress[];

/** Long enough for a query whose packet was lost to be retried. */
const otherFamilyMs = 1500;
/** If the name servers take longer than this, the system resolver would probably hang too. */
const slowMs = 1000;
const maxProcesses = 8;
let processes = 0;

/** Node.js keeps reporting these after the system's configuration has changed. */
const initialServers = systemServers();

/**
 * Returns all A and AAAA records of a name, or none if it does not exist. Rejects if that is unknown. Asks the name
 * servers first, because the system resolver waits for the thread pool and may return a cached or partial list.
 */
export async function findRecords(name: string, signal: AbortSignal): Promise<Addresses> {
  const listed = listedInHostsFile(name);
  if (listed.length > 0) return listed;
  const servers = customServers();
  if (servers !== undefined) return queryNameServers(name, { otherFamilyMs, servers, signal });

  signal.throwIfAborted();
  const done = new AbortController();
  const unwatch = onAbort(signal, () => done.abort());
  try {
    const direct = queryNameServers(name, { otherFamilyMs, signal: done.signal });
    const isPrompt = await settlesWithin(direct, slowMs);
    // A failure is reported below, unless the system finds the name.
    const records = isPrompt ? await direct.catch(() => []) : [];
    if (records.length > 0) return records;
    signal.throwIfAborted();
    // Only the system knows some names, such as those of mDNS, and localhost on Windows.
    const system = isPrompt || process.platform !== 'linux' ? askSystem(name) : askOtherServices(name, done.signal);
    return await firstWithRecords([direct, system]);
  } finally {
    unwatch();
    done.abort();
  }
}

function systemServers(): string {
  return new dns.promises.Resolver().getServers().join();
}

/** Returns the name servers that the application has chosen with `dns.setServers`, if any. */
export function customServers(): string[] | undefined {
  const system = new Set([initialServers, systemServers()]);
  // `setServers` replaces the functions of the module that it is called on.
  const lists = [dns.promises.getServers(), dns.getServers()];
  return lists.find((servers) => !system.has(servers.join()));
}

/** Returns no records only if all lookups agree that the name does not exist. */
function firstWithRecords(lookups: readonly Promise<Addresses>[]): Promise<Addresses> {
  return new Promise((resolve, reject) => {
    const all = lookups.map(async (lookup) => {
      const records = await lookup;
      if (records.length > 0) resolve(records);
    });
    void Promise.allSettled(all).then((results) => {
      const failed = results.find((result) => result.status === 'rejected');
      return failed === undefined ? resolve([]) : reject(failed.reason);
    });
  });
}

async function askSystem(name: string): Promise<Addresses> {
  try {
    return await hosts.findUncached(name);
  } catch (error) {
    if (isMissingName(error)) return [];
    throw error;
  }
}

/**
 * Asks the name services other than DNS, in a child process. A lookup in this process could not be canceled, so it would
 * occupy a thread and delay the exit for as long as the name servers are silent.
 */
async function askOtherServices(name: string, signal: AbortSignal): Promise<Addresses> {
  const services = otherNameServices();
  if (services.length === 0) return [];
  const { execFile } = await import('node:child_process');
  if (processes >= maxProcesses) throw new Error(`too many slow lookups (the limit is ${maxProcesses})`);
  processes += 1;
  return new Promise<Addresses>((resolve, reject) => {
    execFile('getent', ['-s', `hosts:${services.join(' ')}`, 'ahosts', '--', name], { signal }, (error, output) => {
      // Exit code 2 means that the name was not found.
      if (error !== null && error.code !== 2) return reject(error);
      resolve([...new Set(output.match(/^\S+/gm))].map((address) => ({ address, family: isIP(address) })));
    });
  }).finally(() => (processes -= 1));
}
