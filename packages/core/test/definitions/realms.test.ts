import { runInNewContext, runInThisContext } from 'node:vm';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { CommandRejectedError, structuredCodec } from '../../src/index.js';
import { estimateBytes } from '../../src/node/commands/estimate-bytes.js';
import { deepEqual } from '../../src/serializer/deep-equal.js';
import { findDifference } from '../../src/serializer/difference.js';
import { encodeJson } from '../../src/serializer/json.js';
import { liveAndRestored, scripted } from './support.js';
import type { Code } from './support.js';

const local = (source: string) => runInThisContext(`(${source})`);
const foreign = (source: string) => runInNewContext(`(${source})`);

describe.each<[string, string, Code]>([
  ['{ a: { b: 1 } }', '{ a: { b: 2 } }', ({ it }) => it.a.b++],
  ['[[1]]', '[[2]]', ({ it }) => it[0].push(2)],
  ['new Map([[1, { a: 1 }]])', 'new Map([[1, { a: 2 }]])', ({ it }) => it.get(1).a++],
  ['Object.freeze(new Set([1]))', 'Object.freeze(new Set([2]))', ({ it }) => it.add(2)],
  ['new Date(1)', 'new Date(2)', ({ it }) => it.setTime(2)],
  ['Uint8Array.of(1)', 'Uint8Array.of(2)', ({ it }) => it.fill(2)],
])('%s from another realm', (source, different, change) => {
  test('has the same encoding and size as a local value', () => {
    for (const extent of ['call', 'initial', 'state'] as const)
      expect(encodeJson(foreign(source), 'it', extent, true)).toEqual(encodeJson(local(source), 'it', extent, true));
    expect(estimateBytes(foreign(source))).toBe(estimateBytes(local(source)));
  });

  test('is compared by its contents', () => {
    expect(deepEqual(foreign(source), local(source))).toBe(true);
    expect(deepEqual(foreign(source), foreign(different))).toBe(false);
    expect(findDifference(foreign(source), local(source), 'it')).toBeUndefined();
    expect(findDifference(foreign(source), foreign(different), 'it')).toContain('is restored as');
  });

  test('survives a snapshot, and a query can read it but not change it', async () => {
    for (const { query } of await liveAndRestored(foreign(source), structuredCodec())) {
      expect(() => query(change)).toThrow('a query must not change the state');
      expect(query(({ it }) => it)).toStrictEqual(local(source));
      expect(query(({ it }) => structuredClone(it))).toStrictEqual(local(source));
    }
  });
});

test.each([
  ['new (class Order {})()', 'an Order'],
  ['new (class Object {})()', 'an object with a custom prototype'],
  ['Object.create({ constructor: Object })', 'an object with a custom prototype'],
  ['Object.create(Object.create(null))', 'an object with a custom prototype'],
  ['new (class List extends Array {})()', 'a List'],
  ['new (class Map extends globalThis.Map {})()', 'a Map'],
  ['new (class Day extends Date {})()', 'a Day'],
  ['new Int8Array(1)', 'an Int8Array'],
])('%s from another realm is rejected', (source, kind) => {
  expect(() => encodeJson(foreign(source), 'it', 'state', true)).toThrow(`it is ${kind}, which`);
});

test.each(['new RangeError("")', '{ reason: new Set([1]) }'])('a command can throw %s from another realm', (source) => {
  const [own, other] = [local, foreign].map((make) =>
    scripted().command(() => {
      throw make(source);
    }),
  );
  expect(other).toBeInstanceOf(CommandRejectedError);
  expect(String(other)).toBe(String(own));
});

test('real and fake dates are accepted during and after fake timers', async () => {
  const dates = [new Date(1), foreign('new Date(2)')];
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  dates.push(new Date(3));
  for (const _ of ['during', 'after']) {
    for (const { query } of await liveAndRestored(dates, structuredCodec()))
      expect(query(({ it }) => it.map(Number))).toEqual([1, 2, 3]);
    vi.useRealTimers();
  }
});
