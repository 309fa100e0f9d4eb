import { afterEach, expect, test, vi } from 'vitest';
import { structuredCodec } from '../../src/index.js';
import { encodeCommands } from '../../src/node/commands/encode-command.js';
import { scripted } from './support.js';

afterEach(() => vi.restoreAllMocks());

const records = () => Array.from({ length: 100 }, (_, id) => ({ id, tags: ['new'], address: { city: 'Lisbon' } }));

test.each([
  ['JSON', undefined],
  ['structuredCodec', structuredCodec()],
])('a list that a query builds is not copied through its views, with %s', (_, codec) => {
  const machine = scripted(codec);
  machine.command((state) => void (state['list'] = records()));
  // A view reads each property with this function.
  const get = vi.spyOn(Reflect, 'get');
  const result = machine.query(({ list }) => ({ page: list.slice(0, 50) }));
  expect(get.mock.calls.map(([, key]) => key)).toContain('list');
  expect(get.mock.calls.map(([, key]) => key)).not.toContain('city');
  expect(result).toEqual({ page: records().slice(0, 50) });
});

test('a list that a query keeps after returning it cannot change the state', () => {
  const machine = scripted();
  machine.command((state) => void (state['list'] = records()));
  let kept = records();
  machine.query(({ list }) => (kept = list.slice()));
  expect(() => kept[0]!.id++).toThrow('a query must not change the state');
});

test('a plain result is copied without being encoded', () => {
  const machine = scripted();
  const stringify = vi.spyOn(JSON, 'stringify');
  machine.query(records);
  expect(stringify).not.toHaveBeenCalled();
});

test('an absent result is not encoded again, and each copy of its bytes is separate', () => {
  const { resultCodec } = scripted().machine;
  const stringify = vi.spyOn(JSON, 'stringify');
  resultCodec!.encode(undefined).fill(0);
  expect(new TextDecoder().decode(resultCodec!.encode(undefined))).toBe('{}');
  expect(stringify).not.toHaveBeenCalled();
});

test('each command has a separate buffer, which a wrapper or a storage backend may use or clone as a whole', () => {
  const commands = [1, 2, 3].map((value) => ['run', value] as const);
  const { data } = encodeCommands(commands, scripted().machine.codec, undefined, Infinity);
  expect(data.map(({ buffer }) => JSON.parse(Buffer.from(buffer).toString()))).toEqual(commands);
});

test('decoding does not visit the records of a dictionary that has the only mark', () => {
  const state: unknown = Object.assign(Object.create(null), records());
  const bytes = structuredCodec().encode(state);
  const keys = vi.spyOn(Object, 'keys');
  const restored = structuredCodec().decode(bytes);
  expect(keys.mock.calls.length).toBe(1);
  expect(restored).toStrictEqual(state);
});
