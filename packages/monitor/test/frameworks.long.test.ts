import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

test.each([
  {
    name: 'Fastify',
    create: `import Fastify from 'fastify';
      const app = Fastify();
      app.addHook('preHandler', async ({ query }, reply) => query.deny && reply.code(401).send());`,
    listen: `console.log(await app.listen({ host: '127.0.0.1', port: 0 }));
      const server = app;`,
  },
  {
    name: 'Hono',
    create: `import { serve } from '@hono/node-server';
      import { Hono } from 'hono';
      import { secureHeaders } from 'hono/secure-headers';
      const app = new Hono();
      app.use(secureHeaders(), (c, next) => (c.req.query('deny') ? c.text('', 401) : next()));`,
    listen: `const options = { fetch: app.fetch, overrideGlobalObjects: false, hostname: '127.0.0.1', port: 0 };
      const server = serve(options, ({ port }) => console.log('http://127.0.0.1:' + port));`,
  },
])("the README's recipe mounts the monitor in $name", async ({ name, create, listen }) => {
  const recipe = /```js\n(.*?)```/s.exec(readme.split(`### ${name}\n`)[1]!)![1]!;
  const source = `import { joinCluster } from '@raft/embedded';
    import { monitor } from '@raft/monitor';
    const cluster = await joinCluster({ ephemeral: true, logger() {} });
    await cluster.ready();
    ${create}
    ${recipe}
    ${listen}
    process.stdin.resume().on('end', () => server.close(() => cluster.close()));`;
  const cwd = new URL('..', import.meta.url);
  const child = spawn(process.execPath, ['--input-type=module', '--eval', source], { cwd });
  onTestFinished(() => void child.kill('SIGKILL'));
  const errors = text(child.stderr);
  const origin = String(await Promise.race([once(child.stdout, 'data'), errors])).trim();
  const get = async (path: string, method = 'GET') => fetch(`${origin}/admin/raft${path}`, { method });

  for (const path of ['', '/', '?from=menu']) expect(await (await get(path)).text()).toContain('<html data-live');
  expect(await (await get('/status')).json()).toMatchObject({ role: 'leader' });
  expect(await (await get('/metrics')).text()).toContain('raft_kv_locks');
  expect((await get('/readyz', 'HEAD')).status).toBe(200);
  expect((await get('/unknown', 'HEAD')).status).toBe(404);
  expect((await get('/status', 'POST')).status).toBe(404);
  expect((await get('/status?deny=1')).status).toBe(401);

  // An open event stream must not keep the server from closing.
  const events = await get('/events');
  child.stdin.end();
  expect(await events.text()).toMatch(/^data: .*"store"/);
  expect(await errors).toBe('');
});
