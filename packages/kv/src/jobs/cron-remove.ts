import { OverloadedError } from '@raft/core';
import type { Bytes } from '../bytes.js';
import type { KvClient } from '../kv-client.js';
import { decodeCronRecord, encodeRecord, removedTtlMs } from './records.js';

/** A job writes its record twice per run, so only a job that runs without pause can cause this many conflicts. */
const maxAttempts = 20;

/**
 * Marks the record under `key` as removed, and resolves with whether the job existed. The record stays for a while,
 * because an instance that registers the job again, as after a rollback, must know which times have run.
 */
export async function removeCronJob(kv: KvClient, key: Bytes): Promise<boolean> {
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const found = await kv.get(key);
    const record = found && decodeCronRecord(found.value);
    if (found === undefined || record?.removed === true) return false;
    const compare = [{ key, revision: found.revision }];
    const value = record && encodeRecord({ ...record, nextAt: undefined, removed: true });
    const success = [value === undefined ? { delete: key } : { set: key, value, ttlMs: removedTtlMs }];
    if ((await kv.transaction({ compare, success })).succeeded) return true;
  }
  throw new OverloadedError('cannot remove the cron job: its record keeps changing; try again');
}
