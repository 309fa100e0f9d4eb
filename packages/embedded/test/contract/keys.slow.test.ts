import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { InvalidArgumentError } from '@raft/core';
import { InvalidValueError } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { type Instance, modes } from './modes.js';
import { forever, increasing, invalid, read, take, text, untilLogged } from './support.js';

describe.each(modes({ alone: 'plain', mixed: 'connectCluster', long: 'shared, thread, with rows' }))(
  '$name',
  ({ start }) => {
    let a: Instance, b: Instance, c: Instance;
    beforeAll(async () => ({ a, b, c } = await start()).close);

    describe.concurrent('keys', () => {
      it('a read on any instance sees an acknowledged write and its metadata', async () => {
        const created = await a.kv.set('read', 'first');
        const { revision } = await b.kv.set('read', 'größe');
        for (const { kv } of [a, b, c]) {
          const { value, ...metadata } = (await kv.get('read'))!;
          expect([text(value), metadata]).toEqual([
            'größe',
            { revision, createRevision: created.revision, version: 2 },
          ]);
        }
      });

      it("a value of 1 MiB is stored, a larger one is refused, and the caller's buffer stays usable", async () => {
        const value = new Uint8Array(2 ** 20).fill(7);
        await a.kv.set('large', value);
        (await a.kv.get('large'))!.value.fill(0);
        expect([value.length, Buffer.compare((await a.kv.get('large'))!.value, value)]).toEqual([2 ** 20, 0]);
        await expect(a.kv.set('large', new Uint8Array(2 ** 20 + 1))).rejects.toMatchObject(invalid);
      });

      it('a key or name with a lone surrogate is rejected, but a value is not', async () => {
        const [bad, replaced] = ['half/\ud83d', 'half/\ufffd'];
        await a.kv.set(replaced, '😀');
        const json = a.kv.json('');
        const calls = [
          a.kv.set(bad, 'v'),
          a.kv.get(bad),
          a.kv.deletePrefix(bad),
          a.kv.transaction({ success: [{ delete: bad }] }),
          a.kv.changes({ key: bad }, 0),
          a.kv.withLock(bad, () => {}),
          a.kv.once(bad, () => {}, { rememberMs: forever }),
          json.update(bad, () => 1),
        ];
        const reason = { ...invalid, message: expect.stringContaining('lone surrogate') };
        expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason })));
        expect(() => a.cron(bad, '* * * * *', () => {})).toThrow('lone surrogate');
        expect(() => a.kv.json(bad)).toThrow('lone surrogate');
        const mirror = await a.kv.json('half/mirrored/').mirror();
        expect(() => mirror.get(bad)).toThrow('lone surrogate');
        mirror.close();
        expect(await read(c, replaced)).toBe('😀');
        await a.kv.set(replaced, bad);
        expect(await read(c, replaced)).toBe(replaced);
        await json.set('half/😀', bad);
        expect(await b.kv.json('half/').get('😀')).toMatchObject({ value: bad });
      });

      it('set and delete apply only if their condition holds', async () => {
        const { kv } = a;
        expect(await kv.set('if', 'a', { ifAbsent: true })).toMatchObject({ succeeded: true });
        const { revision } = (await kv.get('if'))!;
        const conflict = { succeeded: false, current: { revision, createRevision: revision, version: 1 } };
        expect(await kv.set('if', 'b', { ifAbsent: true })).toMatchObject(conflict);
        expect(await kv.set('if', 'b', { ifRevision: revision - 1 })).toMatchObject(conflict);
        expect(await kv.delete('if', { ifRevision: revision - 1 })).toMatchObject({ succeeded: false, existed: true });
        expect(await kv.delete('if', { ifRevision: revision })).toMatchObject({ succeeded: true, existed: true });
        expect(await kv.set('if', 'b', { ifRevision: revision })).toEqual({ succeeded: false, current: undefined });
      });

      it('one of several concurrent compareAndSet calls swaps', async () => {
        const results = await Promise.all(
          [a, b, c].map(({ kv, id }) => kv.compareAndSet('swap', { absent: true }, id)),
        );
        expect(['a', 'b', 'c'].filter((_, at) => results[at]!.swapped)).toEqual([await read(a, 'swap')]);
      });

      it('list yields a prefix in byte order, and deletePrefix deletes it', async () => {
        await Promise.all(['list/b', 'list/é', 'list/a', 'list0'].map((key) => a.kv.set(key, '')));
        const items = await take(b.kv.list('list/', { after: 'list/a' }));
        expect(items.map(({ key }) => text(key))).toEqual(['list/b', 'list/é']);
        expect(await b.kv.listPage('list/', { limit: 2 })).toMatchObject({ items: { length: 2 }, more: true });
        expect(await a.kv.deletePrefix('list/')).toMatchObject({ deleted: 3 });
        expect((await b.kv.getMany(['list/a', 'list0'])).items).toMatchObject([undefined, { version: 1 }]);
      });

      it('a TTL deletes its key, unless a later set has replaced it', async () => {
        await Promise.all([a.kv.set('ttl/kept', '', { ttlMs: 100 }), a.kv.set('ttl/kept', 'kept')]);
        await a.kv.set('ttl/gone', '', { ttlMs: 200 });
        await vi.waitFor(async () => expect(await read(b, 'ttl/gone')).toBeUndefined());
        expect(await read(b, 'ttl/kept')).toBe('kept');
      });

      it('ttl tells absent, permanent and expiring keys apart, and expire sets a TTL', async () => {
        const store = a.kv.json('left/');
        await store.set('key', 1);
        expect(await store.expire('k', forever)).toMatchObject({ existed: false });
        expect([await store.ttl('k'), await store.ttl('key')]).toEqual([undefined, Infinity]);
        const watch = store.watch();
        const { revision } = await store.expire('key', forever);
        expect(await take(watch, 1)).toMatchObject([{ type: 'put', value: 1, revision }]);
        expect(Math.ceil((await store.ttl('key'))! / forever)).toBe(1);
        await expect(store.expire('key', 0)).rejects.toMatchObject(invalid);
        expect(await b.kv.expire('left/key', 1)).toMatchObject({ existed: true });
        await vi.waitFor(async () => expect(await store.ttl('key')).toBeUndefined());
      });

      it('ttl reports the lease of a key, and expire does not detach it', async () => {
        await using lease = await a.kv.lease({ ttlMs: 60_000 });
        await a.kv.set('leased', '', { lease });
        await expect(a.kv.expire('leased', forever)).rejects.toMatchObject(invalid);
        expect(Math.ceil((await a.kv.ttl('leased'))! / 60_000)).toBe(1);
      });

      it('expire keeps call order and undoes no write', async () => {
        const { kv } = a;
        const [, { existed }] = await Promise.all([
          kv.set('renew', ''),
          kv.expire('renew', forever),
          kv.set('renew', '0'),
        ]);
        expect([existed, await kv.ttl('renew')]).toEqual([true, Infinity]);
        await Promise.all([a, b, a, b].flatMap((one) => [one.kv.expire('renew', forever), c.kv.increment('renew')]));
        expect(await read(b, 'renew')).toBe('4');
        await Promise.all([kv.expire('renew', forever), c.kv.delete('renew')]);
        expect(await read(b, 'renew')).toBeUndefined();
      });

      it('increment sets a TTL only if the key has none, and does not extend it', async () => {
        await a.kv.set('rate/old', '5');
        const results = await Promise.all([
          a.kv.increment('rate/new', -2, { ttlMs: forever }),
          a.kv.increment('rate/new', 5, { ttlMs: 2 * forever }),
          a.kv.increment('rate/old', 1, { ttlMs: forever }),
        ]);
        expect(results.map(({ value }) => value)).toEqual([-2, 3, 6]);
        expect(results[1].remainingMs).toBeLessThanOrEqual(forever);
        expect((await b.kv.listPage('rate/')).items.map(({ ttlMs }) => ttlMs)).toEqual([forever, forever]);
        await expect(a.kv.increment('rate/old', 1, { ttlMs: 0 })).rejects.toMatchObject(invalid);
        const count = async () => (await a.kv.increment('window', 1, { ttlMs: 200 })).value;
        await count();
        await vi.waitFor(async () => expect(await count()).toBe(1));
      });

      it('a transaction evaluates every kind of comparison, including zero values', async () => {
        const { revision } = await a.kv.set('compare', '');
        const holds = async (comparison: object) =>
          (await a.kv.transaction({ compare: [{ key: 'compare', ...comparison } as never] })).succeeded;
        const right = [{ revision }, { createRevision: revision }, { version: 1 }, { value: '' }, { absent: false }];
        const wrong = [{ revision: 0 }, { createRevision: 0 }, { version: 0 }, { value: 'x' }, { absent: true }];
        expect(await Promise.all(right.map(holds))).not.toContain(false);
        expect(await Promise.all(wrong.map(holds))).not.toContain(true);
      });

      it('a transaction with an invalid operation changes nothing, and its error has the right class', async () => {
        const success = [{ set: 'atomic', value: 'text' }, { increment: 'atomic' }];
        await expect(a.kv.transaction({ success })).rejects.toThrow(InvalidArgumentError);
        expect(await read(b, 'atomic')).toBeUndefined();
      });

      it('a write whose signal has aborted is not applied', async () => {
        const signal = AbortSignal.abort();
        await expect(a.kv.increment('aborted', 1, { signal })).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
        expect(await a.kv.increment('aborted')).toMatchObject({ value: 1 });
      });

      it('writes are applied in call order, also after one that fails', async () => {
        const { kv } = a;
        const calls = [kv.set('order', 'x'), kv.increment('order'), kv.set('order', '7'), kv.increment('order')];
        expect(await Promise.allSettled(calls)).toMatchObject([{}, { reason: invalid }, {}, { value: { value: 8 } }]);
      });

      it('a follower serves administration', async () => {
        expect(await a.kv.members()).toMatchObject({ voters: ['a', 'b', 'c'], learners: [] });
        expect(await a.kv.check()).toMatchObject({ ok: true, members: { length: 3 } });
        expect((await a.kv.snapshot('a')).index).toBeGreaterThan(0);
      });
    });

    describe.concurrent('kv.json', () => {
      it('stores JSON under the prefix, in call order and with the conditions of the client', async () => {
        const store = a.kv.json('é/');
        const value: unknown = runInNewContext('({ a: [1, null], b: undefined })');
        const [, { revision }] = await Promise.all([a.kv.set('é/k', 'first'), store.set('k', value)]);
        await Promise.all([store.set('gone', null), a.kv.delete('é/gone')]);
        expect(await read(b, 'é/k')).toBe('{"a":[1,null]}');
        const current = { key: 'k', value: { a: [1, null] }, revision };
        expect([await take(store.list()), await store.get('k')]).toMatchObject([[current], current]);
        expect(await store.set('k', 1, { ifAbsent: true })).toMatchObject({ succeeded: false, current });
        expect(await store.delete('k', { ifRevision: revision })).toMatchObject({ succeeded: true });
        await b.kv.set('é/k', '{');
        await expect(store.get('k')).rejects.toThrow(InvalidValueError);
      });

      it("keeps the fields that only another release's schema has", async () => {
        const schema = z.object({ logins: z.number() });
        const newer = b.kv.json('deploy/', { schema: schema.extend({ email: z.string().optional() }) });
        await newer.set('k', { logins: 1, email: 'a@b' });
        await a.kv.json('deploy/', { schema }).update('k', (old) => ({ logins: old!.logins + 1 }));
        expect((await newer.get('k'))?.value).toEqual({ logins: 2, email: 'a@b' });
      });

      it('refuses a value that the schema would change', async () => {
        const store = a.kv.json('output/', { schema: z.object({ id: z.string().default(() => crypto.randomUUID()) }) });
        await expect(store.set('k', {} as never)).rejects.toThrow('would fill in "id"');
        await expect(store.set('k', { id: 'a', password: 'secret' } as never)).rejects.toThrow(
          'would remove "password"',
        );
        expect(await b.kv.get('output/k')).toBeUndefined();
      });

      it('never applies a transform twice', async () => {
        const store = a.kv.json('twice/', { schema: z.number().transform((euros) => euros * 100) });
        await b.kv.set('twice/k', '3');
        await expect(store.update('k', (old) => old!)).rejects.toThrow(InvalidValueError);
        expect((await store.get('k'))?.value).toBe(300);
      });

      it('keeps invalid values out of the log and of errors', async () => {
        await Promise.all([b.kv.set('skip/text', 'swordfish'), b.kv.set('skip/throws', '"swordfish"')]);
        const schema = z.string().transform((value) => BigInt(value));
        const errors: unknown[] = [];
        await take(a.kv.json('skip/', { schema }).list()).catch((error: unknown) => errors.push(error));
        (await a.kv.json('skip/', { schema }).mirror()).close();
        await take(a.kv.json('skip/', { schema, onError: (error) => errors.push(error) }).list());
        await untilLogged(a, 'invalid_value', 'skip/throws');
        expect([
          errors.length,
          inspect([errors, a.logs], { depth: null, maxArrayLength: null }).includes('swordfish'),
        ]).toEqual([3, false]);
      });

      it('applies each concurrent update once', async () => {
        await a.kv.set('count/key', '1000');
        const update = ({ kv }: Instance) => kv.json<number>('count/').update('k', (old = 0) => old + 1);
        const results = await Promise.all(Array.from({ length: 30 }, (_, at) => update([a, b, c][at % 3]!)));
        expect(increasing(results.map(({ value }) => value))).toEqual(results.map((_, at) => at + 1));
      });

      it("updates a key after the client's earlier writes and updates", async () => {
        const store = a.kv.json<string>('append/');
        const append = (letter: string) => store.update('k', (old = '') => old + letter);
        await store.set('k', 'old');
        await Promise.all([store.delete('k'), store.set('k', 'a'), append('b'), append('c')]);
        expect((await store.get('k'))?.value).toBe('abc');
      });

      it('keeps the lease or TTL of an updated key unless it is given another', async () => {
        const store = a.kv.json<number>('keep/');
        const lease = await a.kv.lease();
        await store.set('a', 1, { lease });
        for (const key of ['b', 'c']) await store.set(key, 1, { ttlMs: 60_000 });
        for (const key of ['a', 'b']) await store.update(key, () => 2);
        await store.update('c', () => 2, { ttlMs: 90_000 });
        const { items } = await b.kv.listPage('keep/');
        expect(items).toMatchObject([{ lease: lease.id }, { ttlMs: 60_000 }, { ttlMs: 90_000 }]);
      });
    });

    it('watches of keys that change together share their requests', async ({ onTestFinished }) => {
      const keys = Array.from({ length: 32 }, (_, at) => `batch/${at}`);
      const { next: from } = await a.kv.changes({ prefix: 'batch/' }, 0);
      const watches = keys.map((key) => a.kv.watch({ key }, { from })[Symbol.asyncIterator]());
      const requests = vi.spyOn(kvV1.WatchRequest, 'encode');
      onTestFinished(() => requests.mockRestore());
      for (let round = 0; round < 3; round++) {
        const { revision } = await b.kv.transaction({ success: keys.map((key) => ({ set: key, value: '' })) });
        await b.kv.set('batch/unwatched', '');
        await a.kv.get('batch/unwatched');
        requests.mockClear();
        const changes = await Promise.all(watches.map((watch) => watch.next()));
        expect(changes.map(({ value }) => [text(value.key), value.revision])).toEqual(
          keys.map((key) => [key, revision]),
        );
        if (round > 0) expect(requests.mock.calls.filter(([{ keys }]) => keys?.length)).toHaveLength(2);
      }
    });

    describe.concurrent('watches', () => {
      it("a watch sees its client's later writes, and resumes on another instance", async () => {
        await a.kv.set('watch/k', 'before');
        const watch = a.kv.watch({ prefix: 'watch/' });
        const [put, deleted] = await Promise.all([a.kv.set('watch/k', 'after'), a.kv.delete('watch/k')]);
        expect(await take(watch, 1)).toMatchObject([{ type: 'put', revision: put.revision }]);
        const resumed = b.kv.watch({ prefix: 'watch/' }, { from: watch.next });
        expect(await take(resumed, 1)).toMatchObject([{ type: 'delete', revision: deleted.revision }]);
      });

      it('a watch fails when its signal aborts, or if it starts beyond the end of the log', async () => {
        const first = (options: object) => take(a.kv.watch({ key: 'quiet' }, options), 1);
        await expect(first({ signal: AbortSignal.timeout(50) })).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
        await expect(first({ from: 2 ** 52 })).rejects.toMatchObject({ code: 'RAFT_HISTORY_GONE' });
      });

      it('a mirror reports whole revisions, and catches up with any write', async () => {
        await b.kv.set('mirror/old', '');
        const sizes: number[] = [];
        const mirror = await a.kv.mirror('mirror/', { onChange: (changes) => sizes.push(changes.length) });
        await c.kv.transaction({ success: [{ delete: 'mirror/old' }, { set: 'mirror/new', value: 'on' }] });
        await mirror.waitFor((await b.kv.set('outside', '')).revision);
        expect([sizes, mirror.size, text(mirror.get('mirror/new')?.value)]).toEqual([[2], 1, 'on']);
      });

      it('an error of a callback is logged', async () => {
        const fail = (): void => JSON.parse('{');
        await a.kv.mirror('failing/', { onChange: fail, onError: fail });
        await b.kv.set('failing/k', '');
        await untilLogged(a, 'callback_failed', 'onError');
      });
    });
  },
);
