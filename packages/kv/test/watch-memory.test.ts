import type { Call } from '@raft/core';
import { expect, it } from 'vitest';
import { encodeSet, KvStateMachine } from '../src/index.js';
import { Watches } from '../src/server/watches.js';
import { FakeNode, settled } from './support/node.js';

const MiB = 1024 * 1024;

/** Starts 70 watches on a 1 MiB change, on a stalled connection. Writes `laterWrites` values before it resumes. */
async function outcomesAfter(laterWrites: number): Promise<Record<string, number>> {
  const machine = new KvStateMachine({ maxHistoryBytes: 4 * MiB });
  const node = new FakeNode();
  node.onRead = async () => machine.query(node.reads.at(-1)!.query);
  let index = 0;
  const write = (key: string): unknown =>
    machine.apply([{ index: ++index, term: 1, command: encodeSet(key, Buffer.alloc(MiB, index)) }]);
  write('watched');

  let stalled: (() => void)[] | undefined = [];
  const call = { whenRoom: (_: number, ready: () => void) => void (stalled?.push(ready) ?? ready()) } as Call;
  const watches = new Watches(node, 1000);
  const expected = Buffer.alloc(MiB, 1);
  const outcomes = Array.from({ length: 70 }, () =>
    watches.next({ select: { key: Buffer.from('watched') }, from: 1, waitMs: 0 }, { call }).then(
      ({ changes: [change] }) => (change?.type === 'put' && expected.equals(change.value) ? 'intact' : 'wrong'),
      (error: Error) => error.name,
    ),
  );
  while (stalled.length < outcomes.length) await settled();
  for (let n = 0; n < laterWrites; n++) write('other');
  const waiting = stalled;
  stalled = undefined;
  for (const ready of waiting) ready();

  const counts: Record<string, number> = {};
  for (const outcome of await Promise.all(outcomes)) counts[outcome] = (counts[outcome] ?? 0) + 1;
  return counts;
}

it('holds 64 MiB of queued responses, which stay intact when the history reuses its memory', async () => {
  expect(await outcomesAfter(10)).toEqual({ intact: 64, HistoryGoneError: 6 });
});

it('rereads the changes of deferred responses once their connection can send', async () => {
  expect(await outcomesAfter(1)).toEqual({ intact: 70 });
});
