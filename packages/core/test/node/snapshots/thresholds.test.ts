import { expect, test } from 'vitest';
import type { SnapshotMeta } from '../../../src/index.js';
import { resolveOptions } from '../../../src/node/options/resolve-options.js';
import { SnapshotTaker } from '../../../src/node/snapshots/taking/taker.js';

type Options = Parameters<typeof resolveOptions>[0];

const MiB = 2 ** 20;
const KEY_BYTES = 116;
/** The entries are applied in batches of this size, at 100,000 per second. */
const BATCH = 10_000;
const chunk = new Uint8Array(16 * MiB);

/** Writes to `keys` keys in turn. Returns the index of each snapshot, and the bytes written to the log and snapshots. */
async function write(
  writes: number,
  keys: number,
  options: Partial<Options> = {},
  { storedBytes = 0, canSync = false } = {},
): Promise<{ indexes: number[]; bytes: number }> {
  const indexes: number[] = [];
  let [index, bytes] = [0, 0];
  async function* state(size: number): AsyncGenerator<Uint8Array, undefined> {
    for (let left = size; left > 0; left -= chunk.length) yield chunk.subarray(0, left);
  }
  const unexpected = (what: unknown): never => expect.unreachable(String(what));
  const taker = new SnapshotTaker(
    {
      clock: { now: () => index / 100, setTimer: () => ({ cancel() {} }), defer: (task) => queueMicrotask(task) },
      logger: unexpected,
      reserve: async () => () => {},
      betweenBatches: (task) => task(),
      appliedIndex: () => index,
      canSync,
      stateIndex: () => 0,
      isSending: () => false,
      staggerFraction: () => 1,
      begin: () => ({ meta: { index } as SnapshotMeta, bytes: state(Math.min(index, keys) * KEY_BYTES) }),
      createSnapshot: async () => ({
        write: async ({ length }) => void (bytes += length),
        async commit() {},
        async abort() {},
      }),
      taken: (meta) => void indexes.push(meta.index),
      canReplaceReplay: () => true,
      compact: unexpected,
      notTaken: unexpected,
      broken: unexpected,
    },
    resolveOptions({ id: '1', storage: {}, transport: {}, ...options } as Options).snapshots,
    undefined,
    { stored: storedBytes === 0 ? undefined : { bytes: storedBytes, stateIndex: undefined }, entries: 0, bytes: 0 },
  );
  while (index < writes) {
    index += BATCH;
    bytes += BATCH * KEY_BYTES;
    taker.applied(BATCH, BATCH * KEY_BYTES);
    // A snapshot needs only microtasks here, so it finishes before the next batch.
    await new Promise(setImmediate);
  }
  return { indexes, bytes };
}

test('importing ten times the keys writes about ten times the bytes', async () => {
  // Snapshots double in size, so they add up to between one and two times the state, depending on when the import ends.
  // With the log, that is two to three times the state at any scale.
  for (const keys of [2e6, 3e6, 2e7, 3e7]) {
    const amplification = (await write(keys, keys)).bytes / (keys * KEY_BYTES);
    expect(amplification, `${keys} keys`).toBeGreaterThan(1.9);
    expect(amplification, `${keys} keys`).toBeLessThan(3.1);
  }
});

test('a small state under full load is snapshotted once per 64 MiB of log, not every second', async () => {
  expect((await write(2e6, 1000)).indexes).toEqual([100_000, 680_000, 1_260_000, 1_840_000]);
});

test('the default entry threshold triggers again after ten seconds', async () => {
  expect((await write(2.5e6, 1000, { snapshotThresholdBytes: 0 })).indexes).toEqual([100_000, 1_100_000, 2_100_000]);
});

test('the thresholds adapt to the snapshot that the node starts with', async () => {
  expect((await write(1.1e6, 1000, {}, { storedBytes: 116e6 })).indexes).toEqual([910_000]);
});

test('a full snapshot does not raise the thresholds for checkpoints', async () => {
  expect((await write(150_000, 1000, {}, { storedBytes: 116e6, canSync: true })).indexes).toEqual([100_000]);
});

test('explicit thresholds are exact, even if they equal the defaults', async () => {
  const byEntries = await write(2e6, 2e6, { snapshotThresholdEntries: 100_000 });
  expect(byEntries.indexes).toEqual(Array.from({ length: 20 }, (_, i) => (i + 1) * 100_000));
  const byBytes = await write(3e6, 3e6, { snapshotThresholdEntries: 0, snapshotThresholdBytes: 64 * MiB });
  expect(byBytes.indexes).toEqual([1, 2, 3, 4, 5].map((i) => i * 580_000));
});
