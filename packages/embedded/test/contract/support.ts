import { expect, vi } from 'vitest';
import type { Instance } from './modes.js';

export const invalid = { code: 'RAFT_INVALID_ARGUMENT' };
export const lost = { code: 'RAFT_LEASE_LOST' };
/** Longer than any test, so that nothing passes because of an expiry or a renewal. */
export const forever = 3_600_000;
export const everySecond = '* * * * * *';

export const text = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString();

export const read = async ({ kv }: Instance, key: string): Promise<string | undefined> =>
  text((await kv.get(key))?.value);

export async function take<Item>(items: AsyncIterable<Item>, count = Infinity): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) if (found.push(item) === count) break;
  return found;
}

export const lockInfo = async ({ kv }: Instance, name: string) => (await kv.locks()).find((lock) => lock.name === name);

export const untilWaiting = (instance: Instance, name: string, waiters: number): Promise<void> =>
  vi.waitFor(async () => expect(await lockInfo(instance, name)).toMatchObject({ waiters }));

export const untilLogged = ({ logs }: Instance, event: string, message = ''): Promise<void> =>
  vi.waitFor(() => expect(logs).toContainEqual({ event, message: expect.stringContaining(message) }));

export const increasing = (numbers: number[]): number[] => [...new Set(numbers)].toSorted((x, y) => x - y);
