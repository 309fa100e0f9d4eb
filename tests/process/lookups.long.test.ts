import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import type { TestContext } from 'vitest';

/** The name server resolves near.example, ignores queries for "dead" names, and returns NXDOMAIN for the rest. */
const program = `
  import { createSocket } from 'node:dgram';
  import { once } from 'node:events';
  import { promisify } from 'node:util';
  import { lookupHost } from ${JSON.stringify(new URL('../../packages/net/dist/internal.js', import.meta.url).href)};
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

/** Runs a module in a private network namespace, with a name server on loopback and lookups that time out after 150 seconds. */
function runInOwnNetwork(context: TestContext, source: string): { stdout: string; stderr: string } {
  if (spawnSync('unshare', ['-nm', 'ip', 'link', 'set', 'lo', 'up']).status !== 0) {
    context.skip('needs root, unshare and iproute2 to create network and mount namespaces');
  }
  const cwd = mkdtempSync(join(tmpdir(), 'raft-lookups-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'hosts'), '# 127.0.0.7 listed.test\n127.0.0.8\tother Listed.test # a comment\r\n');
  writeFileSync(join(cwd, 'resolv'), 'nameserver 127.0.0.1\nsearch test example\noptions timeout:30 attempts:5\n');
  const setUp = 'ip link set lo up && mount --bind hosts /etc/hosts && mount --bind resolv /etc/resolv.conf';
  const args = ['-nm', 'sh', '-c', `${setUp} && exec "$0" --input-type=module --eval "$1"`, process.execPath, source];
  const { stdout, stderr } = spawnSync('unshare', args, { cwd, encoding: 'utf8', timeout: 90_000 });
  return { stdout, stderr };
}

test('resolves names from the hosts file and search domains while other lookups block the system resolver', (context) => {
  expect(runInOwnNetwork(context, program)).toEqual({ stdout: '127.0.0.8,127.0.0.9\n', stderr: '' });
});

test('raft-client exits without waiting for a name server that does not respond', (context) => {
  const client = fileURLToPath(new URL('../../apps/client/dist/main.js', import.meta.url));
  const source = `
    import { spawnSync } from 'node:child_process';
    import { createSocket } from 'node:dgram';
    import { once } from 'node:events';
    await once(createSocket('udp4').bind(53, '127.0.0.1').unref(), 'listening');
    const args = [${JSON.stringify(client)}, 'get', 'k', '--peers', 'dead.test.:1', '--transport', 'tcp', '--timeout', '300'];
    const { status, stderr } = spawnSync(process.execPath, args, { env: {}, timeout: 60_000, killSignal: 'SIGKILL' });
    console.log(status, String(stderr));`;
  expect(runInOwnNetwork(context, source).stdout).toMatch(/^1 raft-client: .*dead\.test/);
});
