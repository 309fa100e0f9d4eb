import { readVarint, recordsOf } from './log-file.js';

/*
 * LEVELDB'S WRITE BATCH, a record of `*.log`
 *
 *    0  u64  sequence number of the first operation
 *    8  u32  number of operations
 *   12       operations: u8 kind (1: put, 0: delete), length-prefixed key, length-prefixed value (put only)
 */

export type Operation =
  | { readonly type: 'put'; readonly key: Buffer; readonly value: Buffer }
  | { readonly type: 'del'; readonly key: Buffer };

export interface Batch {
  readonly sequence: bigint;
  /** The sequence number of the next batch. */
  readonly nextSequence: bigint;
  readonly operations: readonly Operation[];
}

/** Returns the batches before the first corruption or break in the sequence numbers. */
export function batchesIn(log: Buffer): Batch[] {
  const batches: Batch[] = [];
  for (const record of recordsOf(log)) {
    const batch = decodeBatch(record);
    if (batch === undefined || batch.sequence !== (batches.at(-1)?.nextSequence ?? batch.sequence)) break;
    batches.push(batch);
  }
  return batches;
}

/** Returns undefined if the record is not a batch. */
export function decodeBatch(record: Buffer): Batch | undefined {
  const operations: Operation[] = [];
  let at = 12;
  const bytes = (): Buffer => {
    const { value, end } = readVarint(record, at);
    at = end + value;
    return record.subarray(end, at);
  };
  while (at < record.length) {
    const isPut = record[at++] === 1;
    const key = bytes();
    operations.push(isPut ? { type: 'put', key, value: bytes() } : { type: 'del', key });
  }
  if (at !== record.length || operations.length !== record.readUInt32LE(8)) return undefined;
  const sequence = record.readBigUInt64LE(0);
  return { sequence, nextSequence: sequence + BigInt(operations.length), operations };
}
