import { close } from 'node:fs';
import { open, readdir, rename, stat, statfs, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { Calls, SystemCalls } from './system-calls.js';

/** The pool uses file handles, because Node.js's permission model does not support fsync on a bare descriptor. */
const handles = new Map<number, FileHandle>();

const calls: { [Name in keyof Calls]: (...args: Parameters<Calls[Name]>) => Promise<ReturnType<Calls[Name]>> } = {
  async open(path, flags, mode) {
    const handle = await open(path, flags, mode);
    handles.set(handle.fd, handle);
    return handle.fd;
  },
  close(fd) {
    const handle = handles.get(fd);
    handles.delete(fd);
    // A descriptor without a handle was opened by the I/O thread.
    return handle?.close() ?? promisify(close)(fd);
  },
  fsync: (fd) => handles.get(fd)!.sync(),
  fdatasync: (fd) => handles.get(fd)!.datasync(),
  fstat: (fd, options) => handles.get(fd)!.stat(options),
  stat: (path, options) => stat(path, options),
  statfs: (path) => statfs(path),
  readdir: (path) => readdir(path),
  rename: (from, to) => rename(from, to),
  unlink: (path) => unlink(path),
};

/** Uses libuv's thread pool, which the application shares. */
export const threadPool: SystemCalls = {
  sharesDescriptors: true,
  call: (name, ...args) => calls[name](...args),
  read: async (fd, target, position) => (await handles.get(fd)!.read(target, 0, target.length, position)).bytesRead,
  async write(fd, source, position, sync) {
    const handle = handles.get(fd)!;
    const { bytesWritten } = await handle.write(source, 0, source.length, position);
    if (sync && bytesWritten === source.length) await handle.datasync();
    return bytesWritten;
  },
};
