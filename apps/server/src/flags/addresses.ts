import { checkName, describeDuplicate, parseAddress, splitList } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';

/**
 * Parses cluster members from `1=host:port,2=host:port`. With `anyAddress` (for in-process transports), any string is a
 * valid address. Throws {@link UsageError} with a message that names `flag`.
 */
export function parsePeers(text: string, flag: string, anyAddress = false): ReadonlyMap<string, string> {
  const peers = splitList(text).map((item) => {
    // A server's ID cannot contain "=", so unlike in `parsePeer`, the first one always ends the ID.
    const [, id, address] = /^([^=\s]+)\s*=\s*(\S+)$/.exec(item) ?? [];
    // A second "=" usually means that a comma is missing.
    if (id === undefined || address === undefined || (!anyAddress && address.includes('='))) {
      throw new UsageError(`${flag}: invalid peer ${JSON.stringify(item)}; use ${flag} "1=host:port,2=host:port"`);
    }
    return { id: checkName(id, flag), address };
  });
  const duplicate = describeDuplicate(peers, (address) =>
    anyAddress ? [address] : endpointsOf(parseAddress(address, flag)),
  );
  if (duplicate !== undefined) throw new UsageError(`${flag}: ${duplicate}`);
  return new Map(peers.map(({ id, address }) => [id, address]));
}

/** Normalizes an address for comparison. `localhost` expands to both loopback addresses. */
function endpointsOf({ host, port }: { host: string; port: number }): string[] {
  const name = host.toLowerCase();
  return (name === 'localhost' ? ['127.0.0.1', '::1'] : [name]).map((one) => `${one} ${port}`);
}
