import { type DetailedChange, fromBinary, type PastRecord } from '@raft/kv/internal';
import { nextIteration } from '@raft/service/internal';
import { encode } from '../wire/protobuf.js';
import { type KeyValue, schema, type WatchEvent, type WatchResponse } from '../wire/schema.js';

const EventType = { put: 0, delete: 1 } as const;

/** Events encoded per event-loop iteration. Only a large revision makes a response longer than this. */
export const eventsPerSlice = 1000;

export function eventsOf(changes: readonly DetailedChange[], withPrevious: boolean): WatchEvent[] {
  return changes.map((change) => {
    const { value, previous } = change;
    const key = fromBinary(change.key);
    return {
      type: value === undefined ? EventType.delete : EventType.put,
      kv: keyValueOf(key, value ?? '', change),
      prevKv: withPrevious && previous !== undefined ? keyValueOf(key, previous.value, previous) : undefined,
    };
  });
}

/** Encodes a long response over several event-loop iterations. Protobuf merges messages that are concatenated. */
export async function encodeInSlices(
  head: Partial<WatchResponse>,
  changes: readonly DetailedChange[],
  withPrevious: boolean,
): Promise<Uint8Array> {
  const parts = [encode(schema.WatchResponse, head)];
  for (let at = 0; at < changes.length; at += eventsPerSlice) {
    parts.push(
      encode(schema.WatchResponse, { events: eventsOf(changes.slice(at, at + eventsPerSlice), withPrevious) }),
    );
    await nextIteration();
  }
  return Buffer.concat(parts);
}

function keyValueOf(key: Uint8Array, value: string, metadata: Omit<PastRecord, 'value'>): KeyValue {
  const { createRevision, revision, version, lease } = metadata;
  return { key, createRevision, modRevision: revision, version, value: fromBinary(value), lease };
}
