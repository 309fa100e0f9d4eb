import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parsePlainSet } from '../src/state-machine/plain-set.js';
import { encodeSet, parseCommand } from '../src/wire/command.js';

function expectAgreement(bytes: Uint8Array): void {
  const pair = parsePlainSet(bytes);
  if (pair === undefined) return;
  const { keyStart, keyEnd, valueStart, valueEnd } = pair;
  expect(parseCommand(bytes)).toEqual({ type: 'set', keyStart, keyEnd, valueStart, valueEnd, expected: undefined });
}

it('recognizes what encodeSet writes, with lengths of one to four bytes', () => {
  for (const length of [1, 127, 128, 16_384, 2 ** 21]) {
    const bytes = encodeSet(new Uint8Array(length), new Uint8Array(length));
    expect(parsePlainSet(bytes) !== undefined).toBe(true);
    expectAgreement(bytes);
  }
});

it('never disagrees with the general parser, which would make replicas of different versions diverge', () => {
  const someByte = fc.constantFrom(0, 1, 2, 0x0a, 0x12, 0x1a, 0x80, 0x81, 0xff);
  const someField = fc.uint8Array({ maxLength: 3 });
  const someEdit = fc.tuple(fc.nat(12), fc.nat(2), fc.array(someByte, { maxLength: 5 }));
  const property = fc.property(someField, someField, someEdit, fc.boolean(), (key, value, edit, fixesLength) => {
    const [at, removed, inserted] = edit;
    const body = [0x0a, key.length, ...key, 0x12, value.length, ...value];
    const bytes = Uint8Array.from([0x1a, body.length, ...body].toSpliced(at, removed, ...inserted));
    if (fixesLength) bytes[1] = bytes.length - 2;
    expectAgreement(bytes);
  });
  fc.assert(property, { numRuns: 5000 });
});
