import { afterEach, expect, test, vi } from 'vitest';
import { structuredCodec } from '../../src/index.js';
import type { Codec } from '../../src/index.js';
import { encodeCommands } from '../../src/node/commands/encode-command.js';
import { scripted } from './support.js';

afterEach(() => vi.restoreAllMocks());

const records = () => Array.from({ length: 100 }, (_, id) => ({ id, tags: ['new'], address: { city: 'Lisbon' } }));
const forLog = (codec: Codec<never>, values: unknown[]) =>
  encodeCommands(
    values.map((value) => ['run', value] as never),
    codec,
    undefined,
    Infinity,
  ).data;
const buffersOf = (entries: readonly Uint8Array[]) => [...new Set(entries.map(({ buffer }) => buffer))];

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

test('commands of any length keep their bytes while later ones are encoded', () => {
  const values = Array.from({ length: 4200 }, (_, i) => (i % 2 === 0 ? 'a' : '€').repeat(i >> 1));
  const { codec } = scripted().machine;
  expect(forLog(codec, values).map((bytes) => codec.decode(bytes)[1])).toEqual(values);
});

test('commands share memory only within their log, in small blocks', () => {
  const [busy, idle] = [scripted().machine.codec, scripted().machine.codec];
  const blocks = buffersOf(
    forLog(
      busy,
      Array.from({ length: 10_000 }, () => 1),
    ),
  );
  expect(blocks.length).toBeLessThan(20);
  expect(Math.max(...blocks.map(({ byteLength }) => byteLength))).toBe(16 * 1024);
  expect(forLog(idle, [1])[0]!.buffer.byteLength).toBe('["run",1]'.length);
});

test('a wrapper of the codec may use the whole buffer of each command', () => {
  const { codec } = scripted().machine;
  const encode = vi.fn((command: never) => new Uint8Array(codec.encode(command).buffer));
  expect(forLog({ ...codec, encode } as never, [1, 2, 3]).map((bytes) => codec.decode(bytes)[1])).toEqual([1, 2, 3]);
  expect(encode).toHaveBeenCalledTimes(3);
});
