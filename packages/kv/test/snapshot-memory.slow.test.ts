import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it, vi } from 'vitest';
import { encodeSet, type KvMemory, KvStateMachine } from '../src/index.js';

/** Returns a machine, and a function that overwrites all its keys and returns the memory that it reports. */
function setUp(): { machine: KvStateMachine; rewrite: () => number } {
  let [held, index] = [0, 0];
  const hold: KvMemory['hold'] = (bytes, parts) => void (held = bytes + parts!.gapBytes!);
  const memory = { hold, limitBytes: Infinity } as KvMemory;
  const machine = new KvStateMachine({ memory, maxHistoryChanges: 0 });
  const commands = Array.from({ length: 100 }, (_, n) => encodeSet(`key-${n}`, new Uint8Array(1000)));
  const rewrite = (): number => {
    machine.apply(commands.map((command) => ({ index: ++index, term: 1, command })));
    return held;
  };
  return { machine, rewrite };
}

it('frees the records saved for a snapshot when its reader stops early', async () => {
  const { machine, rewrite } = setUp();
  const before = rewrite();
  const chunks = machine.snapshot()[Symbol.asyncIterator]();
  await chunks.next();
  expect(rewrite()).toBeGreaterThan(before + 100_000);
  await chunks.return!();
  expect(rewrite()).toBe(before);
});

it('frees the records saved for a snapshot that is closed before its first chunk', async () => {
  const { machine, rewrite } = setUp();
  const before = rewrite();
  const chunks = machine.snapshot()[Symbol.asyncIterator]();
  expect(rewrite()).toBeGreaterThan(before + 100_000);
  await chunks.return!();
  expect(rewrite()).toBe(before);
});

it('frees the records saved for a snapshot that is dropped without being read', async () => {
  setFlagsFromString('--expose-gc');
  const gc = runInNewContext('gc') as () => void;
  const { machine, rewrite } = setUp();
  const before = rewrite();
  const snapshots = [machine.snapshot()];
  expect(rewrite()).toBeGreaterThan(before + 100_000);
  snapshots.pop();
  await vi.waitFor(() => {
    gc();
    expect(rewrite()).toBe(before);
  });
});
