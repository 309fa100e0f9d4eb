import { expect, test } from 'vitest';
import { resolveOptions } from '../../../src/node/options/resolve-options.js';
import { SnapshotSchedule } from '../../../src/node/snapshots/taking/schedule.js';

type Options = Parameters<typeof resolveOptions>[0];

const MiB = 2 ** 20;
const KEY_BYTES = 116;
/** The entries are applied in batches of this size, at 100,000 per second. */
const BATCH = 10_000;

/** Writes to `keys` keys in turn. Returns the index of each snapshot, and the bytes written to the log and snapshots. */
function write(
  writes: number,
  keys: number,
  options: Partial<Options> = {},
  { storedBytes = 0, canSync = false } = {},
): { indexes: number[]; bytes: number } {
  const indexes: number[] = [];
  let [index, bytes] = [0, 0];
  const schedule = new SnapshotSchedule(
    {
      id: '1',
      clock: { now: () => index / 100, setTimer: () => ({ cancel() {} }), defer() {} },
      raft: { configuration: { voters: ['1'] } } as never,
      machine: { stateIndex: 0, ...(canSync && { sync() {} }) },
      isSending: () => false,
    },
    resolveOptions({ id: '1', storage: { volatile: true }, transport: {}, ...options } as Options).snapshots,
    {
      stored: storedBytes === 0 ? undefined : { bytes: storedBytes, stateIndex: undefined },
      entries: 0,
      bytes: 0,
      covered: 0,
    },
    () => {},
  );
  while (index < writes) {
    index += BATCH;
    bytes += BATCH * KEY_BYTES;
    schedule.applied(BATCH, BATCH * KEY_BYTES);
    const plan = schedule.due();
    if (plan === undefined) continue;
    const stored = { bytes: Math.min(index, keys) * KEY_BYTES, stateIndex: undefined };
    schedule.taken(plan, stored, schedule.position);
    indexes.push(index);
    bytes += stored.bytes;
  }
  return { indexes, bytes };
}

test('importing ten times the keys writes about ten times the bytes', () => {
  // Snapshots double in size, so they add up to between one and two times the state, depending on when the import ends.
  // With the log, that is two to three times the state at any scale.
  for (const keys of [2e6, 3e6, 2e7, 3e7]) {
    const amplification = write(keys, keys).bytes / (keys * KEY_BYTES);
    expect(amplification, `${keys} keys`).toBeGreaterThan(1.9);
    expect(amplification, `${keys} keys`).toBeLessThan(3.1);
  }
});

test('a small state under full load is snapshotted once per 64 MiB of log, not every second', () => {
  expect(write(2e6, 1000).indexes).toEqual([100_000, 680_000, 1_260_000, 1_840_000]);
});

test('the default entry threshold triggers again after ten seconds', () => {
  expect(write(2.5e6, 1000, { snapshotThresholdBytes: 0 }).indexes).toEqual([100_000, 1_100_000, 2_100_000]);
});

test('the thresholds adapt to the snapshot that the node starts with', () => {
  expect(write(1.1e6, 1000, {}, { storedBytes: 116e6 }).indexes).toEqual([910_000]);
});

test('a full snapshot does not raise the thresholds for checkpoints', () => {
  expect(write(150_000, 1000, {}, { storedBytes: 116e6, canSync: true }).indexes).toEqual([100_000]);
});

test('explicit thresholds are exact, even if they equal the defaults', () => {
  const byEntries = write(2e6, 2e6, { snapshotThresholdEntries: 100_000 });
  expect(byEntries.indexes).toEqual(Array.from({ length: 20 }, (_, i) => (i + 1) * 100_000));
  const byBytes = write(3e6, 3e6, { snapshotThresholdEntries: 0, snapshotThresholdBytes: 64 * MiB });
  expect(byBytes.indexes).toEqual([1, 2, 3, 4, 5].map((i) => i * 580_000));
});
