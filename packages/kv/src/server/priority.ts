// Decides which commands may use the memory reserve. The server infers this from the command, so that it also holds
// for older clients. Nothing about it reaches the log.
import type { kvV1 } from '@raft/proto';
import { toBytes } from '../bytes.js';
import { cronPrefix, markerPrefix, oncePrefix } from '../jobs/records.js';
import { priorities } from '../state-machine/memory.js';

const once = toBytes(oncePrefix);
const jobPrefixes = [toBytes(cronPrefix), toBytes(markerPrefix), once];

export function priorityOf({ transaction, grantLease, grantPermit }: kvV1.Command.$Properties): number {
  const grant = grantLease ?? grantPermit;
  if (grant) {
    // The lock of `once` is rejected before its record is, because a job that ran without a record would run again.
    return grant.lock?.length && !hasPrefix(grant.lock, once) ? priorities.coordination : priorities.accumulating;
  }
  const isData = !transaction || transaction.success?.some(addsData) || transaction.failure?.some(addsData);
  return isData ? priorities.data : priorities.coordination;
}

function addsData({ set, increment }: kvV1.Operation.$Properties): boolean {
  const key = set?.key;
  return Boolean(increment || (key && !jobPrefixes.some((prefix) => hasPrefix(key, prefix))));
}

function hasPrefix(key: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, at) => key[at] === byte);
}
