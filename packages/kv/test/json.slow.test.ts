import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { InvalidValueError, type JsonChange, type StandardSchema } from '../src/index.js';
import { watch as follow } from './support/outcome.js';
import { startCluster } from './support/restartable-cluster.js';
import { world } from './support/world.js';

skipStalls();

const invalid = { code: 'RAFT_INVALID_ARGUMENT' };
const issues = [{ message: 'expected a number', path: [{ key: 'a' }, 0] }];

function numbers(kind: string): StandardSchema<number> {
  const check = (value: unknown): { value: number } | { issues: typeof issues } => {
    if (value === 'throw') throw new Error('in the schema');
    return typeof value === 'number' ? { value } : { issues };
  };
  const later = async (value: unknown): Promise<ReturnType<typeof check>> => {
    await new Promise(setImmediate);
    return check(value);
  };
  return { '~standard': { version: 1, validate: kind === 'async' ? later : check } };
}

const line = (item: { key: string; value?: unknown }): string => `${item.key}=${JSON.stringify(item.value)}`;

async function lines(items: AsyncIterable<{ key: string; value?: unknown }>, count = Infinity): Promise<string[]> {
  const found: string[] = [];
  for await (const item of items) if (found.push(line(item)) === count) break;
  return found;
}

describe('kv.json', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  it.each<[unknown, string]>([
    [undefined, 'cannot represent undefined'],
    [[undefined], 'undefined at index 0'],
    [{ a: { b: Number.NaN } }, 'NaN in property "b"'],
    [{ a: 1n }, 'a bigint'],
    [{ a: () => 1 }, 'a function'],
    [{ a: new Date() }, 'an instance of Date'],
    [new Map(), 'an instance of Map'],
    [cycle, 'circular'],
  ])('rejects a value that JSON cannot represent (%#)', async (value, message) => {
    await expect(world().client.json('p/').set('k', value)).rejects.toThrow(message);
  });

  it('rejects invalid arguments', async () => {
    const { client } = world();
    expect(() => client.json(undefined as never)).toThrow('invalid prefix');
    expect(() => client.json('p/', { schema: {} as never })).toThrow('invalid schema');
    expect(() => client.json('p/', numbers('sync') as never)).toThrow('pass { schema }');
    const store = client.json('p/');
    await expect(store.get(undefined as never)).rejects.toMatchObject(invalid);
    await expect(store.update('k', 1 as never)).rejects.toMatchObject(invalid);
    await expect(store.update('k', () => 1, { ifAbsent: true } as never)).rejects.toMatchObject(invalid);
    await expect(store.mirror({ onChange: 1 as never })).rejects.toMatchObject(invalid);
  });

  it("takes and returns the schema's output", async () => {
    const schema: StandardSchema<Date, Date | string> = {
      '~standard': { version: 1, validate: (value) => ({ value: new Date(value as string) }) },
    };
    const dates = (await startCluster(['1'])).connect().json('d/', { schema });
    await dates.set('k', new Date('2030-01-01'));
    const { value } = await dates.update('k', (old) => new Date(old!.getTime() + 1));
    expectTypeOf(value).toEqualTypeOf<Date>();
    expect([value, (await dates.get('k'))?.value]).toEqual([new Date('2030-01-01T00:00:00.001Z'), value]);
  });

  it.each(['sync', 'async'])('rejects or reports each invalid value with a %s schema', async (kind) => {
    const kv = (await startCluster(['1'])).connect();
    const skipped: string[] = [];
    const store = kv.json('p/', { schema: numbers(kind), onError: ({ key }) => skipped.push(key) });
    await expect(store.set('a', 'x' as never)).rejects.toThrow('invalid value for key "p/a": the schema rejects "a.0"');
    const watch = store.watch();
    const { revision } = await kv.set('p/a', '"x"');
    for (const [key, value] of Object.entries({ b: '1', c: '{', d: '"throw"', e: '2', f: '3' }))
      await kv.set(`p/${key}`, value);
    await kv.set(Buffer.from('p/\xff', 'latin1'), '4');
    await store.delete('f');
    await expect(store.get('a')).rejects.toMatchObject({ ...invalid, key: 'p/a', revision, issues });
    await expect(store.update('c', () => 1)).rejects.toThrow(InvalidValueError);
    expect(await lines(store.list({ after: 'a', limit: 2 }))).toEqual(['b=1', 'e=2']);
    expect(skipped.splice(0)).toEqual(['p/c', 'p/d']);
    expect(await lines(watch, 4)).toEqual(['b=1', 'e=2', 'f=3', 'f=undefined']);
    expect(skipped.splice(0)).toEqual(['p/a', 'p/c', 'p/d', 'p/\ufffd']);

    const seen: JsonChange<number>[] = [];
    const mirror = await store.mirror({ onChange: (changes) => seen.push(...changes) });
    expect([[...mirror].map(line), skipped.splice(0).length]).toEqual([['b=1', 'e=2'], 4]);
    const [, , last] = await Promise.all([kv.set('p/b', ''), store.set('a', 5), store.set('a', 6)]);
    await mirror.waitFor(last.revision);
    expect([mirror.get('a')?.value, mirror.get('b'), mirror.size, skipped]).toEqual([6, undefined, 2, ['p/b']]);
    expect(seen.map(line)).toEqual(['b=undefined', 'a=5', 'a=6']);
  });

  it('throws at an invalid value without onError', async () => {
    const kv = (await startCluster(['1'])).connect();
    const store = kv.json('p/', { schema: numbers('async') });
    const seen: JsonChange<number>[] = [];
    const [watch, mirror] = [store.watch(), await store.mirror({ onChange: (changes) => seen.push(...changes) })];
    await store.set('a', 1);
    const { revision } = await kv.set('p/b', '"x"');
    await mirror.waitFor((await store.set('c', 3)).revision);
    const error = { ...invalid, key: 'p/b', revision };
    await expect(lines(store.list())).rejects.toMatchObject(error);
    await expect(lines(watch, 2)).rejects.toMatchObject(error);
    expect(watch.next).toBe(revision);
    for (const each of [mirror, await store.mirror()]) {
      expect(() => each.get('b')).toThrow(InvalidValueError);
      expect(() => [...each]).toThrow(InvalidValueError);
      expect([each.get('c')?.value, each.size]).toEqual([3, 3]);
    }
    await mirror.waitFor((await store.delete('b')).revision);
    expect([...mirror].map(line)).toEqual(['a=1', 'c=3']);
    expect(seen.map(line)).toEqual(['a=1', 'c=3', 'b=undefined']);
  });

  it('decodes what a mirror lists after a gap', async () => {
    const kv = (await startCluster(['1'], { maxHistoryChanges: 1 })).connect();
    const store = kv.json('', { schema: numbers('async') });
    for (const key of ['same', 'gone']) await store.set(key, 1);
    const mirror = await store.mirror();
    const { revision } = await kv.transaction({ success: [{ delete: 'gone' }, { set: 'new', value: '2' }] });
    await mirror.waitFor(revision);
    expect([...mirror].map(line)).toEqual(['new=2', 'same=1']);
  });

  it('ends a watch while it waits for a change', async () => {
    const iterator = world().client.json('p/').watch({ from: 1 })[Symbol.asyncIterator]();
    const next = iterator.next();
    await iterator.return?.();
    expect((await next).done).toBe(true);
  });
});

describe('update', () => {
  it('lets its callback await a write of the same key', async () => {
    const store = (await startCluster(['1'])).connect().json<number>('');
    const result = await store.update('k', async (old) => {
      if (old === undefined) await store.set('k', 1);
      return (old ?? 0) + 1;
    });
    expect(result.value).toBe(2);
  });

  it('times out on endless conflicts or a stuck callback, and lets the next update run', async () => {
    const kv = (await startCluster(['1'])).connect();
    const store = kv.json<number>('');
    const conflict = async (): Promise<number> => {
      await store.set('k', 1);
      return 100;
    };
    const results = await Promise.allSettled([
      store.update('k', conflict, { timeoutMs: 100 }),
      store.update('k', () => new Promise(() => {}), { timeoutMs: 200 }),
      store.update('k', () => 100, { signal: AbortSignal.abort() }),
      store.update('k', (old = 1) => old + 1),
    ]);
    expect(results).toMatchObject([
      { status: 'rejected' },
      { reason: { code: 'RAFT_TIMEOUT' } },
      { reason: { code: 'RAFT_ABORTED' } },
      { value: { value: 2 } },
    ]);
  });

  it('does not retry a write whose outcome is unknown', async () => {
    const { servers, client, clock } = world({ peers: ['a'] });
    servers.on('a', ({ request, answer }) => void (request.list && answer({ list: {} })));
    const change = vi.fn(() => 1);
    const update = follow(client.json('').update('k', change));
    await clock.advance(31_000);
    expect([update.code, change.mock.calls.length]).toEqual(['RAFT_UNKNOWN_OUTCOME', 1]);
  });
});
