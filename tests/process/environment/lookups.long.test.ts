import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runInOwnNetwork } from '../support/own-network.js';

/** The name server resolves near.example, ignores queries for "dead" names, and returns NXDOMAIN for the rest. */
const program = `
  import { createSocket } from 'node:dgram';
  import { once } from 'node:events';
  import { promisify } from 'node:util';
  import { lookupHost } from ${JSON.stringify(new URL('../../../packages/net/dist/internal.js', import.meta.url).href)};
  const server = createSocket('udp4', (query, { port, address }) => {
    if (query.includes('dead')) return;
    const end = query.indexOf(0, 12) + 5;
    const isKnown = query.includes('near\\x07example') && query[end - 3] === 1;
    const head = [query[0], query[1], 0x81, isKnown ? 0x80 : 0x83, 0, 1, 0, Number(isKnown), 0, 0, 0, 0];
    const record = isKnown ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, 127, 0, 0, 9] : [];
    server.send(Buffer.from([...head, ...query.subarray(12, end), ...record]), port, address);
  });
  await once(server.bind(53, '127.0.0.1'), 'listening');
  const find = (name) => promisify(lookupHost)(name, {});
  const dead = ['dead-1.test', 'dead-2.test', 'dead-3.test'].map(find);
  console.log(String(await Promise.race([Promise.all(['listed.test', 'near'].map(find)), ...dead])));
  // A normal exit would wait for the blocked lookup threads.
  process.kill(process.pid, 'SIGKILL');`;

test('resolves names from the hosts file and search domains while other lookups block the system resolver', async (context) => {
  expect(await runInOwnNetwork(context, program)).toEqual({ stdout: '127.0.0.8,127.0.0.9\n', stderr: '' });
});

test('raft-client exits without waiting for a name server that does not respond', async (context) => {
  const client = fileURLToPath(new URL('../../../apps/client/dist/main.js', import.meta.url));
  const source = `
    import { spawnSync } from 'node:child_process';
    import { createSocket } from 'node:dgram';
    import { once } from 'node:events';
    await once(createSocket('udp4').bind(53, '127.0.0.1').unref(), 'listening');
    const args = [${JSON.stringify(client)}, 'get', 'k', '--peers', 'dead.test.:1', '--transport', 'tcp', '--timeout', '300'];
    const { status, stderr } = spawnSync(process.execPath, args, { env: {}, timeout: 60_000, killSignal: 'SIGKILL' });
    console.log(status, String(stderr));`;
  expect((await runInOwnNetwork(context, source)).stdout).toMatch(/^1 raft-client: .*dead\.test/);
});
