import type { KvPage } from '../types.js';
import { cronPrefix, decodeCronRecord, decodeOnceRecord, failedSuffix, oncePrefix } from './records.js';
import type { CronRecord, OnceRecord } from './records.js';

/** Reads one page of keys, from a client or directly from a state machine. `after` is empty for the first page. */
export type PageReader = (prefix: Uint8Array, after: Uint8Array, limit: number) => KvPage | Promise<KvPage>;

export interface RecordListing<Value> {
  /** Sorted by name. `record` is undefined if the key's value is not a valid record. */
  readonly items: readonly { readonly name: string; readonly record: Value | undefined }[];
  /** Whether the limit cut the listing short. */
  readonly more: boolean;
}

/** Lists at most `limit` cron jobs, without those that were removed. */
export function listCronJobs(read: PageReader, limit: number): Promise<RecordListing<CronRecord>> {
  return list(read, cronPrefix, limit, decodeCronRecord, ({ removed }) => removed !== true);
}

/** Lists at most `limit` runs of `once`. A name appears twice if it has both a failed run and a later one. */
export async function listOnceRuns(read: PageReader, limit: number): Promise<RecordListing<OnceRecord>> {
  const { items, more } = await list(read, oncePrefix, limit, decodeOnceRecord);
  const plain = (name: string): string => (name.endsWith(failedSuffix) ? name.slice(0, -failedSuffix.length) : name);
  return { items: items.map(({ name, record }) => ({ name: plain(name), record })), more };
}

async function list<Value>(
  read: PageReader,
  prefix: string,
  limit: number,
  decode: (value: Uint8Array) => Value | undefined,
  isListed: (record: Value) => boolean = () => true,
): Promise<RecordListing<Value>> {
  const items: { name: string; record: Value | undefined }[] = [];
  const decoder = new TextDecoder();
  for (let after: Uint8Array = new Uint8Array(0); ;) {
    const page = await read(new TextEncoder().encode(prefix), after, Math.min(limit - items.length, 1000));
    for (const { key, value } of page.items) {
      const record = decode(value);
      const name = decoder.decode(key.subarray(prefix.length));
      if (record === undefined || isListed(record)) items.push({ name, record });
      after = key;
    }
    if (!page.more || page.items.length === 0 || items.length >= limit) return { items, more: page.more };
  }
}
