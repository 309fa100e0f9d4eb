import { describeDuplicate, parseAddress, parsePeer, splitList, UsageError } from '@raft/cli/internal';

/** Parses `host:port,host:port` or `1=host:port,2=host:port`. Throws a {@link UsageError} that names `source`. */
export function parseServers(text: string, source = '--peers'): readonly string[] {
  const peers = splitList(text).map(parsePeer);
  for (const { id, address } of peers) {
    if (id !== undefined) parseId(id, source);
    parseAddress(address, source);
  }
  const duplicate = describeDuplicate(peers, (address) => [address.toLowerCase()]);
  if (duplicate !== undefined) throw new UsageError(`${source}: ${duplicate}`);
  return peers.map(({ address }) => address);
}

/** Parses `ID=HOST:PORT`. Throws {@link UsageError}. */
export function parseMember(text: string): { readonly id: string; readonly address: string } {
  const { id, address } = parsePeer(text);
  if (!id || !address) {
    throw new UsageError(`invalid member ${JSON.stringify(text)}: expected ID=HOST:PORT, such as 4=127.0.0.1:7604`);
  }
  parseAddress(address, 'members');
  return { id: parseId(id, 'members'), address };
}

/** An application can give its nodes any ID, so this rejects only what must be a mistake. Throws {@link UsageError}. */
export function parseId(text: string, source: string): string {
  const id = text.trim();
  const invalid = (reason: string): Error =>
    new UsageError(`${source}: invalid node ID ${JSON.stringify(text)}: ${reason}`);
  if (id === '') throw invalid('must not be empty');
  if (hasAddress(id)) throw invalid('it contains an address; separate nodes with commas');
  return unescapeId(id);
}

/** Whether the text contains `=HOST:PORT`. */
export function hasAddress(text: string): boolean {
  return /(?<!\\)=[^=]*:\d/.test(text);
}

/** In an ID, `\,` and `\=` stand for the characters that would otherwise separate nodes or settings. */
export function unescapeId(text: string): string {
  return text.replaceAll(/\\([,=])/g, '$1');
}

export function findDuplicate(names: readonly string[]): string | undefined {
  const seen = new Set<string>();
  return names.find((name) => seen.has(name) || !seen.add(name));
}
