// Changes to a job's record that need no lock. The holder sees them through its watch, or when its next save conflicts.
import { OverloadedError } from '@raft/core';
import { type Bytes, toBinary, toBytes } from '../bytes.js';
import { clientParts } from '../client/parts.js';
import type { KvClient } from '../kv-client.js';
import { maxSkewMs } from './plan.js';
import {
  type CronRecord,
  type CronRun,
  decodeCronRecord,
  encodeRecord,
  maxRuns,
  removedTtlMs,
  wallNow,
} from './records.js';

/**
 * Marks the record under `key` as removed, and resolves with whether the job existed. The record stays for a while,
 * because an instance that registers the job again, as after a rollback, must know which times have run.
 */
export function removeCronJob(kv: KvClient, key: Bytes): Promise<boolean> {
  return update(kv, key, (record) => {
    if (record === undefined) return 'delete';
    const running = record.running.filter(({ state }) => state !== 'waiting');
    return record.removed === true ? undefined : { ...record, running, nextAt: undefined, removed: true };
  });
}

/**
 * Adds a run that waits for its first attempt. Resolves with its `scheduledAt`, or with undefined if there is no such job.
 * An instance that has only just registered the job passes `initial`, because it may not have written the record yet.
 */
export async function requestCronRun(
  kv: KvClient,
  key: Bytes,
  owner: string,
  initial?: CronRecord,
): Promise<number | undefined> {
  let scheduledAt: number | undefined;
  const isAdded = await update(kv, key, (record = initial) => {
    if (record === undefined || (record.removed === true && initial === undefined)) return undefined;
    if (record.running.length >= maxRuns)
      throw new OverloadedError(`cannot run the cron job: it already has ${maxRuns} unfinished runs`);
    const now = wallNow(clientParts.get(kv)!.dispatcher.options);
    scheduledAt = unusedTime(record, now);
    const run: CronRun = { scheduledAt, attempt: 0, owner, startedAt: now, state: 'waiting', failures: 0, crashes: 0 };
    return { ...record, running: [...record.running, run] };
  });
  return isAdded ? scheduledAt : undefined;
}

/**
 * Picks a unique `scheduledAt` for a manual run. It avoids whole seconds, which patterns use, and claimed spans, in
 * which the run would count as finished.
 */
function unusedTime({ claimed, running, recent }: CronRecord, now: number): number {
  const used = new Set([...running, ...recent].map(({ scheduledAt }) => scheduledAt));
  // Continue after the latest manual run, because the earlier runs of a burst may have left `recent`.
  const manual = [...used].filter((time) => time % 1000 !== 0 && time <= now + maxSkewMs);
  for (let time = Math.max(now, ...manual); ; time++) {
    const span = claimed.find(([from, to]) => from <= time && time <= to);
    if (span !== undefined) time = span[1];
    else if (time % 1000 !== 0 && !used.has(time)) return time;
  }
}

/** Resolves with whether the key changed. `change` gets undefined if the key is absent or is not a cron record. */
function update(
  kv: KvClient,
  key: Bytes,
  change: (record: CronRecord | undefined) => CronRecord | 'delete' | undefined,
): Promise<boolean> {
  const { dispatcher, updates } = clientParts.get(kv)!;
  return updates.run(toBinary(toBytes(key)), {}, async (attempt) => {
    // The update's longer timeout is for contention. An unavailable cluster fails the call as soon as it would a write.
    const found = await kv.get(key, { timeoutMs: Math.min(attempt.limits().timeoutMs!, dispatcher.options.timeoutMs) });
    const next = change(found && decodeCronRecord(found.value));
    if (next === undefined || (next === 'delete' && found === undefined)) return false;
    const compare = [found === undefined ? { key, absent: true } : { key, revision: found.revision }];
    const write =
      next === 'delete'
        ? { delete: key }
        : { set: key, value: encodeRecord(next), ttlMs: next.removed && removedTtlMs };
    return (await kv.transaction({ compare, success: [write] })).succeeded ? true : undefined;
  });
}
