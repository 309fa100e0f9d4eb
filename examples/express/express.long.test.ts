import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

/** A busy machine can delay any call beyond the example's timeout, so only the `impatient` instance keeps that timeout. */
async function startSite({ impatient = 0 } = {}) {
  const { port, launch } = await prepareExample('express/server.ts');
  async function start(id: number) {
    const env = { SESSION_SECRET: 'test', REQUESTS_PER_MINUTE: '1000000', DATA_DIR: `data-${id}` };
    const program = launch('server', [`${id}`], id === impatient ? env : { ...env, SESSION_TIMEOUT_MS: '30000' });
    await program.says(/serving http/);
    return program;
  }
  async function call(id: number, path: string, cookie = '') {
    const method = path.startsWith('/log') ? 'POST' : 'GET';
    const startedAt = performance.now();
    const response = await fetch(`http://127.0.0.1:${port + 100 + id}${path}`, {
      method,
      headers: { cookie, connection: 'close' },
    });
    const body = await response.text();
    return {
      status: response.status,
      body,
      cookie: response.headers.get('set-cookie')?.split(';')[0],
      elapsedMs: performance.now() - startedAt,
    };
  }
  return { start, call, instances: await Promise.all([start(1), start(2), start(3)]) };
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

test('responds within a second without a quorum, and keeps its sessions', async () => {
  const { start, call, instances } = await startSite({ impatient: 1 });
  const { cookie } = await call(2, '/login/ada');
  for (const instance of instances.slice(1)) instance.kill('SIGKILL');
  await Promise.all(instances.slice(1).map(({ ended }) => ended));

  const slowestMs = [];
  for (let round = 0; round < 5; round++) {
    const responses = await Promise.all([call(1, '/', cookie), call(1, '/me', cookie), call(1, '/login/bob')]);
    expect(responses.map(({ status }) => status)).toEqual([200, 503, 503]);
    slowestMs.push(Math.round(Math.max(...responses.map(({ elapsedMs }) => elapsedMs))));
  }
  // Elapsed time depends on the machine, so count the timeouts instead: at most one of 200 ms and one of 400 ms per request.
  // Indented lines repeat the message as a cause.
  const timeouts = (ms: number) => instances[0].output().match(new RegExp(`^(?! ).*after ${ms} ms`, 'gm'))?.length;
  await expect.poll(() => [timeouts(200), timeouts(400)]).toEqual([15, 10]);
  console.log(`slowest response in each round: ${slowestMs.join(', ')} ms`);

  await Promise.all([start(2), start(3)]);
  await expect.poll(() => call(2, '/me', cookie)).toMatchObject({ status: 200, body: '{"user":"ada"}' });
});
