import { crc32 } from 'node:zlib';
import { StorageError } from '@raft/core';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { ownTtl, type Stored } from '../../../packages/kv/src/state-machine/arena/record.js';
import { readSnapshot } from '../../../packages/kv/src/state-machine/snapshot.js';
import { concatBytes } from '../bytes.js';
import type { Parser } from '../parser.js';
import { bytes, list, maybe, number } from './values.js';

type Lifetime = readonly [ttlMs: number, renewedIndex: number, stamp: number];
type Globals = readonly [clock: number, tickIndex: number, recovered: number, lockTtlMs: number, deletion: number];

interface Item {
  readonly key: string;
  readonly value: string;
  readonly revision: number;
  readonly rewritten?: readonly [createRevision: number, version: number] | undefined;
  readonly lease?: number | undefined;
  readonly ttl?: Lifetime | undefined;
}

interface Snapshot {
  /** Undefined in format 2. */
  readonly globals: Globals | undefined;
  readonly leases: readonly { readonly id: number; readonly lifetime: Lifetime; readonly lock: string }[];
  readonly items: readonly Item[];
  readonly latest: number;
}

/** Writes both formats without the store's writer, so that the reader is also checked against the format's description. */
export const kvSnapshot: Parser<Snapshot> = {
  name: 'kv snapshot',
  make(rng) {
    const keys = [...new Set(list(rng, 5, () => String.fromCharCode(rng.whole(0, 255)) + text(rng, 8)))].toSorted();
    const items = keys.map((key) => ({ key, value: text(rng), revision: number(rng) }));
    if (rng.chance(0.3)) return { globals: undefined, leases: [], items, latest: number(rng) };
    const globals = [number(rng), number(rng), number(rng), number(rng), number(rng)] as const;
    const lifetime = (index = number(rng)): Lifetime => [number(rng), index, index < globals[1] ? number(rng) : 0];
    const ids = [...new Set(list(rng, 3, () => Math.max(1, number(rng))))].toSorted((a, b) => a - b);
    return {
      globals,
      leases: ids.map((id) => ({ id, lifetime: lifetime(), lock: text(rng, 3) })),
      items: items.map((item) => ({
        ...item,
        rewritten: maybe(rng, () => [number(rng), rng.whole(2, 1000)] as const),
        ...rng.pick([{}, { lease: ids.at(-1) }, { ttl: lifetime() }]),
      })),
      latest: number(rng),
    };
  },
  write({ globals, leases, items, latest }) {
    const leaseParts = leases.flatMap(({ id, lifetime, lock }) => [
      uint64s(id, ...lifetime),
      uint32(lock.length),
      latin1(lock),
    ]);
    const itemParts = items.flatMap((item) => itemBytes(item, globals !== undefined));
    const blocks = [
      [Uint8Array.of(0), latin1('raft.kv'), Uint8Array.of(globals === undefined ? 2 : 3)],
      ...(globals === undefined ? [] : [[Uint8Array.of(3), uint64s(...globals)]]),
      ...(leases.length === 0 ? [] : [[Uint8Array.of(4), ...leaseParts]]),
      ...(items.length === 0 ? [] : [[Uint8Array.of(1), ...itemParts]]),
      [Uint8Array.of(2), uint64s(items.length, latest)],
    ].map(concatBytes);
    const whole = concatBytes(blocks.flatMap((block) => [uint32(block.length), uint32(0), block]));
    this.seal!(whole);
    return whole;
  },
  async read(input) {
    const { version, map, leases, expirations, latest, latestDeletion } = await readSnapshot(inHalves(input), () => {});
    const lifetimeOf = (id: number | string): Lifetime => {
      const { ttlMs, renewedIndex, stamp = 0 } = expirations.get(id)!;
      return [ttlMs, renewedIndex, stamp];
    };
    const { clock, tickIndex } = expirations;
    const records: Stored[] = [];
    const cursor = map.seek(new Uint8Array(0));
    for (let stored = cursor.next(); stored !== undefined; stored = cursor.next()) records.push(stored);
    return {
      globals:
        version >= 1 ? [clock, tickIndex, leases.recoveredIndex, leases.longestLockTtlMs, latestDeletion] : undefined,
      leases: [...leases.from(0)].map(({ id, lock }) => ({ id, lifetime: lifetimeOf(id), lock })),
      items: records.map(({ key, value, revision, createRevision, version, lease }) => ({
        key,
        value,
        revision,
        rewritten: version === 1 && createRevision === revision ? undefined : [createRevision, version],
        lease: lease > 0 ? lease : undefined,
        ttl: lease === ownTtl ? lifetimeOf(key) : undefined,
      })),
      latest,
    };
  },
  isDocumented: (error) => error instanceof StorageError && error.code === 'RAFT_STORAGE_CORRUPT',
  seal(input) {
    const view = new DataView(input.buffer, input.byteOffset, input.length);
    let checksum = 0;
    for (let at = 0; at + 8 <= input.length;) {
      const end = at + 8 + view.getUint32(at, true);
      if (end > input.length) return;
      checksum = crc32(input.subarray(at + 8, end), crc32(input.subarray(at, at + 4), checksum));
      view.setUint32(at + 4, checksum, true);
      at = end;
    }
  },
  numbers: () => [0, 17, 26, 30, 66, 75, 79, 107],
};

function itemBytes({ key, value, revision, rewritten, lease, ttl }: Item, hasMetadata: boolean): Uint8Array[] {
  const flags = (rewritten ? 1 : 0) | (lease ? 2 : 0) | (ttl ? 4 : 0);
  const metadata = [Uint8Array.of(flags), uint64s(...(rewritten ?? []), ...(lease ? [lease] : []), ...(ttl ?? []))];
  const header = [uint32(key.length), uint32(value.length), uint64s(revision)];
  return [...header, ...(hasMetadata ? metadata : []), latin1(key), latin1(value)];
}

const text = (rng: Rng, maxLength?: number): string => Buffer.from(bytes(rng, maxLength)).toString('latin1');
const latin1 = (value: string): Uint8Array => Buffer.from(value, 'latin1');
const uint32 = (value: number): Uint8Array => new Uint8Array(Uint32Array.of(value).buffer);
const uint64s = (...values: number[]): Uint8Array => new Uint8Array(BigUint64Array.from(values, BigInt).buffer);

async function* inHalves(input: Uint8Array): AsyncGenerator<Uint8Array> {
  const half = Math.floor(input.length / 2);
  yield input.subarray(0, half);
  yield input.subarray(half);
}
