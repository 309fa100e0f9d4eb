import { InvalidArgumentError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { encodeCompareAndSet, encodeDelete, encodeSet, kvService } from '../src/index.js';
import { defaultLimits } from '../src/limits.js';
import { protoRequest } from '@raft/service/internal';
import { ask, FakeNode, requestOf } from './support/node.js';

const bytes = (length: number): Uint8Array => Buffer.alloc(length, 0x78);
const { maxKeyBytes, maxValueBytes } = defaultLimits;

/** Sends a command to the service. Returns the error message, if any, and the number of proposals. */
function served(command: Uint8Array, limits = {}): { error: string | undefined; proposed: number } {
  const node = new FakeNode();
  const { response } = ask(kvService(node, limits), requestOf(command));
  return { error: response?.error?.message ?? undefined, proposed: node.proposed.length };
}

describe('size limits', () => {
  it('default to 4 KiB for keys and 1 MiB for values', () => {
    expect(defaultLimits).toEqual({ maxKeyBytes: 4096, maxValueBytes: 1_048_576 });
  });

  it.each([
    ['a key of one byte', encodeSet('k', '')],
    ['the longest key', encodeSet(bytes(maxKeyBytes), 'v')],
    ['the longest key to delete', encodeDelete(bytes(maxKeyBytes))],
    ['the largest value', encodeSet('k', bytes(maxValueBytes))],
    ['the largest expected value', encodeCompareAndSet('k', { value: bytes(maxValueBytes) }, bytes(maxValueBytes))],
  ])('accept %s', (_, command) => {
    expect(served(command)).toEqual({ error: undefined, proposed: 1 });
  });

  it.each([
    ['an empty key', encodeSet('', 'v'), 'the key is empty'],
    ['an empty key to delete', encodeDelete(''), 'the key is empty'],
    ['a key one byte too long', encodeSet(bytes(4097), 'v'), 'the key is too large: 4097 bytes (the limit is 4096)'],
    [
      'a key to delete that is one byte too long',
      encodeDelete(bytes(4097)),
      'the key is too large: 4097 bytes (the limit is 4096)',
    ],
    [
      'a value one byte too large',
      encodeSet('k', bytes(1_048_577)),
      'the value is too large: 1048577 bytes (the limit is 1048576)',
    ],
    [
      'a new value one byte too large',
      encodeCompareAndSet('k', { absent: true }, bytes(1_048_577)),
      'the value is too large: 1048577 bytes (the limit is 1048576)',
    ],
    [
      'an expected value one byte too large',
      encodeCompareAndSet('k', { value: bytes(1_048_577) }, 'v'),
      'the value is too large: 1048577 bytes (the limit is 1048576)',
    ],
  ])('reject %s before it enters the log, with a reason', (_, command, why) => {
    const { error, proposed } = served(command);
    expect(error).toContain(why);
    expect(proposed).toBe(0);
  });

  it('can be configured', () => {
    const limits = { maxKeyBytes: 2, maxValueBytes: 3 };
    expect(served(encodeSet('kk', 'vvv'), limits).proposed).toBe(1);
    expect(served(encodeSet('kkk', 'v'), limits).error).toContain('3 bytes (the limit is 2)');
    expect(served(encodeSet('k', 'vvvv'), limits).error).toContain('4 bytes (the limit is 3)');
  });

  it.each([
    ['get', protoRequest({ get: { key: bytes(4097) } })({ timeoutMs: 1 }), 'the key is too large: 4097 bytes'],
    ['get with an empty key', protoRequest({ get: {} })({ timeoutMs: 1 }), 'the key is empty'],
    ['prefix', protoRequest({ list: { prefix: bytes(4097) } })({ timeoutMs: 1 }), 'the key is too large: 4097 bytes'],
    ['after', protoRequest({ list: { after: bytes(4097) } })({ timeoutMs: 1 }), 'the key is too large: 4097 bytes'],
  ])('apply to the keys of reads: %s', (_, request, why) => {
    const node = new FakeNode();
    const { response } = ask(kvService(node), request);
    expect(response?.error?.code).toBe('RAFT_INVALID_ARGUMENT');
    expect(response?.error?.message).toContain(why);
    expect(node.reads).toEqual([]);
  });

  it.each([
    { maxKeyBytes: 0 },
    { maxKeyBytes: 1.5 },
    { maxValueBytes: -1 },
    { maxValueBytes: Number.NaN },
    { defaultTimeoutMs: 0 },
    { defaultTimeoutMs: Number.NaN },
  ])('are validated, and the error names the option: %o', (limits) => {
    const [name] = Object.keys(limits) as [string];
    expect(() => kvService(new FakeNode(), limits)).toThrow(InvalidArgumentError);
    expect(() => kvService(new FakeNode(), limits)).toThrow(name);
  });
});
