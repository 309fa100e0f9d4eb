import { UsageError } from '@raft/cli';

export interface Member {
  readonly id: string;
  /** `host:port` */
  readonly address: string;
}

/** Splits a list at its commas. A trailing comma has no meaning. */
export function splitList(text: string): string[] {
  return text
    .replace(/,\s*$/, '')
    .split(',')
    .map((item) => item.trim());
}

/** Reads `host:port,host:port` or `1=host:port,2=host:port`. `name` is that of the flag. Throws {@link UsageError}. */
export function parseServers(text: string, name = '--peers'): readonly string[] {
  const items = splitList(text);
  const ids = items.flatMap((item) => (item.includes('=') ? [checkId(item.slice(0, item.indexOf('=')), name)] : []));
  const addresses = items.map((item) => checkAddress(item.slice(item.indexOf('=') + 1), name));
  const twice = repeated(ids.map((id) => `node ${id}`)) ?? repeated(addresses.map((address) => address.toLowerCase()));
  if (twice !== undefined) throw new UsageError(`${name} names ${twice} twice: name each server once`);
  return addresses;
}

/** Reads `ID=HOST:PORT`. Throws {@link UsageError}. */
export function parseMember(text: string): Member {
  const at = text.indexOf('=');
  if (at < 1 || at === text.length - 1) {
    throw new UsageError(`${JSON.stringify(text)} is no member: write ID=HOST:PORT, such as 4=127.0.0.1:7604`);
  }
  return { id: checkId(text.slice(0, at), 'members'), address: checkAddress(text.slice(at + 1), 'members') };
}

/** Throws {@link UsageError}. */
export function checkId(text: string, name: string): string {
  if (/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(text)) return text;
  throw new UsageError(
    `${name}: ${JSON.stringify(text)} is no id of a node: use 1 to 64 letters, digits, ".", "_" and "-", such as 4`,
  );
}

function checkAddress(text: string, name: string): string {
  const [, port] = /^(?:\[[0-9a-fA-F:.%]+\]|[^\s:[\]@/,=]+):(\d{1,5})$/.exec(text) ?? [];
  if (port !== undefined && Number(port) >= 1 && Number(port) <= 65_535) return text;
  throw new UsageError(`${name}: ${JSON.stringify(text)} is not an address: write host:port, such as 127.0.0.1:7601`);
}

/** Returns the first name that occurs twice. */
export function repeated(names: readonly string[]): string | undefined {
  return names.find((name, at) => names.indexOf(name) !== at);
}
