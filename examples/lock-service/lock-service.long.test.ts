import { expect, onTestFinished, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test(
  'a lock passes on when its holder disconnects, dies or pauses, and old tokens cannot write',
  { timeout: 300_000 },
  async () => {
    const { port, start } = await prepareExample('lock-service/server.ts');
    const servers = ['1', '2', '3'].map((id) => start(id));
    await Promise.all(servers.map((server) => server.says(/is ready/)));
    const url = (id: number, query = ''): string => `http://127.0.0.1:${port + 100 + id}/door${query}`;
    await expect.poll(async () => (await fetch(url(1))).status).toBe(200);

    async function acquire(id: number): Promise<{ token: number; release(): void; ended(): Promise<unknown> }> {
      const connection = new AbortController();
      onTestFinished(() => connection.abort());
      const response = await fetch(url(id), { method: 'POST', signal: connection.signal });
      expect(response.status).toBe(200);
      const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
      const token = Number((await reader.read()).value);
      return { token, release: () => connection.abort(), ended: () => reader.read() };
    }
    const write = async (id: number, token: number): Promise<number> =>
      (await fetch(url(id, `?token=${token}&value=by-${token}`), { method: 'PUT' })).status;

    const first = await acquire(1);
    const waiting = acquire(2);
    expect(await write(3, first.token)).toBe(200);
    expect(await Promise.race([waiting, Promise.resolve('still waiting')])).toBe('still waiting');
    first.release();
    const second = await waiting;
    expect([await write(3, first.token), await write(3, second.token)]).toEqual([409, 200]);

    servers[1]!.kill('SIGSTOP');
    const third = await acquire(3);
    servers[1]!.kill('SIGCONT');
    await second.ended();
    expect([await write(2, second.token), await write(2, third.token)]).toEqual([409, 200]);

    servers[2]!.kill('SIGKILL');
    const fourth = await acquire(1);
    expect(await write(1, third.token)).toBe(409);
    expect(await (await fetch(url(2))).text()).toBe(`by-${third.token}`);
    const tokens = [first, second, third, fourth].map(({ token }) => token);
    expect(tokens).toEqual([...new Set(tokens)].toSorted((a, b) => a - b));

    servers[0]!.kill('SIGTERM');
    expect((await servers[0]!.ended).code).toBe(0);
  },
);
