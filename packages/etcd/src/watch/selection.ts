import { fromBinary, type PendingWatch, toBinary } from '@raft/kv/internal';
import type { WatchCreateRequest } from '../wire/schema.js';

const Filter = { noPut: 0, noDelete: 1 } as const;

/**
 * Returns the key or prefix under which the scans index a watch, and the test for the changes that they find there.
 * Returns undefined if the range is empty.
 */
export function selectionOf(request: WatchCreateRequest): Pick<PendingWatch, 'select' | 'accepts'> | undefined {
  const start = request.key.length === 0 ? '\0' : toBinary(request.key);
  const end = toBinary(request.rangeEnd);
  const wantsPuts = !request.filters.includes(Filter.noPut);
  const wantsDeletes = !request.filters.includes(Filter.noDelete);
  const isBounded = end !== '' && end !== '\0';
  if (isBounded && start >= end) return undefined;
  return {
    select: end === '' ? { key: fromBinary(start) } : { prefix: fromBinary(isBounded ? prefixOf(start, end) : '') },
    accepts: ({ key, value }) =>
      (value === undefined ? wantsDeletes : wantsPuts) && key >= start && (!isBounded || key < end),
  };
}

/** Returns a prefix of all keys from `start` to just before `end`. */
function prefixOf(start: string, end: string): string {
  let length = 0;
  while (length < start.length && start[length] === end[length]) length++;
  // This is how clients express a prefix: "a/" to "a0".
  const endsAfterNextByte = end.length === length + 1 && end.charCodeAt(length) === start.charCodeAt(length) + 1;
  return start.slice(0, endsAfterNextByte ? length + 1 : length);
}
