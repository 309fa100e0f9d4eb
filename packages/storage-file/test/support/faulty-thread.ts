import assert from 'node:assert/strict';
import { ioProgram } from '../../src/disk/io-program.js';
import { IoThread } from '../../src/disk/io-thread.js';

/** `short` writes half of the bytes, and `exit` ends the thread instead of making the call. */
export type ThreadFault = 'EIO' | 'ENOSPC' | 'short' | 'exit';

/** Wraps the thread's `fs` functions. The test controls it through a `readdir` call with a special path. */
const injector = `{
  const fs = process.getBuiltinModule('node:fs');
  let left = 0, fault;
  for (const name of ['open', 'read', 'write', 'fsync', 'fdatasync', 'fstat', 'rename', 'unlink', 'readdir']) {
    const real = fs[name + 'Sync'];
    fs[name + 'Sync'] = (...args) => {
      if (String(args[0]).startsWith('fault ')) {
        const before = left;
        [, left, fault] = args[0].split(' ');
        return [String(before)];
      }
      if (--left !== 0) return real(...args);
      if (fault === 'exit') process.exit(1);
      if (fault !== 'short') throw Object.assign(new Error(fault + ': ' + name), { code: fault, syscall: name });
      if (name === 'write') args[3] >>= 1;
      return real(...args);
    };
  }
}`;

export const startFaultyThread = (): Promise<IoThread> => IoThread.start(injector + ioProgram);

/** Makes the `at`-th system call from now fail, or none if `at` is 0. Returns whether the previous fault occurred. */
export async function failAt(thread: IoThread, at: number, fault: ThreadFault): Promise<boolean> {
  const [left] = await thread.call('readdir', `fault ${at} ${fault}`);
  return Number(left) <= 0;
}

export async function stopThread(thread: IoThread): Promise<void> {
  if (thread.isStopped) return;
  await failAt(thread, 1, 'exit');
  await assert.rejects(thread.call('readdir', '.'), /the I\/O thread stopped/);
}
