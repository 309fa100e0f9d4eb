import type { ClassicLevel } from 'classic-level';
import type { LogIndex } from '@raft/core';
import { lastSnapshot } from '../format/keys.js';
import type { GroupKeys, KeyRange } from '../format/keys.js';
import type { GroupRecord } from '../format/records.js';

type Level = ClassicLevel<Buffer, Buffer>;

/** Data that was still awaiting deletion when the group was last closed or its process exited. */
export interface Leftovers {
  /** Any remaining compacted entries are in the range (`after`, `through`]. */
  readonly after: LogIndex;
  readonly through: LogIndex;
  /** The chunk count of every snapshot except the latest, by snapshot ID. */
  readonly snapshots: ReadonlyMap<number, number>;
}

export async function findLeftovers(
  { level }: { readonly level: Level },
  keys: GroupKeys,
  { base, snapshot }: GroupRecord,
): Promise<Leftovers> {
  const compacted = keys.entries(0, base.index);
  const last = await outermost(level, compacted, true);
  const first = last && (await outermost(level, compacted, false));
  const latest = snapshot?.id ?? 0;
  const snapshots = new Map([
    ...(await chunksOf(level, keys, latest + 1, lastSnapshot)),
    ...(await chunksOf(level, keys, 0, latest - 1)),
  ]);
  const after = first ? keys.indexOf(first) - 1 : base.index;
  return { after, through: last ? keys.indexOf(last) : base.index, snapshots };
}

/**
 * Counts each snapshot's chunks by looking up only the last one, because LevelDB reads values along with keys and
 * chunks are large.
 */
async function chunksOf(level: Level, keys: GroupKeys, from: number, to: number): Promise<Map<number, number>> {
  const found = new Map<number, number>();
  for (let below = to; below >= from;) {
    const last = await outermost(level, keys.chunks(from, below), true);
    if (last === undefined) break;
    const { snapshot, number } = keys.chunkOf(last);
    found.set(snapshot, number + 1);
    below = snapshot - 1;
  }
  return found;
}

async function outermost(level: Level, range: KeyRange, reverse: boolean): Promise<Buffer | undefined> {
  const [key] = await level.keys({ ...range, reverse, limit: 1 }).all();
  return key;
}
