import { fromBinary, toBinary, toBytes } from '../bytes.js';
import { cronPrefix, decodeCronRecord, decodeOnceRecord, failedSuffix, oncePrefix } from '../jobs/records.js';
import type { CronRecord, OnceRecord } from '../jobs/records.js';
import type { Pair, Stored } from '../state-machine/arena/record.js';
import { compareSpans } from '../state-machine/arena/spans.js';
import type { KvStore } from '../state-machine/store.js';

/** These bound the work of one scan, since any client can write to the keys of jobs. */
const maxJobs = 1000;
const maxDecodedBytes = 8 * 1024 * 1024;
const maxOnceRecordBytes = 4096;
const maxOnceFailures = 5;

const onceBytes = toBytes(oncePrefix);

export interface CronJob {
  /** A binary string. */
  readonly key: string;
  readonly revision: number;
  /** Undefined if the value is not a valid record. */
  readonly record: CronRecord | undefined;
}

/** Reads the records of jobs from this replica's state, and counts their failures. */
export class JobRecords {
  readonly #store: KvStore;
  #cronJobs = new Map<string, CronJob>();
  #cronFailures = 0;
  #onceFailures = 0;
  /** The keys of the latest failures of `once`. There can be too many runs to find these by a scan. */
  #failedKeys: readonly string[] = [];

  constructor(store: KvStore) {
    this.#store = store;
  }

  /** Lists the first cron jobs by name. Only records that have changed since the last call are decoded. */
  cronJobs(): CronJob[] {
    const prefix = toBytes(cronPrefix);
    const cursor = this.#store.map.seek(prefix);
    const jobs = new Map<string, CronJob>();
    let bytes = 0;
    for (let stored = cursor.next(); stored?.hasPrefix(prefix) === true; stored = cursor.next()) {
      bytes += stored.valueBytes;
      if (jobs.size >= maxJobs || bytes > maxDecodedBytes) break;
      const { key, revision } = stored;
      const known = this.#cronJobs.get(key);
      const record = known?.revision === revision ? known.record : decodeCronRecord(valueBytesOf(stored));
      // Adding differences keeps the count from falling when a job is deleted.
      this.#cronFailures += Math.max(0, (record?.totals.failed ?? 0) - (known?.record?.totals.failed ?? 0));
      jobs.set(key, { key, revision, record });
    }
    this.#cronJobs = jobs;
    return [...jobs.values()].filter(({ record }) => record?.removed !== true);
  }

  /** The number of attempts of cron jobs and `once` that threw. */
  failures(): number {
    this.cronJobs();
    return this.#cronFailures + this.#onceFailures;
  }

  /** Must be called for each write of a record of `once`. */
  written({ bytes, keyStart, keyEnd }: Pair): void {
    const prefixEnd = Math.min(keyStart + onceBytes.length, keyEnd);
    if (compareSpans(bytes, keyStart, prefixEnd, onceBytes, 0, onceBytes.length) !== 0) return;
    const key = toBinary(bytes, keyStart, keyEnd);
    const isFailure = this.#onceRecord(key)?.outcome === 'failed';
    const others = this.#failedKeys.filter((each) => each !== key && each !== key + failedSuffix);
    this.#failedKeys = isFailure ? [key, ...others].slice(0, maxOnceFailures) : others;
    if (isFailure) this.#onceFailures++;
  }

  /** The latest runs of `once` that this replica saw fail, unless they have been repeated or forgotten since. */
  failedOnceRuns(): { readonly key: string; readonly record: OnceRecord }[] {
    return this.#failedKeys.flatMap((key) => {
      const record = this.#onceRecord(key);
      if (record?.outcome !== 'failed') return [];
      if (!key.endsWith(failedSuffix)) return { key, record };
      const marker = key.slice(0, -failedSuffix.length);
      // The record of a later run does not reach `written` if it arrives in a snapshot.
      return this.#store.map.get(marker) === undefined ? { key: marker, record } : [];
    });
  }

  #onceRecord(key: string): OnceRecord | undefined {
    const bytes = fromBinary(key);
    const stored = this.#store.map.find(bytes, 0, bytes.length);
    return stored && stored.valueBytes <= maxOnceRecordBytes ? decodeOnceRecord(valueBytesOf(stored)) : undefined;
  }
}

function valueBytesOf({ bytes, valueStart, valueEnd }: Stored): Uint8Array {
  return bytes.subarray(valueStart, valueEnd);
}
