import { deserialize, serialize } from 'node:v8';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Codec } from '../../src/index.js';
import { liveAndRestored, scripted } from './support.js';

const v8 = { encode: serialize, decode: deserialize };
const jsonCodec = (replacer?: string[], reviver?: (key: string, value: never) => unknown): Codec<unknown> => ({
  encode: (value) => Buffer.from(JSON.stringify(value, replacer)),
  decode: (bytes) => JSON.parse(Buffer.from(bytes).toString(), reviver as never),
});
const withProperty = (target: object, key: string, descriptor: PropertyDescriptor): object =>
  Object.defineProperty(target, key, descriptor);

class Limiter {
  tokens = 3;
}
class Stack extends Array<number> {}

describe('without a codec', () => {
  test.for<[string, unknown]>([
    ['state.it is a sealed object', Object.seal({ a: 1 })],
    ['state.it[0] is a sealed object', [Object.seal([])]],
    ['state.it is a non-extensible object', Object.preventExtensions({ a: 1 })],
    ['state.it.a is a read-only property', withProperty({ a: 1 }, 'a', { writable: false })],
    ['state.it.a is a non-configurable property', withProperty({ a: 1 }, 'a', { configurable: false })],
    ['state.it.a is a setter', withProperty({ a: 1 }, 'a', { set: () => {} })],
    ['state.it[0] is computed by a getter', withProperty([1], '0', { get: () => 1 })],
    ['state.it[0] is a non-enumerable property', withProperty([1], '0', { enumerable: false })],
    ['state.it is an array with a read-only length', withProperty([1], 'length', { writable: false })],
    ['state.it is a Stack', new Stack()],
    ['state.it is an array with too many holes', Object.assign([], { 50_000_000: 1 })],
  ])('a snapshot fails because %s', async ([message, value]) => {
    await expect(liveAndRestored(value)).rejects.toThrow(message);
  });

  test.for([new Map(), new Set(), new Date(0), 1n, new Uint8Array(1)])(
    'the error for %o names structuredCodec',
    async (value) => {
      await expect(liveAndRestored(value)).rejects.toThrow('structuredCodec()');
      expect(() => scripted().command(() => {}, value)).toThrow('structuredCodec()');
    },
  );

  test('non-ASCII text is restored when it has more bytes than TextDecoder accepts', async () => {
    // The real limit is 512 MiB.
    const decode = TextDecoder.prototype.decode;
    const spy = vi.spyOn(TextDecoder.prototype, 'decode').mockImplementation(function (this: unknown, bytes) {
      if (bytes!.byteLength > 2_000_000) throw new Error('ERR_STRING_TOO_LONG');
      return decode.call(this, bytes);
    });
    onTestFinished(() => spy.mockRestore());
    for (const text of ['\uFEFF'.repeat(800_000), `x${'😀'.repeat(600_000)}`]) {
      const [, restored] = await liveAndRestored(text);
      expect(restored.query(({ it }) => it === text)).toBe(true);
    }
  });

  test('restoring does not depend on the depth of the call stack', async () => {
    const depth = 50_000;
    const { machine, query } = scripted();
    await machine.restore(
      (async function* () {
        yield Buffer.from(`\0${'{"next":'.repeat(depth)}"\\u0000NaN"${'}'.repeat(depth)}`);
      })(),
    );
    const last = query((state) => {
      while (typeof state === 'object') state = state['next'];
      return String(state);
    });
    expect(last).toBe('NaN');
    await expect(scripted().machine.restore(machine.snapshot())).rejects.toThrow('too deeply nested');
  });
});

describe('with a custom codec', () => {
  const shared = {};
  const bytes = new Uint8Array(4);

  test.for<[string, unknown, Codec<unknown>]>([
    ['state.it.get("ada") is a Limiter, but is restored as a plain object', new Map([['ada', new Limiter()]]), v8],
    ['state.it.keys()[0] is a Limiter', new Set([new Limiter()]), v8],
    ['state.it is frozen', Object.freeze({ a: 1 }), v8],
    ['state.it is sealed', Object.seal({ a: 1 }), v8],
    ['state.it is non-extensible', Object.preventExtensions({ a: 1 }), v8],
    ['state.it is an object without a prototype', Object.create(null), v8],
    ['state.it.a is a getter or setter', withProperty({ a: 1 }, 'a', { get: () => 1 }), v8],
    ['state.it[Symbol(id)] is a property, but is restored as missing', { [Symbol('id')]: 1 }, v8],
    ['state.it.lastIndex is 1, but is restored as 0', Object.assign(/a/g, { lastIndex: 1 }), v8],
    ['state.it[1] is a shared reference', [shared, shared], jsonCodec()],
    ['state.it is -0, but is restored as 0', -0, jsonCodec()],
    ['state.it is NaN, but is restored as null', Number.NaN, jsonCodec()],
    ['state.it.a is a property', { a: undefined }, jsonCodec()],
    ['state.it[0] is missing', Object.assign([], { 1: 1 }), jsonCodec()],
    ['state.it is a Date, but is restored as "1970', new Date(0), jsonCodec()],
    ['keys are in a different order', { b: 1, a: 1 }, jsonCodec(['it', 'a', 'b'])],
    ['is a view of the same memory as state.it', [bytes.subarray(0, 2), bytes.subarray(1)], v8],
    [
      'the codec cannot decode the state that it encoded',
      'not a number',
      jsonCodec(undefined, (key, value) => (key === 'it' ? BigInt(value) : value)),
    ],
  ])('a snapshot fails: %s', async ([message, value, codec]) => {
    await expect(liveAndRestored(value, codec)).rejects.toThrow(message);
  });

  test('everything that the codec preserves is accepted', async () => {
    const cycle = new Map<unknown, unknown>([[shared, new Set([shared, -0, Number.NaN, 1n])]]);
    cycle.set('self', cycle);
    const others = [new Date(1), /a/g, new Error('x'), Buffer.from('a'), Buffer.from('b'), new Float64Array([1])];
    const value = [cycle, Object.assign([], { 2: undefined }), new ArrayBuffer(2), ...others];
    const [, restored] = await liveAndRestored(value, v8);
    expect(restored.query(({ it }) => it)).toEqual(value);
  });

  test('a class instance is accepted if the codec restores its class', async () => {
    const codec = jsonCodec(undefined, (key, value) => (key === 'it' ? Object.assign(new Limiter(), value) : value));
    const [, restored] = await liveAndRestored(new Limiter(), codec);
    expect(restored.query(({ it }) => it instanceof Limiter)).toBe(true);
  });

  test('a command gets the decoded arguments, which are the same on every node', () => {
    expect(scripted(v8).command((_, limiter: object) => limiter instanceof Limiter, new Limiter())).toBe(false);
  });
});
