// One of three web servers that share their sessions, a rate limit and a cron job.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { rateLimitStore } from '@raft/adapters/express-rate-limit';
import { sessionStore } from '@raft/adapters/express-session';
import { RaftError } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import express, { type NextFunction, type Request, type Response } from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';

declare module 'express-session' {
  interface SessionData {
    user: string;
  }
}

const instance = Number(process.argv[2] ?? 1);
const port = Number(process.env['PORT'] ?? 7000);
const secret = process.env['SESSION_SECRET'];
if (secret === undefined) throw new Error('set SESSION_SECRET to the same value on every instance');

const cluster = await joinCluster({
  // In production, this is one DNS name that resolves to every instance.
  discover: [1, 2, 3].map((offset) => `127.0.0.1:${port + offset}`),
  listen: `127.0.0.1:${port + instance}`,
  directory: process.env['DATA_DIR'] ?? `.data/${instance}`,
});
cluster.cron('report', '*/2 * * * * *', ({ scheduledAt }) => console.log('sending the report for', scheduledAt));

let hasStarted = false;
const app = express();
// The number of proxies in front of this server. Without it, their clients would share one rate limit.
app.set('trust proxy', Number(process.env['PROXIES'] ?? 0));
app.get('/ready', (_request, response) => void response.sendStatus(hasStarted ? 200 : 503));
app.use(
  rateLimit({
    store: rateLimitStore(cluster.kv, { prefix: 'rate/all/', localFallback: true }), // count per instance during an outage
    limit: Number(process.env['REQUESTS_PER_MINUTE'] ?? 100),
  }),
);
// This route comes before the session middleware, so it works without a quorum.
app.get('/', (_request, response) => void response.send('hello'));

app.use(
  session({
    store: sessionStore(cluster.kv),
    secret,
    resave: false,
    saveUninitialized: false,
    cookie: { maxAge: 1_800_000, sameSite: 'lax' },
  }),
);
// A real application checks a password here.
app.post('/login/:user', (request, response, next) => {
  request.session.regenerate((error: unknown) => {
    if (error) return next(error);
    request.session.user = request.params.user;
    // The automatic save happens after the status is sent, which is too late to report a failure.
    request.session.save((failure: unknown) => (failure ? next(failure) : response.sendStatus(204)));
  });
});
app.get(
  '/me',
  ({ session: { user } }, response) => void response.status(user === undefined ? 401 : 200).json({ user }),
);
app.post('/logout', (request, response, next) => {
  request.session.destroy((error: unknown) => (error ? next(error) : response.sendStatus(204)));
});

app.use((error: unknown, request: Request, response: Response, next: NextFunction) => {
  if (!(error instanceof RaftError)) return next(error);
  console.warn(error.message);
  // Otherwise express-session would try to save the session, and fail again.
  Reflect.deleteProperty(request, 'session');
  if (!response.headersSent) response.sendStatus(503);
});

const server = app.listen(port + 100 + instance, '127.0.0.1');

async function stop(): Promise<void> {
  // Requests in flight need the cluster, so give them up to 10 s before the handover.
  await Promise.race([once(server.close(), 'close'), sleep(10_000, undefined, { ref: false })]);
  await cluster.close();
  server.closeAllConnections();
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop());

await cluster.ready({ timeoutMs: 30_000 }).catch((error: unknown) => console.warn(String(error)));
hasStarted = true;
console.log(`serving http://127.0.0.1:${port + 100 + instance}`);
