import { UsageError } from '../usage-error.js';

/**
 * Parses `host:port` or `[ipv6]:port`, and returns an IPv6 address without its brackets. Port 0 is valid only with
 * `anyPort`. Throws a {@link UsageError} that names `source`.
 */
export function parseAddress(text: string, source: string, anyPort = false): { host: string; port: number } {
  const [, bracketed, plain, digits] = /^(?:\[([0-9a-fA-F:.%]+)\]|([^\s:[\]@/,=]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const quoted = JSON.stringify(text);
  if (host === undefined) {
    throw new UsageError(`${source}: invalid address ${quoted}: must be host:port, such as 127.0.0.1:7601`);
  }
  const port = Number(digits);
  if (port <= 65_535 && (port > 0 || anyPort)) return { host, port };
  throw new UsageError(`${source}: invalid port ${digits} in ${quoted}: must be 1-65535`);
}

/** IDs of nodes and clusters appear on the wire, in files and in logs, so they are restricted to plain characters. */
export function checkName(name: string, source: string): string {
  if (/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(name)) return name;
  throw new UsageError(
    `${source}: invalid name ${JSON.stringify(name)}: must be 1-64 letters, digits, ".", "_" or "-", starting with a letter or digit`,
  );
}
