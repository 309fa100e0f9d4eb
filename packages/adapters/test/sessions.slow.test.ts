import { promisify } from 'node:util';
import { fastifyCookie } from '@fastify/cookie';
import { fastifySession } from '@fastify/session';
import express, { type Request } from 'express';
import session from 'express-session';
import { fastify } from 'fastify';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { virtualCluster } from '../../kv/test/support/virtual-cluster.js';
import { sessionStore } from '../src/express-session.js';
import { sessionStore as fastifyStore, type SessionStore } from '../src/fastify-session.js';
import { WebSessions } from '../src/sessions.js';
import { serve, startKv } from './support.js';

const kv = await startKv();
const hour = 3_600_000;
const sessions = new WebSessions(kv, { ttlMs: hour });
const options = { secret: 's'.repeat(32), saveUninitialized: false, cookie: { maxAge: hour, secure: false } };

afterEach(async () => {
  vi.useRealTimers();
  await sessions.clear();
});

/** Advances the date but not the TTLs, as downtime does. */
const advance = (ms: number) => vi.setSystemTime(Date.now() + ms);
const firstRecord = async () => (await kv.listPage('session/')).items[0];
const sessionOf = (user: string) => ({ user, cookie: {} });

async function handle(path: string, current: { user?: string; destroy(done: () => void): unknown }): Promise<string> {
  if (path === '/login') current.user = 'ada';
  if (path === '/logout') await new Promise<void>((resolve) => void current.destroy(resolve));
  return current.user ?? 'anonymous';
}

function startExpress(): Promise<string> {
  const app = express().use(session({ ...options, resave: false, store: sessionStore(kv) }));
  return serve(
    app.use((request, response) => handle(request.url, request.session).then((text) => response.send(text))),
  );
}

async function startFastify(store: SessionStore): Promise<string> {
  const app = fastify({ forceCloseConnections: true });
  onTestFinished(() => app.close());
  await app.register(fastifyCookie).register(fastifySession, { ...options, store });
  return app.get('/*', (request) => handle(request.url, request.session)).listen({ host: '127.0.0.1', port: 0 });
}

describe.each([
  { name: 'Express', start: startExpress },
  { name: 'Fastify', start: () => startFastify(fastifyStore(kv)) },
  { name: 'Fastify with the store for Express', start: () => startFastify(sessionStore(kv)) },
])('$name', ({ start }) => {
  /** Logs in on one server, and returns a function that calls another. */
  async function logIn() {
    const response = await fetch(`${await start()}/login`);
    await response.text();
    const headers = { cookie: response.headers.get('set-cookie')?.split(';')[0] ?? '' };
    const url = await start();
    return async (path: string) => (await fetch(url + path, { headers })).text();
  }

  test('serves concurrent requests of a session until the logout', async () => {
    const get = await logIn();
    expect(await Promise.all([get('/'), get('/'), get('/')])).toEqual(['ada', 'ada', 'ada']);
    await get('/logout');
    expect(await get('/')).toBe('anonymous');
  });

  test('does not rewrite an unchanged session, which still lasts as long as its cookie', async () => {
    advance(0);
    const get = await logIn();
    const saved = await firstRecord();
    advance(0.009 * hour);
    await get('/');
    expect(await firstRecord()).toEqual(saved);
    advance(hour - 1);
    expect(await get('/')).toBe('ada');
    // A full store would reject a renewal that needs more space.
    expect((await firstRecord())?.value.length).toBe(saved?.value.length);
  });

  test('renews an active session, and ends an idle one', async () => {
    const get = await logIn();
    for (const idleHours of [0.6, 0.6, 1.1]) {
      advance(idleHours * hour);
      expect(await get('/')).toBe(idleHours < 1 ? 'ada' : 'anonymous');
    }
  });
});

test('a session expires even if its key remains, and a touch does not restore it', async () => {
  await sessions.set('id', sessionOf('ada'));
  advance(1.01 * hour);
  await sessions.touch('id');
  expect(await sessions.get('id')).toBeNull();
  expect(await kv.ttl('session/id')).toBeLessThanOrEqual(1.01 * hour);
});

test('saving an expired session deletes it', async () => {
  await sessions.set('id', sessionOf('ada'));
  await sessions.set('id', { cookie: { expires: new Date(0) } });
  expect(await kv.get('session/id')).toBeUndefined();
});

/** Lets another instance write between the next read and the write that depends on it. */
function interleave(write: (other: WebSessions) => Promise<void>): void {
  advance(hour / 2);
  const spy = vi.spyOn(kv, 'transaction').mockImplementation(async (...args) => {
    spy.mockRestore();
    await write(new WebSessions(kv, {}));
    return kv.transaction(...args);
  });
}

test('a touch does not undo a concurrent logout', async () => {
  await sessions.set('id', sessionOf('ada'));
  interleave((other) => other.destroy('id'));
  await sessions.touch('id');
  expect(await sessions.get('id')).toBeNull();
});

test('a touch does not overwrite a concurrent save', async () => {
  await sessions.set('id', sessionOf('ada'));
  interleave((other) => other.set('id', sessionOf('bob')));
  await sessions.touch('id');
  expect(await sessions.get('id')).toEqual(sessionOf('bob'));
});

describe.each(['Express', 'Fastify'])('a running request in %s', (framework) => {
  type Step = (request: Pick<Request, 'session'>) => unknown;
  const call = ({ session: current }: Pick<Request, 'session'>, method: 'save' | 'reload' | 'regenerate') =>
    new Promise((resolve) => void current[method](resolve));
  const change: Step = (request) => Object.assign(request.session, { user: 'bob' });
  const logOut = async () => sessions.destroy((await sessions.all())[0]!.id);

  /** Sends one request, whose handler is `step`, and returns the session's cookie. */
  async function send(step: Step, cookie = ''): Promise<string> {
    let url: string;
    if (framework === 'Express') {
      const app = express().use(session({ ...options, resave: false, store: sessionStore(kv) }));
      url = await serve(app.use((request, response) => Promise.try(step, request).then(() => response.end())));
    } else {
      const app = fastify({ forceCloseConnections: true });
      onTestFinished(() => app.close());
      await app.register(fastifyCookie).register(fastifySession, { ...options, store: fastifyStore(kv) });
      url = await app
        .get('/', (request) => Promise.try(step, request as never).then(() => ''))
        .listen({ host: '127.0.0.1', port: 0 });
    }
    const response = await fetch(url, { headers: { cookie } });
    expect([response.status, await response.text()]).toEqual([200, '']);
    return response.headers.get('set-cookie')?.split(';')[0] ?? '';
  }
  const logIn = () => send((request) => Object.assign(request.session, { user: 'ada' }));

  describe.each<[string, () => Promise<string>, Step]>([
    ['has loaded its session', logIn, () => {}],
    ['has saved its session', logIn, (request) => call(request, 'save')],
    ['has reloaded its session', logIn, (request) => call(request, 'reload')],
    ['has saved a new session', async () => '', (request) => call(request, 'save')],
    [
      'has saved a regenerated session',
      logIn,
      (request) => call(request, 'regenerate').then(() => call(request, 'save')),
    ],
  ])('that %s', (_, getCookie, prepare) => {
    const run = async (meanwhile?: () => Promise<void>) =>
      send(async (request) => (await prepare(request), await meanwhile?.(), change(request)), await getCookie());

    test('saves its changes', async () => {
      await run();
      expect(await sessions.all()).toMatchObject([{ user: 'bob' }]);
    });

    test('cannot undo a logout', async () => {
      await run(logOut);
      expect(await firstRecord()).toBeUndefined();
    });
  });

  test('cannot undo a logout after a failed reload', async () => {
    await send(async (request) => (await logOut(), await call(request, 'reload'), change(request)), await logIn());
    expect(await firstRecord()).toBeUndefined();
  });

  test.each(['%ED%A0%80', 's%3A%ED%A0%80.x', '\xed\xa0\x80'])('gets a new session for the cookie %j', async (value) => {
    await send(change, `connect.sid=${value}; sessionId=${value}`);
    expect(await sessions.all()).toMatchObject([{ user: 'bob' }]);
  });

  test('does not recreate a session that has expired', async () => {
    const expire = async () => {
      await kv.expire((await firstRecord())!.key, 1);
      await expect.poll(firstRecord, { timeout: 30_000 }).toBeUndefined();
    };
    await send(async (request) => (await expire(), change(request)), await logIn());
    expect(await firstRecord()).toBeUndefined();
  });
});

describe('a new session of Express', () => {
  const newSession = () => Object.defineProperty(sessionOf('ada'), 'req', { value: {} });

  test('is not recreated by a save that began before the first one ended', async () => {
    const created = newSession();
    await Promise.all([sessions.set('id', created), kv.delete('session/id'), sessions.set('id', created)]);
    expect(await sessions.get('id')).toBeNull();
  });

  test('reports a failed first save to each concurrent save, and can be saved again', async () => {
    const created = newSession();
    using _ = vi.spyOn(kv, 'set').mockRejectedValueOnce(new Error('the store is full'));
    const saves = await Promise.allSettled([sessions.set('id', created), sessions.set('id', created)]);
    expect(saves).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
    await sessions.set('id', created);
    expect(await sessions.get('id')).toEqual(sessionOf('ada'));
  });
});

test('saving a listed session does not undo a logout', async () => {
  await sessions.set('id', sessionOf('ada'));
  const [listed] = await sessions.all();
  await sessions.destroy('id');
  await sessions.set('id', listed!);
  expect(await sessions.get('id')).toBeNull();
});

test('a loaded session can be copied to another id or cluster, and still cannot undo its logout', async () => {
  const { connect, run } = await virtualCluster();
  const other = new WebSessions(connect().client, {});
  await sessions.set('id', sessionOf('ada'));
  const loaded = (await sessions.get('id'))!;
  await sessions.set('copy', loaded);
  await run(other.set('id', loaded));
  expect([await sessions.get('copy'), await run(other.get('id'))]).toEqual([loaded, loaded]);
  await sessions.destroy('id');
  await sessions.set('id', loaded);
  expect(await sessions.get('id')).toBeNull();
});

test('plain data can be saved again after it is destroyed', async () => {
  const data = sessionOf('ada');
  await sessions.set('id', data);
  await sessions.destroy('id');
  await sessions.set('id', data);
  expect(await sessions.get('id')).toEqual(data);
});

test('saving a loaded session takes one call', async () => {
  await sessions.set('id', sessionOf('ada'));
  const loaded = (await sessions.get('id'))!;
  using get = vi.spyOn(kv, 'get');
  using transaction = vi.spyOn(kv, 'transaction');
  await sessions.set('id', loaded);
  expect([get.mock.calls.length, transaction.mock.calls.length]).toEqual([0, 1]);
});

test('compareAndSet rejects another generation and a concurrent logout', async () => {
  await sessions.set('id', { __fastifySessionMetadata: { generation: 'new' } });
  await expect(sessions.compareAndSet('id', 'old', {})).rejects.toMatchObject({ code: 'ENOENT' });
  interleave((other) => other.destroy('id'));
  await expect(sessions.compareAndSet('id', 'new', {})).rejects.toMatchObject({ code: 'ENOENT' });
});

test('a read sees an earlier save or logout that is still in flight', async () => {
  const { connect, run } = await virtualCluster();
  const store = new WebSessions(connect().client, {});
  const readAfter = async (write: Promise<void>) => (await run(Promise.all([write, store.get('id')])))[1];
  expect(await readAfter(store.set('id', sessionOf('ada')))).toEqual(sessionOf('ada'));
  expect(await readAfter(store.compareAndSet('id', 'id', sessionOf('bob')))).toEqual(sessionOf('bob'));
  expect(await readAfter(store.destroy('id'))).toBeNull();
  await run(store.set('id', sessionOf('ada')));
  expect(await readAfter(store.clear())).toBeNull();
});

test('parallel saves of one session share a write, and the last one wins', async () => {
  await sessions.set('id', sessionOf('ada'));
  using transaction = vi.spyOn(kv, 'transaction');
  await Promise.all(Array.from({ length: 150 }, (_, at) => sessions.compareAndSet('id', 'id', sessionOf(`${at}`))));
  expect(transaction).toHaveBeenCalledOnce();
  expect(await sessions.get('id')).toEqual(sessionOf('149'));
});

test.each([0.1, 10])('a touch saves a maxAge of %d hours, and an older request does not undo that', async (hours) => {
  const store = sessionStore(kv);
  await sessions.set('id', { cookie: { originalMaxAge: hour, expires: new Date(Date.now() + hour) } });
  const load = promisify(store.load.bind(store));
  const [changed, older] = [(await load('id'))!, (await load('id'))!];
  changed.cookie.maxAge = hours * hour;
  await sessions.touch('id', changed);
  advance(0.05 * hour);
  await sessions.touch('id', older);
  advance(0.9 * hours * hour);
  expect(await sessions.get('id')).not.toBeNull();
  advance(0.2 * hours * hour);
  expect(await sessions.get('id')).toBeNull();
});

test('all and length cover every page, and leave out expired sessions', async () => {
  await sessions.set('old', sessionOf('bob'));
  advance(2 * hour);
  await Promise.all(Array.from({ length: 130 }, (_, at) => sessions.set(`${at}`, sessionOf('ada'))));
  const store = fastifyStore(kv);
  expect(await promisify(store.length.bind(store))()).toBe(130);
  expect(await promisify(store.all.bind(store))()).toContainEqual({ ...sessionOf('ada'), id: '99' });
});
