import type { ReadLevel } from '@raft/core';
import type { KvClient, KvItem } from '@raft/kv';

/** Reads one key as a listing, which unlike `get` includes its TTL. */
export async function itemOf(
  key: Uint8Array,
  client: Pick<KvClient, 'listPage'>,
  level?: ReadLevel,
): Promise<KvItem | undefined> {
  // A key sorts before all other keys that start with it.
  const [first] = (await client.listPage(key, { limit: 1, level })).items;
  return first?.key.length === key.length ? first : undefined;
}
