import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { seededRandom } from '@raft/core';
import type { HardState, Random, Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { seed } from '../../../tests/support/seed.js';
import { isLong, sweepStep } from '../../../tests/support/tier.js';
import { contentOf, entry, identity } from './support/model.js';
import { makeLoopDisk } from './support/loop-disk.js';

const disks = [
  { kind: 'xfs', cuts: isLong ? 200 / sweepStep : 25, segmentBytes: 256 * 1024 },
  { kind: 'ext4', cuts: isLong ? 200 / sweepStep : 8, segmentBytes: 256 * 1024 },
  // These segments are rarely full, so compactions end them early.
  { kind: 'ext4', cuts: isLong ? 200 / sweepStep : 8, segmentBytes: 2 * 1024 * 1024 },
] as const;
const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
const inFlight = 4;

/** The expected contents of the storage: the term of every entry starting at index 1, and the hard state. */
interface State {
  readonly terms: readonly number[];
  readonly hardState: HardState;
}

interface Known {
  /** False once the power cut begins, because acknowledgments during the cut are unreliable. */
  believed: boolean;
  /** The acknowledged state, followed by the state after each in-flight batch. */
  states: State[];
  snapshot: number;
  compacted: number;
}

/** Appends, truncates, takes snapshots and compacts until the disk fails. */
async function load(storage: Storage, known: Known, random: Random): Promise<number> {
  let acknowledged = 0;
  const pending: Promise<void>[] = [];
  const append = async (state: State, batch: Parameters<Storage['append']>[0]): Promise<void> => {
    known.states.push(state);
    await storage.append(batch);
    if (!known.believed) return;
    known.states.shift();
    acknowledged++;
  };
  const broken = (error: Error & { code?: string }): void => {
    // On ext4, the power cut can cause a short write, which looks like a full disk.
    if (error.code !== 'RAFT_STORAGE_FULL' || known.believed)
      assert.equal(error.code, 'RAFT_STORAGE_IO', error.message);
  };
  const snapshots = takeSnapshots(storage, known).catch(broken);
  try {
    for (;;) {
      const { terms, hardState } = known.states.at(-1)!;
      const [first, term] = [terms.length + 1, hardState.term];
      const count = 1 + Math.floor(random() * 4);
      if (random() < 0.05) {
        await Promise.all(pending.splice(0));
        const from = Math.max(first - Math.floor(random() * 3), known.compacted + 1, known.snapshot + 1);
        const next = { term: term + 1, votedFor: 'n1', commitIndex: 0 };
        const batch = { hardState: next, truncateFrom: from, entries: [entry(from, term + 1, 3000)] };
        await append({ terms: [...terms.slice(0, from - 1), term + 1], hardState: next }, batch);
        continue;
      }
      const entries = Array.from({ length: count }, (_, i) => entry(first + i, term, Math.floor(random() * 4000)));
      const appended = append({ terms: [...terms, ...entries.map(() => term)], hardState }, { entries });
      appended.catch(() => undefined); // awaited later, via `pending`
      pending.push(appended);
      if (pending.length >= inFlight) await pending.shift();
    }
  } catch (error) {
    broken(error as Error);
  }
  await Promise.allSettled(pending);
  await snapshots;
  return acknowledged;
}

async function takeSnapshots(storage: Storage, known: Known): Promise<void> {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    const index = known.states[0]!.terms.length;
    const term = known.states[0]!.terms.at(-1) ?? 0;
    const writer = await storage.createSnapshot({ index, term, configuration, configurationIndex: 0 });
    for (let i = 0; i < 10; i++) await writer.write(new Uint8Array(100_000).fill(index % 251));
    await writer.commit();
    if (known.believed) known.snapshot = index;
    const through = Math.max(0, index - 20);
    await storage.compact(through);
    known.compacted = through;
  }
}

/** Verifies that all acknowledged batches survived, followed by a prefix of the in-flight batches. */
async function check(storage: Storage, known: Known, what: string): Promise<void> {
  const restored = await storage.open(identity);
  const { firstIndex, lastIndex, hardState } = restored;
  const content = await contentOf(storage, restored);
  const terms = content.entries.map((text) => Number(text.split(':')[1]));
  const at = known.states.findIndex(
    (state) =>
      state.terms.length === lastIndex &&
      state.hardState.term === hardState.term &&
      state.terms.slice(firstIndex - 1).every((term, i) => term === terms[i]),
  );
  const expected = known.states.map((state) => `${state.terms.length} in term ${state.hardState.term}`).join(', ');
  assert(at >= 0, `${what}: the log ends at ${lastIndex} in term ${hardState.term}; expected ${expected}`);
  for (const text of content.entries) {
    const [index, term, , data] = text.split(':');
    const bytes = Buffer.from(data!, 'base64');
    assert(
      bytes.every((byte) => byte === (Number(index) * 31 + Number(term)) % 251),
      `${what}: entry ${index}`,
    );
  }
  const snapshot = restored.snapshot?.index ?? 0;
  assert(snapshot >= known.snapshot, `${what}: snapshot ${known.snapshot} was acknowledged, but found ${snapshot}`);
  const reader = await storage.openSnapshot();
  for await (const chunk of reader?.chunks() ?? [])
    assert(
      chunk.every((byte) => byte === snapshot % 251),
      what,
    );
  await reader?.close();
  known.states = [known.states[at]!];
  known.snapshot = snapshot;
  known.compacted = firstIndex - 1;
}

describe('storage-file: power cuts', { timeout: isLong ? 3_600_000 : 600_000 }, () => {
  test.for(disks)('no acknowledged write is lost on $kind after $cuts power cuts under load', async (on, context) => {
    const { kind, cuts, segmentBytes } = on;
    const disk = makeLoopDisk(kind);
    if (typeof disk === 'string') return context.skip(disk);
    const random = seededRandom(seed);
    const start: State = { terms: [], hardState: { term: 0, votedFor: undefined, commitIndex: 0 } };
    const known: Known = { believed: true, states: [start], snapshot: 0, compacted: 0 };
    let acknowledged = 0;
    try {
      for (let round = 1; round <= cuts; round++) {
        const storage = fileStorage({ directory: join(disk.path, 'data'), segmentBytes });
        await check(storage, known, `seed ${seed}, after cut ${round - 1}`);
        known.believed = true;
        const loaded = load(storage, known, random);
        await new Promise((resolve) => setTimeout(resolve, 30 + random() * 200));
        known.believed = false;
        await disk.cutPower();
        acknowledged += await loaded;
        await storage.close();
        await disk.restorePower();
      }
      const storage = fileStorage({ directory: join(disk.path, 'data'), segmentBytes });
      await check(storage, known, `seed ${seed}, after the last cut`);
      await storage.close();
      console.log(
        `simplefile on ${kind}, power cut ${cuts} times: ${acknowledged} acknowledged batches, none lost (seed ${seed})`,
      );
      assert(acknowledged > cuts);
    } finally {
      disk.remove();
    }
  });
});
