import { expect, onTestFinished, test } from 'vitest';
import { joinCluster } from '../src/index.js';

const text = 'x'.repeat(200);

async function start() {
  const cluster = await joinCluster({ ephemeral: true, logger() {} });
  onTestFinished(() => cluster.close());
  return cluster;
}

test('a mirror keeps only the bytes of a changed key', async () => {
  const { kv } = await start();
  const mirror = await kv.mirror('m/');
  const name = `m/${text}`;
  await mirror.waitFor((await kv.set(name, text)).revision);
  const { key, value } = mirror.get(name)!;
  expect([key.buffer.byteLength, value.buffer.byteLength]).toEqual([202, 200]);
  expect(value).toEqual(Buffer.from(text));
});

test('results and changes do not keep the buffer pool of Node.js alive', async () => {
  const { kv, node } = await start();
  const { revision } = await kv.set('a', text);
  await kv.set('ab', text.repeat(10));
  const { items } = await kv.listPage('a');
  const values = [items[0]!.value, (await kv.get('a'))!.value];
  const answer = await node.read({ type: 'get', key: Buffer.from('a') });
  if (answer.type === 'get') values.push(answer.found!.value);
  for await (const change of kv.watch({ prefix: 'a' }, { from: revision })) {
    if (change.type === 'put') values.push(change.value);
    break;
  }
  expect(values).toEqual(Array(4).fill(Buffer.from(text)));
  for (const { buffer } of values) expect(buffer.byteLength).toBeLessThanOrEqual(8192);
});
