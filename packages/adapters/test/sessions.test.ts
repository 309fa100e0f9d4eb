import { fastifyCookie } from '@fastify/cookie';
import { fastifySession } from '@fastify/session';
import express from 'express';
import session from 'express-session';
import { fastify } from 'fastify';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { sessionStore } from '../src/express-session.js';
import { sessionStore as fastifyStore, type SessionStore } from '../src/fastify-session.js';
import { WebSessions } from '../src/sessions.js';
import { longTimeout, serve, startKv } from './support.js';

const kv = await startKv();
const hour = 3_600_000;
const sessions = new WebSessions(kv, { ...longTimeout, ttlMs: hour });
const options = { secret: 's'.repeat(32), saveUninitialized: false, cookie: { maxAge: hour, secure: false } };

afterEach(async () => {
  vi.useRealTimers();
  await sessions.clear();
});

/** Advances the date but not the TTLs, as downtime does. */
const advance = (ms: number) => vi.setSystemTime(Date.now() + ms);
const sessionOf = (user: string) => ({ user, cookie: {} });

async function handle(path: string, current: { user?: string; destroy(done: () => void): unknown }): Promise<string> {
  if (path === '/login') current.user = 'ada';
  if (path === '/logout') await new Promise<void>((resolve) => void current.destroy(resolve));
  return current.user ?? 'anonymous';
}

function startExpress(): Promise<string> {
  const app = express().use(session({ ...options, resave: false, store: sessionStore(kv, longTimeout) }));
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
  { name: 'Fastify', start: () => startFastify(fastifyStore(kv, longTimeout)) },
  { name: 'Fastify with the store for Express', start: () => startFastify(sessionStore(kv, longTimeout)) },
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
  advance(hour);
  await sessions.touch('id');
  expect(await sessions.get('id')).toBeNull();
  expect(await kv.ttl('session/id')).toBeLessThanOrEqual(hour);
});

test('saving an expired session deletes it', async () => {
  await sessions.set('id', sessionOf('ada'));
  await sessions.set('id', { cookie: { expires: new Date(0) } });
  expect(await kv.get('session/id')).toBeUndefined();
});

// Calls keep their order, so the second call lands between the read and the write of the first.
test('a touch does not undo a concurrent logout', async () => {
  await sessions.set('id', sessionOf('ada'));
  await Promise.all([sessions.touch('id'), sessions.destroy('id')]);
  expect(await sessions.get('id')).toBeNull();
});

test('a touch does not overwrite a concurrent save', async () => {
  await sessions.set('id', sessionOf('ada'));
  await Promise.all([sessions.touch('id'), sessions.set('id', sessionOf('bob'))]);
  expect(await sessions.get('id')).toEqual(sessionOf('bob'));
});

test('compareAndSet rejects another generation and a concurrent logout', async () => {
  await sessions.set('id', { __fastifySessionMetadata: { generation: 'new' } });
  await expect(sessions.compareAndSet('id', 'old', {})).rejects.toMatchObject({ code: 'ENOENT' });
  const calls = [sessions.compareAndSet('id', 'new', {}), sessions.destroy('id')];
  await expect(Promise.all(calls)).rejects.toMatchObject({ code: 'ENOENT' });
});
