import { checkName, parseAddress, splitList } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';

/**
 * Parses cluster members from `1=host:port,2=host:port`. With `anyAddress` (for in-process transports), any string is a
 * valid address. Throws {@link UsageError} with a message that names `flag`.
 */
export function parsePeers(text: string, flag: string, anyAddress = false): ReadonlyMap<string, string> {
  const peers = new Map<string, string>();
  const idByPlace = new Map<string, string>();
  for (const item of splitList(text)) {
    const [, id, address] = /^([^=\s]+)=(\S+)$/.exec(item) ?? [];
    if (id === undefined || address === undefined) {
      throw new UsageError(
        `${flag}: ${JSON.stringify(item)} is not id=host:port: write ${flag} "1=host:port,2=host:port"`,
      );
    }
    checkName(id, flag);
    const places = anyAddress ? [address] : placesOf(parseAddress(address, flag));
    if (peers.has(id)) throw new UsageError(`${flag} names id ${id} twice: give each node an id of its own`);
    const other = places.map((place) => idByPlace.get(place)).find((found) => found !== undefined);
    if (other !== undefined) {
      const spelt = peers.get(other) ?? '';
      const same = spelt.toLowerCase() === address.toLowerCase() ? '' : `, the same as ${spelt},`;
      throw new UsageError(
        `${flag} gives ${address}${same} to both ${other} and ${id}: give each node an address of its own`,
      );
    }
    peers.set(id, address);
    for (const place of places) idByPlace.set(place, id);
  }
  return peers;
}

/** Normalizes an address for comparison. `localhost` expands to both loopback addresses. */
function placesOf({ host, port }: { host: string; port: number }): string[] {
  const name = host.toLowerCase();
  return (name === 'localhost' ? ['127.0.0.1', '::1'] : [name]).map((one) => `${one} ${port}`);
}
