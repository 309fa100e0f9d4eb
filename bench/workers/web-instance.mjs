// One server of the web benchmark: the middleware of examples/express, on a cluster or on Redis.
import { once } from 'node:events';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import { serve } from '../../scripts/child.mjs';
import { addressOf, importFrom } from '../harness/processes.mjs';

/** @type {{ redis?: string, checkout?: string, discover: string[], listen: string, directory: string }} */
const { redis, checkout, ...joinOptions } = JSON.parse(process.argv[2]);

async function clusterStores() {
  const { joinCluster } = await importFrom('@raft/embedded', checkout);
  const { rateLimitStore } = await importFrom('@raft/adapters/express-rate-limit', checkout);
  const { sessionStore } = await importFrom('@raft/adapters/express-session', checkout);
  const cluster = await joinCluster(joinOptions);
  await cluster.ready({ timeoutMs: 60_000 });
  return { limits: rateLimitStore(cluster.kv, { prefix: 'rate/' }), sessions: sessionStore(cluster.kv) };
}

async function redisStores() {
  const { createClient } = await import('redis');
  const { RedisStore: LimitStore } = await import('rate-limit-redis');
  const { RedisStore: SessionStore } = await import('connect-redis');
  const client = await createClient({ url: `redis://${redis}` }).connect();
  return {
    limits: new LimitStore({ sendCommand: (...words) => client.sendCommand(words) }),
    sessions: new SessionStore({ client }),
  };
}

/** @param {import('express').Request} request */
const dataOf = (request) => /** @type {{ user?: string }} */ (request.session);

const { limits, sessions } = await (redis === undefined ? clusterStores() : redisStores());
const server = express()
  // The load generator counts failures, so do not print each one.
  .set('env', 'test')
  .set('trust proxy', 'loopback')
  .use(rateLimit({ store: limits, limit: 1e9 }))
  .use(
    session({
      store: sessions,
      secret: 'benchmark',
      resave: false,
      saveUninitialized: false,
      cookie: { maxAge: 1_800_000 },
    }),
  )
  .get('/login', (request, response, next) => {
    dataOf(request).user = 'ada';
    request.session.save((error) => (error ? next(error) : response.json({})));
  })
  .get('/me', (request, response) => {
    const { user } = dataOf(request);
    response.status(user === undefined ? 401 : 200).json({ user });
  })
  .listen(0, '127.0.0.1');
await once(server, 'listening');

export const commands = { address: () => addressOf(server) };
serve(commands);
