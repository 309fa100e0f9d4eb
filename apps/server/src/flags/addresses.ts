import { checkName, parseAddress, splitList } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';

/**
 * Parses cluster members from `1=host:port,2=host:port`. With `anyAddress` (for in-process transports), any string is a
 * valid address. Throws {@link UsageError} with a message that names `flag`.
 */
export function parsePeers(text: string, flag: string, anyAddress = false): ReadonlyMap<string, string> {
  const peers = new Map<string, string>();
  const idByEndpoint = new Map<string, string>();
  for (const item of splitList(text)) {
    const [, id, address] = /^([^=\s]+)=(\S+)$/.exec(item) ?? [];
    if (id === undefined || address === undefined) {
      throw new UsageError(`${flag}: invalid peer ${JSON.stringify(item)}; use ${flag} "1=host:port,2=host:port"`);
    }
    checkName(id, flag);
    const endpoints = anyAddress ? [address] : endpointsOf(parseAddress(address, flag));
    if (peers.has(id)) throw new UsageError(`${flag} lists ID ${id} twice; each node needs a unique ID`);
    const other = endpoints.map((endpoint) => idByEndpoint.get(endpoint)).find((found) => found !== undefined);
    if (other !== undefined) {
      const otherAddress = peers.get(other) ?? '';
      const same = otherAddress.toLowerCase() === address.toLowerCase() ? '' : ` (the same as ${otherAddress})`;
      throw new UsageError(
        `${flag} assigns ${address}${same} to both ${other} and ${id}; each node needs a unique address`,
      );
    }
    peers.set(id, address);
    for (const endpoint of endpoints) idByEndpoint.set(endpoint, id);
  }
  return peers;
}

/** Normalizes an address for comparison. `localhost` expands to both loopback addresses. */
function endpointsOf({ host, port }: { host: string; port: number }): string[] {
  const name = host.toLowerCase();
  return (name === 'localhost' ? ['127.0.0.1', '::1'] : [name]).map((one) => `${one} ${port}`);
}
