import type { LookupAddress } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';

const hostsFile =
  process.platform === 'win32' ? `${process.env['SystemRoot']}/System32/drivers/etc/hosts` : '/etc/hosts';

/**
 * Resolves a name while other lookups are blocking the system resolver. Mimics the usual order: the hosts file first,
 * then the name servers with each search domain.
 */
export async function resolveWithoutThread(name: string): Promise<readonly LookupAddress[]> {
  const listed = listedInHostsFile(name);
  if (listed.length > 0) return listed;
  for (const candidate of searchedNames(name)) {
    const found = await queryNameServers(candidate);
    if (found !== undefined) return found;
  }
  throw new Error(`cannot resolve ${name}: host not found`);
}

export function listedInHostsFile(name: string): readonly LookupAddress[] {
  return linesOf(hostsFile)
    .filter((words) => words.includes(name.toLowerCase(), 1))
    .map(([address = '']) => ({ address, family: isIP(address) }))
    .filter(({ family }) => family !== 0);
}

/** Returns the names to query, in the order that resolv.conf(5) specifies. */
export function searchedNames(name: string, config: readonly string[][] = linesOf('/etc/resolv.conf')): string[] {
  if (name.endsWith('.')) return [name];
  const [, ...domains] = config.findLast(([key]) => key === 'search' || key === 'domain') ?? [];
  const searched = domains.filter((domain) => domain !== '.').map((domain) => `${name}.${domain}`);
  const ndots = config.flat().findLast((word) => /^ndots:\d+$/.test(word)) ?? 'ndots:1';
  return name.split('.').length > Number(ndots.slice('ndots:'.length)) ? [name, ...searched] : [...searched, name];
}

/** Whether a lookup failed because the name has no such records. */
export function isMissingName(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOTFOUND' || code === 'ENODATA';
}

/** Returns undefined if the name does not exist. Rejects if the name servers do not respond. */
async function queryNameServers(name: string): Promise<LookupAddress[] | undefined> {
  const resolver = new Resolver({ timeout: 1000, tries: 2 });
  return Promise.any([
    resolver.resolve4(name).then((addresses) => addresses.map((address) => ({ address, family: 4 }))),
    resolver.resolve6(name).then((addresses) => addresses.map((address) => ({ address, family: 6 }))),
  ]).catch((error: AggregateError) => {
    if (error.errors.every(isMissingName)) return undefined;
    throw error;
  });
}

/** Returns the words of each line, without comments. Reads synchronously, because the thread pool may be saturated. */
function linesOf(file: string): string[][] {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    // Like the system resolver, treat an unreadable file as empty.
    return [];
  }
  return text.split('\n').map((line) => line.replace(/#.*/s, '').trim().toLowerCase().split(/\s+/));
}
