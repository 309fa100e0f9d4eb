import { setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test('viewers follow their room through a rolling deploy and a leader crash, and never go backward', async () => {
  const { port, launch } = await prepareExample('rooms/server.ts');
  async function start(id: number) {
    const program = launch('server', [`${id}`]);
    await program.says(/serving http/);
    return program;
  }
  const instances = await Promise.all([1, 2, 3].map(start));
  const viewers = [1, 2, 3].map((id) => launch('viewer', ['lobby', `${id}`]));
  const elsewhere = launch('viewer', ['empty']);
  const totalsOf = (viewer: typeof elsewhere) =>
    [...viewer.output().matchAll(/"total":(\d+),/g)].map((match) => Number(match[1]));

  let total = 0;
  async function post(id: number) {
    const request = { method: 'POST', body: 'hello', headers: { connection: 'close' } };
    const response = await fetch(`http://127.0.0.1:${port + 100 + id}/rooms/lobby`, request);
    expect(await response.text()).toBe(`{"total":${++total}}`);
  }
  const caughtUp = () =>
    expect
      .poll(() => viewers.map((viewer) => totalsOf(viewer).at(-1)), { timeout: 60_000 })
      .toEqual([total, total, total]);

  async function replace(id: number, signal: 'SIGTERM' | 'SIGKILL') {
    const old = instances[id - 1] ?? expect.unreachable();
    old.kill(signal);
    const replaced = old.ended.then(async () => (instances[id - 1] = await start(id)));
    do await post((id % 3) + 1);
    while (!(await Promise.race([replaced, sleep(20, false)])));
    await caughtUp();
    return old.ended;
  }

  await caughtUp();
  for (const id of [1, 2, 3]) expect(await replace(id, 'SIGTERM')).toMatchObject({ code: 0 });

  const peers = [1, 2, 3].map((id) => `127.0.0.1:${port + id}`);
  const client = new KvClient({ peers, connector: tcpConnector() });
  onTestFinished(() => client.close());
  const leader = await vi.waitUntil(async () => {
    const statuses = await Promise.all(peers.map((peer) => client.status(peer)));
    return statuses.findIndex(({ role }) => role === 'leader') + 1;
  }, 60_000);
  await replace(leader, 'SIGKILL');

  for (const totals of viewers.map(totalsOf)) expect(totals).toEqual(totals.toSorted((a, b) => a - b));
  expect(new Set(totalsOf(elsewhere))).toEqual(new Set([0]));
});
