import { setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

const slowPages = { NODE_OPTIONS: `--import ${new URL('../../tests/support/slow-pages.mjs', import.meta.url).href}` };

async function startSite(settings: Record<string, string> = {}) {
  const { port, launch } = await prepareExample('express/server.ts');
  async function start(id: number) {
    const env = { SESSION_SECRET: 'test', REQUESTS_PER_MINUTE: '1000000', DATA_DIR: `data-${id}` };
    const program = launch('server', [`${id}`], { ...env, ...settings });
    await program.says(/serving http/);
    return program;
  }
  async function call(id: number, path: string, cookie = '') {
    const method = path.startsWith('/log') ? 'POST' : 'GET';
    const response = await fetch(`http://127.0.0.1:${port + 100 + id}${path}`, {
      method,
      headers: { cookie, connection: 'close' },
    });
    const body = await response.text();
    return {
      status: response.status,
      body,
      cookie: response.headers.get('set-cookie')?.split(';')[0],
    };
  }
  const peers = [1, 2, 3].map((id) => `127.0.0.1:${port + id}`);
  const client = new KvClient({ peers, connector: tcpConnector() });
  onTestFinished(() => client.close());
  const leader = () =>
    vi.waitUntil(async () => {
      const statuses = await Promise.all(peers.map((peer) => client.status(peer)));
      return statuses.findIndex(({ role }) => role === 'leader') + 1;
    }, 60_000);
  return { start, call, leader, instances: await Promise.all([start(1), start(2), start(3)]) };
}

test('rolling deploys fail no request and lose no session', async () => {
  const { start, call, instances } = await startSite();
  const all = [...instances];
  const cookies: (string | undefined)[] = [];
  const expectSession = async (id: number, user: number) =>
    expect(await call(id, '/me', cookies[user])).toMatchObject({ status: 200, body: `{"user":"${user}"}` });

  async function replace(id: number, release: number) {
    const old = all.at(-3) ?? expect.unreachable();
    old.kill(release === 1 ? 'SIGTERM' : 'SIGINT');
    expect((await old.ended).code).toBe(0);
    all.push(await start(id));
    return true;
  }

  for (const release of [1, 2]) {
    for (const id of [1, 2, 3]) {
      const replaced = replace(id, release);
      // Like a load balancer, send the traffic to the other two instances.
      do {
        const login = await call((id % 3) + 1, `/login/${cookies.length}`);
        expect(login.status).toBe(204);
        cookies.push(login.cookie);
        await expectSession(((id + 1) % 3) + 1, cookies.length - 1);
      } while (!(await Promise.race([replaced, sleep(20, false)])));
    }
  }
  for (const user of cookies.keys()) await expectSession((user % 3) + 1, user);
  await Promise.any(all.slice(-3).map((instance) => instance.says(/sending the report/)));
});

test.each([
  ['every instance stays up', undefined],
  ['the leader is stopped', 'SIGTERM'],
  ['the leader crashes', 'SIGKILL'],
] as const)('under overload, no request fails and the limit is exact if %s', async (_, signal) => {
  const { call, leader, instances } = await startSite({ ...slowPages, REQUESTS_PER_MINUTE: '301' });
  const { cookie } = await call(1, '/login/ada');
  const victim = await leader();
  const live = [1, 2, 3].filter((id) => signal === undefined || id !== victim);
  const counts: Record<number, number> = {};
  let responses = 0;
  await Promise.all(
    Array.from({ length: 150 }, async (_unused, connection) => {
      for (let request = 0; request < 4; request++) {
        const { status } = await call(live[connection % live.length] ?? 0, '/me', cookie);
        counts[status] = (counts[status] ?? 0) + 1;
        if (++responses === 20 && signal !== undefined) instances[victim - 1]?.kill(signal);
      }
    }),
  );
  expect(counts).toEqual({ 200: 300, 429: 300 });
});

test('limits requests per instance without a quorum, and keeps its sessions', async () => {
  const { start, call, instances } = await startSite({ REQUESTS_PER_MINUTE: '20' });
  const { cookie } = await call(2, '/login/ada');
  for (const instance of instances.slice(1)) instance.kill('SIGKILL');
  await Promise.all(instances.slice(1).map(({ ended }) => ended));

  const responses = await Promise.all([call(1, '/', cookie), call(1, '/me', cookie), call(1, '/login/bob')]);
  expect(responses.map(({ status }) => status)).toEqual([200, 503, 503]);
  const burst = await Promise.all(Array.from({ length: 30 }, () => call(1, '/')));
  expect(burst.filter(({ status }) => status === 200)).toHaveLength(17);
  await instances[0].says(/no leader has been reachable/);
  expect(instances[0].output()).not.toContain('timed out after 30000 ms');

  await Promise.all([start(2), start(3)]);
  expect(await call(2, '/me', cookie)).toMatchObject({ status: 200, body: '{"user":"ada"}' });
});
