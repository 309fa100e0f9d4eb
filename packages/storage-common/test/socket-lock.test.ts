import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { linkSync, mkdirSync, readdirSync, unlinkSync } from 'node:fs';
import { Server } from 'node:net';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { replaceCall } from '../../../tests/support/file-faults.js';
import { lockDirectory } from '../src/index.js';
import { lockWithSocketFile } from '../src/socket-lock.js';

// `lockWithSocketFile` alone stands for a process in another container, whose abstract socket is invisible here.

const inUse = { code: 'RAFT_STORAGE_IN_USE' };
let directory: string;

beforeEach((context) => {
  if (process.platform !== 'linux') context.skip('only Linux locks with a socket file');
  // This is too long for the address of a socket.
  directory = join(temporaryDirectory(), 'deep'.repeat(40));
  mkdirSync(directory);
  onTestFinished(() => void vi.unstubAllEnvs());
});

const sockets = () => readdirSync(directory).filter((name) => name !== 'LOCK');

function withoutFlock(): void {
  vi.stubEnv('RAFT_TEST_FLOCK', 'real');
  vi.stubEnv('PATH', directory);
}

/** Leaves a socket file without a listener, as a killed process does. */
async function crash(): Promise<void> {
  const release = await lockWithSocketFile(directory);
  linkSync(join(directory, sockets()[0]!), join(directory, 'LOCK-0123456789abcdef'));
  await release();
}

test('excludes another container without flock, and leaves no socket behind', async () => {
  withoutFlock();
  const warn = vi.fn();
  const release = await lockDirectory(directory, warn);
  await expect(lockWithSocketFile(directory)).rejects.toMatchObject(inUse);
  await release();
  expect([sockets(), warn.mock.calls]).toEqual([[], []]);
});

test('excludes a container that has flock', async () => {
  const release = await lockWithSocketFile(directory);
  await expect(lockDirectory(directory, () => {})).rejects.toMatchObject(inUse);
  await release();
});

test('deletes a stale socket when flock is available', async () => {
  await crash();
  const release = await lockDirectory(directory, () => {});
  expect(sockets()).toEqual([]);
  await release();
});

test('admits exactly one of several processes that find a stale socket', async () => {
  await crash();
  const results = await Promise.allSettled([1, 2, 3].map(() => lockWithSocketFile(directory)));
  const releases = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  for (const release of releases) await release();
  expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: inUse }, { reason: inUse }]);
  expect(sockets()).toEqual([]);
});

test('starts over if another process has deleted its socket as stale', async () => {
  let isDeleted = false;
  replaceCall('readdir', (readdir) => (path) => {
    const [own] = sockets();
    if (own !== undefined && !isDeleted) unlinkSync(join(directory, own));
    isDeleted ||= own !== undefined;
    return readdir(path) as never;
  });
  const release = await lockWithSocketFile(directory);
  await expect(lockWithSocketFile(directory)).rejects.toMatchObject(inUse);
  await release();
});

test('without the flock command, excludes and is excluded by a container that has it', async (context) => {
  const env = { ...process.env };
  if (spawnSync('flock', ['--version']).status !== 0) context.skip('requires the flock command');
  if (!process.getBuiltinModule('node:ffi')) context.skip('requires node:ffi');
  withoutFlock();
  const file = join(directory, 'LOCK');
  const other = spawn('flock', [file, 'sh', '-c', 'echo locked; cat'], { env });
  onTestFinished(() => void other.stdin.end());
  await once(other.stdout, 'data');
  await expect(lockDirectory(directory, () => {})).rejects.toMatchObject(inUse);
  other.stdin.end();
  await once(other, 'close');

  const isFree = () => spawnSync('flock', ['-n', file, 'true'], { env }).status === 0;
  const release = await lockDirectory(directory, () => {});
  const wasFree = isFree();
  await release();
  expect([wasFree, isFree()]).toEqual([false, true]);
});

test('warns if neither flock nor a socket file works', async () => {
  withoutFlock();
  const getBuiltinModule = vi.spyOn(process, 'getBuiltinModule').mockReturnValue(undefined);
  onTestFinished(() => getBuiltinModule.mockRestore());
  const listen = vi.spyOn(Server.prototype, 'listen');
  onTestFinished(() => listen.mockRestore());
  // The first call binds the abstract socket.
  listen.mockImplementationOnce(function (this: Server, ...args) {
    listen.mockImplementationOnce(() => {
      throw new Error('listen EOPNOTSUPP');
    });
    (args[1] as () => void)();
    return this;
  });
  const warn = vi.fn();
  const release = await lockDirectory(directory, warn);
  await release();
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/flock command is not installed.*EOPNOTSUPP.*util-linux$/)]]);
});
