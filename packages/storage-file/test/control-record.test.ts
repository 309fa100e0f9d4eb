import { raftV1 } from '@raft/proto';
import { expect, test } from 'vitest';
import { decodeControl, encodeControl } from '../src/format/records.js';

test.each([
  { term: 0, votedFor: undefined, commitIndex: 0 },
  { term: 3, votedFor: undefined, commitIndex: 128 },
  { term: 2 ** 52, votedFor: 'nœud'.repeat(40), commitIndex: Number.MAX_SAFE_INTEGER },
])('encodes the hard state of term $term as the generated encoder does', (hardState) => {
  const bytes = encodeControl({ hardState, resetTo: undefined, truncateFrom: undefined, compactTo: undefined });
  const generated = raftV1.BatchControl.encode({ hardState: { ...hardState, votedFor: hardState.votedFor ?? '' } });
  expect([...bytes]).toEqual([...generated.finish()]);
  expect(decodeControl(bytes).hardState).toEqual(hardState);
});
