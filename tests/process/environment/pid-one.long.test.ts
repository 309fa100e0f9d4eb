import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, test } from 'vitest';
import type { TestContext } from 'vitest';
import { root } from '../../repo/files.js';
import { freeBasePort } from '../../support/ports.js';
import { launch } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

const namespace = ['--map-root-user', '--pid', '--kill-child'];
const hasNamespaces = spawnSync('unshare', [...namespace, 'true']).status === 0;
const directory = mkdtempSync(join(tmpdir(), 'raft-pid-one-'));
afterAll(() => rmSync(directory, { recursive: true }));

/**
 * Starts a command as PID 1 of a new PID namespace, after the script `preload`. `signal` sends a signal from outside
 * the namespace, as a container engine does.
 */
async function startAsPidOne(
  context: TestContext,
  program: string,
  args: readonly string[],
  preload = '',
): Promise<RunningProgram & { signal(name: NodeJS.Signals): void }> {
  if (!hasNamespaces) context.skip('needs unshare and permission to create PID namespaces');
  // /proc still belongs to the outer namespace.
  const script = `import fs from 'node:fs'; console.log('pid', process.pid, fs.readlinkSync('/proc/self')); ${preload}`;
  const node = [process.execPath, `--import=data:text/javascript,${encodeURIComponent(script)}`, join(root, program)];
  const command = ['-c', 'ulimit -c 0 && exec "$@"', 'sh', 'unshare', ...namespace, ...node, ...args];
  const running = launch('sh', command, { env: { UV_THREADPOOL_SIZE: '1', NO_COLOR: '1' } });
  context.onTestFinished(() => running.kill('SIGKILL'));
  const [, pid] = await running.says(/pid 1 (\d+)/);
  return { ...running, signal: (name) => void process.kill(Number(pid), name) };
}

const server = 'apps/server/dist/main.js';
const client = 'apps/client/dist/main.js';
const serverFlags = (name: string): string[] => [
  ...'--id 1 --peers 1=127.0.0.1:7001 --transport inmemory --storage simplefile'.split(' '),
  `--data=${join(directory, name)}`,
];

test.concurrent('a server whose disk hangs exits after the shutdown timeout', async (context) => {
  // Opening a FIFO that has no writer blocks the only I/O thread forever.
  const fifo = join(directory, 'fifo');
  if (hasNamespaces) execFileSync('mkfifo', [fifo]);
  const hang = `process.on('SIGTERM', () => fs.open(${JSON.stringify(fifo)}, () => {}));`;
  const running = await startAsPidOne(context, server, serverFlags('hung'), hang);
  await running.says(/"event":"up"/);
  running.signal('SIGTERM');
  const { code, stderr } = await running.ended;
  context.expect(stderr).toContain('forcing exit');
  context.expect(code).toBe(137);
});

test.concurrent('a healthy server still shuts down gracefully', async (context) => {
  const running = await startAsPidOne(context, server, serverFlags('healthy'));
  await running.says(/"event":"up"/);
  running.signal('SIGTERM');
  context.expect((await running.ended).code).toBe(0);
});

test.concurrent.for([
  { command: 'get', signal: 'SIGTERM', code: 143 },
  { command: 'get', signal: 'SIGINT', code: 130 },
  // This command handles the signal itself.
  { command: 'watch', signal: 'SIGTERM', code: 0 },
] as const)('raft-client $command exits with $code on $signal', async ({ command, signal, code }, context) => {
  const args = [command, 'key', `--peers=127.0.0.1:${await freeBasePort()}`, '--transport=tcp', '--timeout=60000'];
  const announce = `import net from 'node:net'; const { connect } = net.Socket.prototype;
    net.Socket.prototype.connect = function (...args) { console.log('connecting'); return connect.apply(this, args); };`;
  const running = await startAsPidOne(context, client, args, announce);
  await running.says(/connecting/);
  running.signal(signal);
  context.expect((await running.ended).code).toBe(code);
});
