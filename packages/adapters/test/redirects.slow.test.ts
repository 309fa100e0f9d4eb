import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { fastifyCookie } from '@fastify/cookie';
import { fastifySession } from '@fastify/session';
import compression from 'compression';
import express, { type NextFunction, type Request, type Response } from 'express';
import session from 'express-session';
import { fastify } from 'fastify';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { sessionStore } from '../src/express-session.js';
import { serve, startKv } from './support.js';

const kv = await startKv();
const options = { secret: 's'.repeat(32), saveUninitialized: false, cookie: { secure: false } };
const logIn = (request: { session: object }): object => Object.assign(request.session, { user: 'ada' });
const visit = (url: string, cookie = '') => fetch(url, { redirect: 'manual', headers: { cookie } });
const flushedBytes = (socket: Socket): number => socket.bytesWritten - socket.writableLength;

/** Records how many bytes of the response have been sent by the end of each write to the store. */
function observeWrites() {
  let sentBytes: () => number;
  const observer = {
    sent: [] as number[],
    failure: undefined as Error | undefined,
    watch(socket: Socket): void {
      const before = flushedBytes(socket);
      sentBytes = () => flushedBytes(socket) - before;
      observer.sent = [];
    },
  };
  for (const method of ['set', 'transaction', 'delete'] as const) {
    const write = kv[method].bind(kv);
    const spy = vi.spyOn(kv, method).mockImplementation(async (...args: unknown[]) => {
      await nextIteration();
      if (observer.failure !== undefined) throw observer.failure;
      const result: unknown = await Reflect.apply(write, undefined, args);
      observer.sent.push(sentBytes());
      return result as never;
    });
    onTestFinished(() => spy.mockRestore());
  }
  return observer;
}

describe.each(['session', 'compression, session', 'session, compression'])('Express with %s', (order) => {
  async function start(handle: (request: Request, response: Response) => unknown, unset: 'destroy' | 'keep' = 'keep') {
    const writes = observeWrites();
    const errors: unknown[] = [];
    const sessions = session({ ...options, resave: false, unset, store: sessionStore(kv) });
    const app = express()
      .use(order.split(', ').map((name) => (name === 'session' ? sessions : compression({ threshold: 0 }))))
      .use((request: Request, response: Response) => {
        writes.watch(request.socket);
        if (request.url !== '/login') return handle(request, response);
        logIn(request);
        return response.redirect('/');
      })
      .use((error: unknown, _request: Request, _response: Response, _next: NextFunction) => void errors.push(error));
    return { url: await serve(app), writes, errors };
  }

  test.each<[string, (request: Request) => unknown]>([
    ['a change', (request) => Object.assign(request.session, { user: null })],
    ['save without a callback', (request) => Object.assign(request.session, { user: null } as object).save()],
    ['destroy without waiting', (request) => request.session.destroy(() => {})],
    ['unsetting the session', (request) => Object.assign(request, { session: null })],
    ['regenerate', (request) => new Promise((resolve) => request.session.regenerate(() => resolve(logIn(request))))],
  ])('a redirect waits for a login, and for %s', async (name, change) => {
    const { url, writes } = await start(
      async (request, response) => {
        await change(request);
        response.redirect('/');
      },
      name === 'unsetting the session' ? 'destroy' : 'keep',
    );
    const login = await visit(`${url}/login`);
    await login.text();
    expect(writes.sent).toEqual([0]);
    const response = await visit(url, login.headers.get('set-cookie')!.split(';')[0]);
    expect(await response.text()).toBe('Found. Redirecting to /');
    expect(writes.sent).toEqual(name === 'regenerate' ? [0, 0] : [0]);
  });

  test('a failed save releases the response, and reaches the error handler', async () => {
    const { url, writes, errors } = await start(() => {});
    writes.failure = new Error('outage');
    expect(await (await visit(`${url}/login`)).text()).toBe('Found. Redirecting to /');
    await expect.poll(() => errors).toEqual([writes.failure]);
  });

  test('a redirect can wait for the callback of a write', async () => {
    const { url } = await start((_, response) => response.status(302).write('a', () => response.end('b')));
    expect(await (await visit(url)).text()).toBe('ab');
  });

  test.each([200, 302])('a large body with status %i survives backpressure', async (status) => {
    const body = randomBytes(200_000).toString('hex');
    const { url } = await start((request, response) => {
      logIn(request);
      response.status(status).send(body);
    });
    expect(await (await visit(url)).text()).toBe(body);
  });
});

test('a held response counts as ended, and is sent if the handler then throws', async () => {
  let hasEnded = false;
  const app = express()
    .use(session({ ...options, resave: false, store: sessionStore(kv) }))
    .use((request, response) => {
      request.session.destroy(() => {});
      hasEnded = response.end('bye').writableEnded;
      throw new Error('too late');
    });
  const response = await visit(await serve(app));
  expect([await response.text(), response.headers.get('content-length'), hasEnded]).toEqual(['bye', '3', true]);
});

describe('on Bun, where corking a socket has no effect', () => {
  async function start(handle: (request: Request) => unknown) {
    Object.assign(process.versions, { bun: '1.5.0' });
    onTestFinished(() => void Reflect.deleteProperty(process.versions, 'bun'));
    const writes = observeWrites();
    const errors: unknown[] = [];
    const app = express()
      .use(session({ ...options, resave: false, store: sessionStore(kv) }))
      .use((request: Request, response: Response) => {
        request.socket.cork = () => {};
        writes.watch(request.socket);
        (request.url === '/login' ? logIn : handle)(request);
        response.json('done').end();
      })
      .use((error: unknown, _request: Request, _response: Response, _next: NextFunction) => void errors.push(error));
    return { url: await serve(app), writes, errors };
  }

  test.each<[string, number[], (request: Request) => unknown]>([
    ['no change', [], () => {}],
    ['a change', [0], (request) => Object.assign(request.session, { user: null })],
    ['an explicit save', [0], (request) => Object.assign(request.session, { user: null } as object).save()],
    ['destroy', [0], (request) => request.session.destroy(() => {})],
  ])('a response waits for a login, and for %s, without extra writes', async (_, sent, change) => {
    const { url, writes } = await start(change);
    const login = await visit(`${url}/login`);
    expect([await login.json(), writes.sent]).toEqual(['done', [0]]);
    const response = await visit(url, login.headers.get('set-cookie')!.split(';')[0]);
    expect([await response.json(), writes.sent]).toEqual(['done', sent]);
  });

  test('after a session could not be serialized, ending the response again does not throw', async () => {
    const thrown: unknown[] = [];
    const { url } = await start((request) => {
      Object.assign(request.session, { id64: 1n });
      for (const caller of ['handler', 'error handler']) {
        try {
          request.res!.end();
        } catch {
          thrown.push(caller);
        }
      }
      request.socket.destroy();
    });
    await expect(visit(url)).rejects.toThrow('fetch failed');
    expect(thrown).toEqual(['handler']);
  });

  test('a failed save reaches the error handler through a wrapper that copies the session', async () => {
    const { url, writes, errors } = await start((request) => {
      const { set } = request.sessionStore;
      request.sessionStore.set = (id, data, callback) => set(id, { ...data }, callback);
      logIn(request);
    });
    writes.failure = new Error('outage');
    expect(await (await visit(url)).json()).toBe('done');
    await expect.poll(() => errors).toEqual([writes.failure]);
  });

  test('a response is sent although Express destroys the socket, as it does for a late error', async () => {
    const { url } = await start((request) => {
      logIn(request);
      request.res!.json('first');
      request.socket.destroy();
    });
    expect(await (await visit(url)).json()).toBe('first');
  });

  test('a failed save releases the response, and reaches the error handler', async () => {
    const { url, writes, errors } = await start(() => {});
    writes.failure = new Error('outage');
    expect(await (await visit(`${url}/login`)).json()).toBe('done');
    await expect.poll(() => errors).toEqual([writes.failure]);
  });
});

test('an HTTP/2 response waits for the save', async () => {
  const sessions = session({ ...options, resave: false, store: sessionStore(kv) });
  let hasSentEarly: boolean | undefined;
  const server = createServer((request, response) => {
    // The packages that run Express on HTTP/2 add these properties.
    Object.assign(response, { _implicitHeader: () => response.writeHead(response.statusCode) });
    sessions(Object.assign(request, { res: response }) as never, response as never, () => {
      logIn(request as never);
      response.end('hello');
      hasSentEarly = response.stream.headersSent;
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => client.destroy());
  const stream = client.request();
  expect(await once(stream, 'response')).toHaveProperty('0.set-cookie');
  expect([await text(stream), hasSentEarly]).toEqual(['hello', false]);
});

test('Fastify saves before it redirects, and reports a failed save', async () => {
  const writes = observeWrites();
  const app = fastify({ forceCloseConnections: true });
  onTestFinished(() => app.close());
  await app.register(fastifyCookie).register(fastifySession, { ...options, store: sessionStore(kv) });
  app.get('/', (request, reply) => {
    writes.watch(request.socket);
    logIn(request);
    return reply.redirect('/');
  });
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  expect([(await visit(url)).status, writes.sent]).toEqual([302, [0]]);
  writes.failure = new Error('outage');
  expect((await visit(url)).status).toBe(500);
});
