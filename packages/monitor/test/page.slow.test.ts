import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { request } from './support.js';

skipStalls();

/** Uses the built package, because only that contains the page. The end of stdin stops the node and the server. */
const application = `
  import { createServer } from 'node:http';
  import { defineStateMachine, startNode } from '@raft/core';
  import { monitor } from '@raft/monitor';
  import { memoryStorage } from '@raft/storage-memory';
  import { memoryNetwork } from '@raft/transport-memory';
  const stateMachine = defineStateMachine({ initial: {}, commands: {}, queries: {} })();
  const node = await startNode({ id: '1', bootstrap: { 1: '1' }, storage: memoryStorage(), transport: memoryNetwork().transport, stateMachine });
  const server = createServer(monitor(node)).listen(0, '127.0.0.1', () => console.log(server.address().port));
  process.stdin.resume().on('end', () => node.stop().then(() => server.close()));
`;

async function start() {
  const child = spawn(process.execPath, ['--input-type=module', '-e', application], {
    cwd: import.meta.dirname,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill());
  const [port] = (await once(child.stdout, 'data')) as [Buffer];
  return { child, address: `127.0.0.1:${Number(port)}` };
}

it('compresses the page only for clients that accept gzip', async () => {
  const { address } = await start();
  const cases = {
    '': undefined,
    br: undefined,
    'gzip;q=0': undefined,
    '*, gzip; q=0.0': undefined,
    'identity, gzip;q=0.5': undefined,
    'deflate, GZIP': 'gzip',
    '*': 'gzip',
  };
  for (const [accepted, encoding] of Object.entries(cases)) {
    const response = await request(address, '/', accepted === '' ? {} : { 'accept-encoding': accepted });
    const { vary, 'content-encoding': actual } = response.headers;
    expect([accepted, actual, vary]).toEqual([accepted, encoding, 'Accept-Encoding']);
    const body = await buffer(response);
    expect(String(encoding === undefined ? body : gunzipSync(body))).toContain('<html data-live ');
  }
});

it('lets the process exit after the node stops, even with a viewer and after a scrape', async () => {
  const { address, child } = await start();
  await (await request(address, '/metrics')).toArray();
  (await request(address, '/events')).resume();
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});
