import { kvV1 } from '@raft/proto';
import { expect, test } from 'vitest';
import { MarkedStore } from './kv/marked-store.js';

function digestAfterWrites(maxHistoryChanges: number, value: string, mark = 0): Promise<string> {
  const store = new MarkedStore({ maxHistoryChanges });
  store.upgraded(2);
  store.mark = mark;
  const command = kvV1.Command.encode({ set: { key: Buffer.from('key'), value: Buffer.from(value) } }).finish();
  store.apply([1, 2, 3, 4, 5].map((index) => ({ index, term: 1, command })));
  return store.digest();
}

test("the simulator's digest covers the keys and the mark, but not the watch history", async () => {
  const expected = await digestAfterWrites(100, 'a');
  expect(await digestAfterWrites(2, 'a')).toBe(expected);
  expect(await digestAfterWrites(100, 'b')).not.toBe(expected);
  expect(await digestAfterWrites(100, 'a', 1)).not.toBe(expected);
});
