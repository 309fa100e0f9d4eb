// Serves a member's commands over HTTP. The IPC channel of scripts/child.mjs does not reach a process under Wine.
import { sessionStore } from '@raft/adapters/express-session';
import express from 'express';
import session from 'express-session';
import { startMember } from './member.mjs';

const { cluster, commands } = await startMember(
  process.env.THREAD === 'true' ? { thread: true, stateMachine: new URL('machine.mjs', import.meta.url) } : {},
);
const store = sessionStore(cluster.kv, { timeoutMs: 60_000 });

const server = express()
  .use(session({ store, secret: 'test', resave: false, saveUninitialized: false }))
  .get('/login', (request, response) => {
    request.session.user = 'ada';
    response.redirect('/user');
  })
  .get('/user', (request, response) => response.json({ result: request.session.user }))
  .get('/close', (_, response, next) => {
    response.once('finish', () => server.close());
    cluster.close().then(() => response.json({}), next);
  })
  .get('/:command', ({ params, query }, response, next) => {
    commands[params.command](query.argument).then((result) => response.json({ result }), next);
  })
  .listen(Number(process.env.PORT), '127.0.0.1');
