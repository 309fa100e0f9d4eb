// node writing-app.mjs CHECKOUT ROLE OPTIONS
// An application that keeps writing new keys with the given release, and prints each key once it is acknowledged.
// ROLE is `member` for `joinCluster`, or the transport of a remote client. A failed write ends the process.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const [checkout, role, json] = process.argv.slice(2);
const options = JSON.parse(json);
const load = (name) => import(`${checkout}/packages/${name}/dist/index.js`);
const limits = { timeoutMs: 60_000 };

async function open() {
  if (role === 'member') {
    const cluster = await (await load('embedded')).joinCluster(options);
    await cluster.ready(limits);
    return cluster;
  }
  const [{ KvClient }, transport] = await Promise.all([load('kv'), load(`transport-${role}`)]);
  const kv = new KvClient({ ...options, connector: transport[`${role}Connector`]() });
  return { kv, close: () => kv.close() };
}

const cluster = await open();
const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort());

async function write() {
  while (!stopping.signal.aborted) {
    const key = `load/${randomUUID()}`;
    await cluster.kv.set(key, 'value', limits);
    console.log(key);
    await sleep(50);
  }
}
await Promise.all([write(), write()]);
await cluster.close();
