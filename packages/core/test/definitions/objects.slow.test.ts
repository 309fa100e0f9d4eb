import { deserialize, serialize } from 'node:v8';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { decodeJson } from '../../src/serializer/json.js';
import { SortedMap } from '../../src/definitions/keyed/sorted-map.js';
import {
  CommandRejectedError,
  defineObjects,
  defineStateMachine,
  seededRandom,
  startNode,
  StorageError,
  structuredCodec,
  systemClock,
} from '../../src/index.js';
import type { Codec } from '../../src/index.js';
import { traitsOf } from '../../src/node/machine/traits.js';
import { resized } from '../../src/util/chunks.js';

const v8: Codec<unknown> = { encode: serialize, decode: deserialize };
const bare = { initial: {}, commands: {}, queries: {} };

function lists(
  options: { codec?: Codec<unknown>; digest?: (list: unknown[]) => string; replicate?: 'commands' } = {},
  onQuery = () => {},
) {
  return defineObjects({
    ...options,
    initial: [] as unknown[],
    commands: {
      push: (list, item: unknown) => list.push(item),
      fail(list) {
        list.push('failed');
        throw new Error('no');
      },
    },
    queries: { all: (list) => (onQuery(), list), mutate: (list) => list.push(1) },
  })();
}
type Lists = ReturnType<typeof lists>;

const run = (machine: Lists, ...command: unknown[]) =>
  (machine.apply([{ index: 1, term: 1, command: command as never }]) as unknown[])[0];

async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts = [];
  for await (const chunk of chunks) parts.push(chunk);
  return Buffer.concat(parts);
}

async function* streamOf(text: string, error?: Error): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
  if (error) throw error;
}

async function start(stateMachine: Lists, clock = systemClock()) {
  const node = await startNode({
    id: '1',
    bootstrap: { 1: 'here' },
    storage: memoryStorage(),
    transport: memoryNetwork().transport,
    stateMachine,
    clock,
  });
  onTestFinished(() => node.stop());
  return node;
}

describe('defineObjects', () => {
  test('creates an object with its first successful command, and deletes it', async () => {
    const node = await start(lists());
    await expect(node.propose(['fail', 'a'])).rejects.toThrow(CommandRejectedError);
    expect(await node.read(['all', 'a'])).toEqual([]);
    expect(await node.propose(['$delete', 'a'])).toBe(false);
    expectTypeOf(await node.propose(['push', 'a', 1])).toEqualTypeOf<number>();
    (await node.read(['all', 'a'])).push('only in the copy');
    await expect(node.read(['mutate', 'a'])).rejects.toThrow('must not change');
    expect(await node.read(['all', 'a'])).toEqual([1]);
    expect(await node.propose(['$delete', 'a'])).toBe(true);
    expect(await node.read(['all', 'a'])).toEqual([]);
  });

  test('rejects invalid keys, options and names', () => {
    const machine = lists();
    // @ts-expect-error The key must be a string.
    expect(() => machine.codec.encode(['push', 7, 1])).toThrow('invalid key');
    expect(() => machine.query(['all'] as never)).toThrow('invalid key');
    expect(run(machine, 'push', 7)).toBeInstanceOf(CommandRejectedError);
    for (const options of [null, 'a', { limit: 0 }, { limit: 10_001 }, { after: 1 }, { prefix: 'a' }])
      expect(() => machine.query(['$keys', options as never])).toThrow(/invalid|unknown option/);
    expect(() => defineObjects({ ...bare, commands: { $delete() {} } })).toThrow('reserved');
  });

  test('declares its command names and versions, and stops at an unknown command', () => {
    const commandVersions = { latest: 1, of: () => 1 };
    expect(defineObjects({ ...bare, commandVersions })().commandVersions).toBe(commandVersions);
    expect(traitsOf(lists()).commandNames?.all).toEqual(['push', 'fail', '$delete']);
    expect(() => run(lists(), 'pop', 'a')).toThrow('start a version that defines pop');
  });

  test('lists keys in pages', () => {
    const machine = lists();
    for (const key of ['b', '', 'a']) run(machine, 'push', key, 1);
    expect(machine.query(['$keys', { limit: 1 }])).toEqual({ keys: [''], next: '' });
    expect(machine.query(['$keys', { after: '', limit: 2 }])).toEqual({ keys: ['a', 'b'] });
  });

  test.each([{ codec: v8 }, { digest: (list: unknown[]) => list.join() }])(
    'digests keys and states at the time of the call (%#)',
    async (options) => {
      const digest = async (keys: string[], item: number, later = 0) => {
        const machine = lists(options);
        for (const key of keys) run(machine, 'push', key, item);
        const result = machine.digest!();
        run(machine, 'push', 'b', later);
        return result;
      };
      expect(await digest(['a', 'b'], 1)).toBe(await digest(['b', 'a'], 1, 1));
      expect(await digest(['a'], 1)).not.toBe(await digest(['a'], 2));
      expect(await digest(['a'], 1)).not.toBe(await digest(['b'], 1));
    },
  );
});

describe('a snapshot of objects', () => {
  test.each([
    [{}, '\0\n'],
    [{ codec: structuredCodec() }, new Set([1n])],
    [{ codec: v8 }, '\n'],
  ])('restores any key from chunks of any size (%#)', async (options, item) => {
    const keys = ['', '__proto__', '$keys', '\0', ']\n', '"', '\ud800', '\ud801', '\ufeff', '房间'];
    const [live, restored] = [lists(options), lists(options)];
    for (const key of keys) run(live, 'push', key, item);
    for (const size of [1, 7, 10_000]) {
      run(restored, 'push', 'stale', 1);
      await restored.restore(resized(live.snapshot(), size));
      expect(restored.query(['$keys'])).toEqual({ keys: keys.toSorted() });
      for (const key of keys) expect(restored.query(['all', key])).toEqual([item]);
    }
  });

  test('holds the state at its start, and encodes each object once, under random writes', () => {
    const random = seededRandom(seed);
    const table = new SortedMap<{ n: number }>();
    const model = new Map<string, number>();
    const write = (): void => {
      const key = String(Math.floor(1500 * random()));
      if (random() < 0.3) return expect(table.delete(key)).toBe(model.delete(key));
      const row = table.getForUpdate(key);
      if (row) row.state.n++;
      else table.put(key, { n: 1 });
      model.set(key, (model.get(key) ?? 0) + 1);
    };
    for (let i = 0; i < 2000; i++) write();
    const before = new Map(model);
    const scanned = new Map<string, unknown>();
    let encoded = 0;
    for (const [key, bytes] of table.scan(({ state }) => (encoded++, Uint8Array.of(state.n)))) {
      scanned.set(key, bytes[0]);
      for (let i = 0; i < 4; i++) write();
    }
    expect([...scanned]).toEqual([...before.keys()].toSorted().map((key) => [key, before.get(key)]));
    expect(encoded).toBe(before.size);
    const keys = [...model.keys()].toSorted();
    expect(table.keys(keys[299], 400)).toEqual(keys.slice(300, 700));
    expect(keys.every((key) => table.delete(key))).toBe(true);
    expect(table.keys(undefined, 1)).toEqual([]);
  });

  test('fails instead of the command if an object cannot be copied', async () => {
    const machine = lists();
    run(machine, 'push', 'a', 'x'.repeat(300_000));
    run(machine, 'push', 'b', /x/);
    const chunks = machine.snapshot();
    await chunks[Symbol.asyncIterator]().next();
    expect(run(machine, 'push', 'b', 1)).toBe(2);
    await expect(collect(chunks)).rejects.toThrow('objects["b"]');
  });

  test('yields to the event loop between slow objects, as does a restore', async () => {
    let workedMs = 0;
    const clock = { ...systemClock(), now: () => systemClock().now() + workedMs };
    const machine = lists({
      replicate: 'commands',
      codec: { ...v8, decode: (bytes) => ((workedMs += 10), v8.decode(bytes)) },
    });
    for (const key of ['a', 'b']) run(machine, 'push', key, 1);
    const copy = lists({ codec: v8 });
    await copy.restore(machine.snapshot());
    await start(machine, clock);
    for (const work of [() => collect(machine.snapshot()), () => machine.restore(copy.snapshot())]) {
      let hasYielded = false;
      clock.defer(() => (hasYielded = true));
      await work();
      expect(hasYielded).toBe(true);
    }
  });

  test('is not confused with other formats, or with corruption', async () => {
    const [machine, whole] = [lists(), defineStateMachine(bare)()];
    run(machine, 'push', 'a', undefined);
    await expect(whole.restore(machine.snapshot())).rejects.toThrow('written by defineObjects');
    await expect(machine.restore(whole.snapshot())).rejects.toThrow('written by defineStateMachine');
    const text = String(await collect(machine.snapshot()));
    expect(text).toBe('\0["\\u0000defineObjects snapshot, format 1"\n,["a",19,0],\n["\\u0000undefined"]]\n');
    // A release without defineObjects passes the snapshot to this function.
    expect(() => decodeJson(Buffer.from(text))).toThrow('defineObjects snapshot, format 1');
    await expect(machine.restore(streamOf(text.replace('format 1', 'format 2')))).rejects.toThrow('upgrade');
    await expect(machine.restore(streamOf(text.slice(0, -2)))).rejects.toThrow('truncated');
    await expect(machine.restore(streamOf(`${text}x`))).rejects.toThrow('after the last object');
    const corrupt = new StorageError('RAFT_STORAGE_CORRUPT', 'checksum mismatch');
    await expect(machine.restore(streamOf(`x${text}`, corrupt))).rejects.toBe(corrupt);
  });
});

describe('a subscription to objects', () => {
  test.each([{}, { replicate: 'commands' }] as const)(
    'reruns only after a command on its key, or a restore: %j',
    async (mode) => {
      let runs = 0;
      const machine = lists(mode, () => void runs++);
      const node = await start(machine);
      const seen: string[] = [];
      for (const key of ['a', 'b']) node.subscribe(['all', key], (list) => seen.push(`${key}=${list.join()}`));
      node.subscribe(['$keys'], ({ keys }) => seen.push(`keys=${keys.join()}`));
      await expect.poll(() => seen.length).toBe(3);
      await node.propose(['push', 'a', 1]);
      await expect(node.propose(['fail', 'a'])).rejects.toThrow('no');
      await node.propose(['$delete', 'a']);
      const failed = 'replicate' in mode ? ['a=1,failed'] : [];
      expect(seen.splice(0).slice(3)).toEqual(['a=1', 'keys=a', ...failed, 'a=', 'keys=']);
      expect(runs).toBe(4 + failed.length);

      const other = lists(mode);
      await (await start(other)).propose(['push', 'b', 2]);
      await machine.restore(other.snapshot());
      await node.propose(['$delete', 'none']);
      expect(seen).toEqual(['b=2', 'keys=b']);
    },
  );

  test('reruns after every write if a wrapper replaces query', async () => {
    const machine = lists();
    const node = await start({ ...machine, query: () => machine.query(['all', 'target']) });
    const seen: unknown[] = [];
    await new Promise((resolve) => node.subscribe(['all', 'alias'], (list) => resolve(seen.push(list))));
    await node.propose(['push', 'target', 1]);
    expect(seen).toEqual([[], [1]]);
  });
});
