import { UsageError } from '@raft/cli';
import { checkName, findDuplicate, parseAddress, splitList } from '@raft/cli/internal';

/** Parses `host:port,host:port` or `1=host:port,2=host:port`. Throws a {@link UsageError} that names `source`. */
export function parseServers(text: string, source = '--peers'): readonly string[] {
  const items = splitList(text);
  const ids = items.flatMap((item) => (item.includes('=') ? checkName(item.slice(0, item.indexOf('=')), source) : []));
  const addresses = items.map((item) => item.slice(item.indexOf('=') + 1));
  for (const address of addresses) parseAddress(address, source);
  const twice = findDuplicate([...ids.map((id) => `node ${id}`), ...addresses.map((one) => one.toLowerCase())]);
  if (twice !== undefined) throw new UsageError(`${source} lists ${twice} twice`);
  return addresses;
}

/** Parses `ID=HOST:PORT`. Throws {@link UsageError}. */
export function parseMember(text: string): { readonly id: string; readonly address: string } {
  const [, id, address] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  if (id === undefined || address === undefined) {
    throw new UsageError(`invalid member ${JSON.stringify(text)}: expected ID=HOST:PORT, such as 4=127.0.0.1:7604`);
  }
  checkName(id, 'members');
  parseAddress(address, 'members');
  return { id, address };
}
