import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test('serves HTTP and Raft on one port', { timeout: 300_000 }, async () => {
  const { port, start } = await prepareExample('attach/server.ts');
  const nodes = ['1', '2', '3'].map((id) => start(id));
  await Promise.any(nodes.map((node) => node.says(/^leader in term/m, 60_000)));
  const call = async (id: number, method: string) => (await fetch(`http://127.0.0.1:${port + id}`, { method })).text();
  for (const id of [1, 2, 3]) expect(await call(id, 'POST')).toBe(`you are visitor ${id}\n`);
  // A local read sees the writes that this node has acknowledged.
  expect(await call(3, 'GET')).toBe('3 visitors so far\n');
  for (const { kill } of nodes) kill('SIGTERM');
  for (const { ended } of nodes) expect(await ended).toMatchObject({ code: 0, stderr: '' });
});
