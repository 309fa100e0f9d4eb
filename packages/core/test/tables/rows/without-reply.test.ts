import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seed } from '../../../../../tests/support/seed.js';
import { formatOf } from '../../../src/definitions/format.js';
import { withoutReply } from '../../../src/definitions/log/row-entries.js';
import { structuredCodec } from '../../../src/index.js';

const format = formatOf(structuredCodec());
const text = fc.string({ unit: fc.constantFrom(...'"\\[]{},0é\n'.split('')) });
const value = fc.oneof(fc.jsonValue({ stringUnit: text }), fc.date({ noInvalidDate: true }));

test(`an entry loses its reply and nothing else (RAFT_SEED=${seed})`, async () => {
  const call = fc.oneof(text, fc.array(value));
  const reply = fc.oneof(fc.constant(0), fc.record({ result: value }), fc.record({ error: text, code: text }));
  await fc.assert(
    fc.property(call, fc.nat(), reply, fc.array(value, { maxLength: 4 }), (...[name, distance, each, writes]) => {
      const entry = format.encode(['$rows', name, distance, each, ...writes], 'entry');
      const decoded = format.decode(entry) as unknown[];
      expect(format.decode(withoutReply(format, entry))).toEqual(decoded.with(3, 0));
    }),
    { seed, numRuns: 500 },
  );
});

test('a row keeps an object that it shares with the result', () => {
  const shared = { n: 1 };
  const entry = format.encode(['$rows', 'run', 0, { result: ['hunter2', shared] }, 'a/b', [{ shared }]], 'entry');
  expect(format.decode(withoutReply(format, entry))).toEqual(['$rows', 'run', 0, 0, 'a/b', [{ shared }]]);
});

test('a skipped entry and a logged command stay as they are', () => {
  for (const each of [['$rows'], ['add', 1, 2, { n: 3 }]]) {
    const entry = format.encode(each, 'entry');
    expect(withoutReply(format, entry)).toEqual(entry);
  }
});
