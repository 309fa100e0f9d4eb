// Reads the configuration of the system resolver. Nothing is cached, because the files can change at any time.
import type { LookupAddress } from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

const hostsFile =
  process.platform === 'win32' ? `${process.env['SystemRoot']}/System32/drivers/etc/hosts` : '/etc/hosts';

export function listedInHostsFile(name: string): readonly LookupAddress[] {
  return linesOf(hostsFile)
    .filter((words) => words.includes(name.toLowerCase(), 1))
    .map(([address = '']) => ({ address, family: isIP(address) }))
    .filter(({ family }) => family !== 0);
}

/** Returns the names to query, in the order that resolv.conf(5) specifies. */
export function searchedNames(name: string, config: readonly string[][] = resolverSettings()): string[] {
  if (name.endsWith('.')) return [name];
  const [, ...domains] = config.findLast(([key]) => key === 'search' || key === 'domain') ?? [];
  const searched = domains.filter((domain) => domain !== '.' && domain !== '').map((domain) => `${name}.${domain}`);
  const options = config.filter(([key]) => key === 'options').flat();
  const ndots = options.findLast((word) => /^ndots:\d+$/.test(word)) ?? 'ndots:1';
  return name.split('.').length > Number(ndots.slice('ndots:'.length)) ? [name, ...searched] : [...searched, name];
}

/** Returns the sources of host names in nsswitch.conf(5) other than the hosts file and DNS, such as mDNS or LDAP. */
export function otherNameServices(): string[] {
  const lines = linesOf('/etc/nsswitch.conf').map((words) => words.join(' '));
  const [, ...services] = lines.find((line) => /^hosts ?:/.test(line))?.match(/\[[^[\]]*\]|[\w-]+/g) ?? [];
  return services.filter((service) => !service.startsWith('[') && service !== 'files' && service !== 'dns');
}

/** Later lines take precedence: the machine's own domain is the default, and the environment overrides the file. */
function resolverSettings(): string[][] {
  const { LOCALDOMAIN: domains, RES_OPTIONS: options = '' } = process.env;
  return [
    ['domain', hostname().split('.').slice(1).join('.')],
    ...linesOf('/etc/resolv.conf'),
    domains === undefined ? [] : wordsOf(`search ${domains}`),
    wordsOf(`options ${options}`),
  ];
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
  return text.split('\n').map((line) => wordsOf(line.replace(/#.*/s, '')));
}

function wordsOf(line: string): string[] {
  return line.trim().toLowerCase().split(/\s+/);
}
