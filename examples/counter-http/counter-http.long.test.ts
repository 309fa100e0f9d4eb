import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test(
  'three processes share a counter, and a client is told when the outcome is unknown',
  { timeout: 300_000 },
  async () => {
    const { port, start } = await prepareExample('counter-http/server.ts');
    const ids = ['1', '2', '3'] as const;
    const call = async (id: string, method: string) => {
      const response = await fetch(`http://127.0.0.1:${port + 100 + Number(id)}`, { method });
      return `${response.status} ${(await response.text()).trim()}`;
    };
    const startAll = async () => {
      const nodes = ids.map((id) => ({ id, ...start(id) }));
      await Promise.all(nodes.map((node) => node.says(/is ready/)));
      await Promise.any(nodes.map((node) => node.says(/^leader in term/m)));
      return nodes;
    };

    const nodes = await startAll();
    for (const [at, id] of ids.entries()) expect(await call(id, 'POST')).toBe(`200 ${at + 1}`);
    for (const id of ids) expect(await call(id, 'GET')).toBe('200 3');
    expect(await call('1', 'PUT')).toMatch(/^405/);

    const roleOf = (node: (typeof nodes)[0]) => [...node.output().matchAll(/^(\w+) in term/gm)].at(-1)?.[1];
    const leader = nodes.find((node) => roleOf(node) === 'leader') ?? expect.fail('no leader');
    const followers = nodes.filter((node) => node !== leader);
    for (const { kill } of followers) kill('SIGSTOP');
    expect(await call(leader.id, 'POST')).toMatch(/^504 .*may or may not have been applied/);
    // The leader has stepped down by now, so it no longer appends commands.
    expect(await call(leader.id, 'POST')).toMatch(/^503/);
    for (const { kill } of followers) kill('SIGCONT');
    // A busy machine may take several elections.
    await expect.poll(() => call('1', 'GET')).toMatch(/^200/);
    const count = await call('1', 'GET');
    expect(['200 3', '200 4']).toContain(count);

    for (const { kill } of nodes) kill('SIGTERM');
    for (const { ended } of nodes) expect(await ended).toMatchObject({ code: 0, stderr: '' });
    await startAll();
    expect(await call('2', 'GET')).toBe(count);
  },
);
