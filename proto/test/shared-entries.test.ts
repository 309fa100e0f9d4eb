import type { AppendEntries, Entry, Message } from '@raft/core';
import { expect, test } from 'vitest';
import { encodeEnvelope } from '../src/index.js';
import { encodeEnvelopeParts, SharedEntries } from '../src/internal.js';
import { allocate } from '../src/wire.js';

const entries: Entry[] = [11, 12, 13].map((index) => ({
  index,
  term: 3,
  type: 1,
  data: new Uint8Array(3000).fill(index),
}));

const append = (to: string, sent: readonly Entry[], fields: Partial<AppendEntries> = {}): AppendEntries => ({
  type: 'appendEntries',
  from: '1',
  to,
  term: 3,
  prevLogIndex: (sent[0]?.index ?? 11) - 1,
  prevLogTerm: 2,
  leaderCommit: 9,
  round: 7,
  entries: [...sent],
  quiesce: false,
  ...fields,
});

function encoder(): { partsOf: (...messages: Message[]) => Uint8Array[]; deferred: (() => void)[] } {
  const deferred: (() => void)[] = [];
  const shared = new SharedEntries((task) => deferred.push(task));
  const partsOf = (...messages: Message[]): Uint8Array[] => {
    const parts = encodeEnvelopeParts(allocate, 'g', messages, shared);
    expect(Buffer.concat(parts).equals(encodeEnvelope('g', messages))).toBe(true);
    return parts;
  };
  return { partsOf, deferred };
}

test('followers share the packed entries until the deferred task releases them', () => {
  const { partsOf, deferred } = encoder();
  const [, packed] = partsOf(append('2', entries));
  expect(partsOf(append('3', entries, { clusterUuid: 'u', recordedStoreId: 's' }))[1]).toBe(packed);
  expect(deferred).toHaveLength(1);
  deferred[0]!();
  expect(partsOf(append('2', entries))[1]).not.toBe(packed);
});

test('runs that only end with the same entry are packed separately', () => {
  const { partsOf } = encoder();
  partsOf(append('2', entries));
  partsOf(append('3', entries.slice(1)));
  partsOf(append('4', [{ ...entries[1]!, data: new Uint8Array(3000) }, entries[2]!]));
});

test('only large runs of entries become separate parts', () => {
  const { partsOf } = encoder();
  const small = append('2', entries.slice(0, 1));
  expect(partsOf(small, append('2', []))).toHaveLength(1);
  expect(partsOf(append('2', entries), small, append('2', entries.slice(1), { quiesce: true }))).toHaveLength(5);
});
