import { promisify } from 'node:util';
import { rateLimitStore } from '@raft/adapters/express-rate-limit';
import { type SessionStore, sessionStore } from '@raft/adapters/express-session';
import { sessionStore as fastifyStore } from '@raft/adapters/fastify-session';
import { keyvStore } from '@raft/adapters/keyv';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Instance, modes } from './modes.js';
import { forever, take } from './support.js';

describe.each(modes({ alone: 'shared, thread', long: 'plain, with rows' }))('$name', ({ start }) => {
  let a: Instance, b: Instance, c: Instance;
  beforeAll(async () => ({ a, b, c } = await start()).close);

  describe.concurrent('web stores', () => {
    for (const [name, storeOf] of Object.entries({ Express: sessionStore, Fastify: fastifyStore })) {
      it.for(['destroy', 'clear'])(`${name}: a save cannot undo %s on another instance`, async (method) => {
        const options = { prefix: `${name}/${method}/` };
        const here: SessionStore = storeOf(a.kv, options);
        const there: SessionStore = storeOf(b.kv, options);
        const read = promisify(there.get.bind(there));
        const save = (id: string, session: object) => promisify((done) => here.set(id, session, done))();
        await save('id', { user: 'ada', cookie: {} });
        const session = await promisify(here.get.bind(here))('id');
        await save('id', Object.assign(session, { uploads: 1 }));
        expect(await read('id')).toMatchObject({ user: 'ada', uploads: 1 });
        await promisify((done) => (method === 'clear' ? there.clear(done) : there.destroy('id', done)))();
        await save('id', Object.assign(session, { uploads: 2 }));
        expect(await read('id')).toBeNull();
      });
    }

    it('names that differ only in a lone surrogate have their own entries in each store', async () => {
      const names = ['k\ud800', 'k\ud801', 'k\ufffd', 'k\uffffd800'];
      const options = (store: string) => ({ prefix: `surrogates/${store}/` });
      const [cache, limits] = [keyvStore(a.kv, options('cache')), rateLimitStore(a.kv, options('rate'))];
      const sessions = fastifyStore(a.kv, options('sessions'));
      const write = async (name: string, at: number) => {
        await Promise.all([cache.set(name, `${at}`), promisify((done) => sessions.set(name, {}, done))()]);
        return (await limits.increment(name)).totalHits;
      };
      expect(await Promise.all(names.map(write))).toEqual([1, 1, 1, 1]);
      expect(await Promise.all(names.map((name) => cache.get(name)))).toEqual(['0', '1', '2', '3']);
      expect(new Set((await take(cache.iterator())).map(([name]) => name))).toEqual(new Set(names));
      expect(new Set(await promisify(sessions.all.bind(sessions))())).toEqual(new Set(names.map((id) => ({ id }))));
    });

    it('rate limiters share a counter only if they have the same prefix', async () => {
      const hit = async ({ kv }: Instance, prefix: string) => {
        const store = rateLimitStore(kv, { prefix });
        store.init({ windowMs: forever, limit: 3 });
        return (await store.increment('client')).totalHits;
      };
      expect(await Promise.all([hit(a, 'login/'), hit(a, 'reset/')])).toEqual([1, 1]);
      expect(await Promise.all([hit(c, 'login/'), hit(b, 'reset/')])).toEqual([2, 2]);
    });
  });
});
