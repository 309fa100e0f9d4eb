import { kvV1 } from '@raft/proto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { TtlSetCommand } from '../src/client/key-request.js';
import { parsePlainSet, parseTtlSet } from '../src/state-machine/plain-set.js';
import { withWallTime } from '../src/wire/wall-time.js';
import { encodeSet, parseCommand } from '../src/wire/command.js';
import { encodeResult } from '../src/wire/response.js';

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

it('never disagrees with the general parser, which would make replicas of different versions diverge', async () => {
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
  await fc.assert(property, { numRuns: 5000 });
});

const ttlSet = (set: kvV1.Operation.Set.$Properties, wallMs = 0) =>
  Buffer.from(kvV1.Command.encode({ transaction: { success: [{ set }] }, wallMs }).finish());

/** Encodes what the fast parser found, if anything. */
function reencoded(bytes: Uint8Array): Buffer | undefined {
  const set = parseTtlSet(bytes);
  return (
    set &&
    ttlSet(
      {
        key: bytes.subarray(set.keyStart, set.keyEnd),
        value: bytes.subarray(set.valueStart, set.valueEnd),
        ttlMs: set.ttlMs,
      },
      set.wallMs,
    )
  );
}

it.each([1, 55, 60, 128, 16_384])(
  'encodes and parses a set of %i bytes with a TTL as the generated code does',
  (length) => {
    const [key, value] = [Buffer.alloc(length, 'k'), Buffer.alloc(length, 'v')];
    for (const ttlMs of [1, 128, 2 ** 32, 2 ** 49 - 1, Number.MAX_SAFE_INTEGER]) {
      const command = new TtlSetCommand(key, value, ttlMs);
      const bytes = Buffer.alloc(command.length);
      command.write(bytes, 0);
      expect(bytes.equals(ttlSet({ key, value, ttlMs }))).toBe(true);
      expect(reencoded(bytes)?.equals(bytes)).toBe(ttlMs < 2 ** 49 ? true : undefined);
    }
  },
);

it.each([0, 1, 127, 128, 1.8e12, 2 ** 49 - 1])(
  'appends and parses the wall time %i as the generated code does',
  (wallMs) => {
    const set = { key: Uint8Array.of(1), value: Uint8Array.of(2), ttlMs: 300 };
    const bytes = withWallTime(ttlSet(set), wallMs);
    expect([...bytes]).toEqual([...ttlSet(set, wallMs)]);
    expect(parseTtlSet(bytes)).toMatchObject({ ttlMs: 300, wallMs });
  },
);

it.each([0, 1.8e12])('never disagrees with the generated decoder about a set with a TTL at %i', async (wallMs) => {
  const someBytes = fc.array(fc.constantFrom(0, 1, 2, 0x0a, 0x12, 0x18, 0x20, 0x80, 0x81, 0xff), { maxLength: 4 });
  const original = [...ttlSet({ key: Uint8Array.of(1), value: Uint8Array.of(2), ttlMs: 300 }, wallMs)];
  const property = fc.property(
    fc.nat(original.length),
    fc.nat(2),
    someBytes,
    fc.nat(3),
    (at, removed, inserted, depth) => {
      const bytes = Uint8Array.from(original.toSpliced(at, removed, ...inserted));
      for (const lengthAt of [2, 4, 6].slice(0, depth)) bytes[lengthAt] = bytes.length - lengthAt - 1;
      const fast = reencoded(bytes);
      return fast === undefined || fast.equals(kvV1.Command.encode(kvV1.Command.decode(bytes)).finish());
    },
  );
  await fc.assert(property, { numRuns: 5000 });
});

it.each([1, 128, 2 ** 40])(
  'stores the same result of a set with a TTL as earlier releases at revision %i',
  (revision) => {
    const expected = kvV1.Response.encode({ transaction: { succeeded: true, revision, results: [{ set: true }] } });
    const bytes = encodeResult({ type: 'transaction', succeeded: true, revision, results: [{ type: 'set' }] });
    expect([...bytes]).toEqual([...expected.finish()]);
  },
);
