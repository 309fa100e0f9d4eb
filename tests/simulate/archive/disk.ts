// Crashes the process that writes a directory, at any file operation. The files are real: this only intercepts
// `node:fs/promises`. From the crash on, every operation that would change the directory fails, so no cleanup reaches it.
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { replaceCall } from '../../support/file-faults.js';
import type { Draw } from './draw.js';

export class Disk {
  readonly #directory: string;
  readonly #draw: Draw;
  /** For each file that the kernel may not have written back, the length that an fsync has made durable. */
  readonly #durableBytes = new Map<string, number>();
  /** Files that were created or renamed after the last fsync of the directory. */
  readonly #newNames = new Set<string>();
  #operationsLeft = Infinity;
  #crashesInAppend = false;
  #onCrash: () => void = () => {};

  /** Intercepts the operations on `directory` until the test ends. */
  constructor(directory: string, draw: Draw) {
    this.#directory = directory;
    this.#draw = draw;
    replaceCall('open', (open) => async (file, flags, mode) => {
      const path = String(file);
      if (path === directory) return this.#watchDirectory(await open(file, flags, mode));
      if (!this.#has(path)) return open(file, flags, mode);
      // An fsync also works through a descriptor for reading.
      if ((flags ?? 'r') === 'r') return this.#watchFile(path, await open(file, flags, mode));
      this.#operate();
      const isNew = !existsSync(path);
      const handle = await open(file, flags, mode);
      if (isNew) this.#newNames.add(path);
      if (!this.#durableBytes.has(path)) this.#durableBytes.set(path, statSync(path).size);
      return this.#watchFile(path, handle);
    });
    replaceCall('rename', (rename) => async (from, to) => {
      if (!this.#has(String(to))) return rename(from, to);
      this.#operate();
      await rename(from, to);
      this.#newNames.add(String(to));
      this.#durableBytes.set(String(to), this.#durableBytes.get(String(from)) ?? Infinity);
    });
    for (const name of ['rm', 'unlink'] as const)
      replaceCall(name, (remove) => async (path: Parameters<typeof remove>[0], ...options: []) => {
        if (this.#has(String(path))) this.#operate();
        return remove(path, ...options);
      });
  }

  get hasCrashed(): boolean {
    return this.#operationsLeft < 0;
  }

  /** Lets `count` more operations succeed. */
  crashAfter(count: number, onCrash: () => void): void {
    this.#operationsLeft = count;
    this.#onCrash = onCrash;
  }

  /** Crashes in the next write to a file that already has durable data. */
  crashInAppend(onCrash: () => void): void {
    this.#crashesInAppend = true;
    this.#onCrash = onCrash;
  }

  /** Lets the next process use the directory. */
  recover(): void {
    this.#crashesInAppend = false;
    this.#operationsLeft = Infinity;
  }

  /** Makes everything durable, as the kernel does after a while. */
  writeBack(): void {
    this.#newNames.clear();
    for (const path of this.#durableBytes.keys())
      this.#durableBytes.set(path, statSync(path, { throwIfNoEntry: false })?.size ?? 0);
  }

  /** Loses, cuts or zeroes what is not durable. Returns whether anything was lost. */
  losePower(): boolean {
    let hasLost = false;
    for (const name of readdirSync(this.#directory)) {
      const path = join(this.#directory, name);
      const bytes = readFileSync(path);
      const durable = this.#durableBytes.get(path) ?? Infinity;
      if (this.#newNames.has(path) && this.#draw.chance(0.5)) rmSync(path);
      else if (durable < bytes.length) {
        const end = this.#draw.pick([durable, this.#draw.integer(durable, bytes.length - 1)]);
        writeFileSync(path, this.#draw.chance(0.5) ? bytes.subarray(0, end) : bytes.fill(0, end));
      } else continue;
      hasLost = true;
    }
    this.writeBack();
    return hasLost;
  }

  #has(path: string): boolean {
    return dirname(path) === this.#directory && path !== join(this.#directory, 'LOCK');
  }

  #operate(): void {
    if (this.#operationsLeft-- === 0) this.#onCrash();
    if (this.hasCrashed) throw new Error('the process has crashed');
  }

  #watchDirectory(handle: FileHandle): FileHandle {
    const sync = handle.sync.bind(handle);
    handle.sync = async () => {
      this.#operate();
      const names = [...this.#newNames];
      await sync();
      for (const name of names) this.#newNames.delete(name);
    };
    return handle;
  }

  #watchFile(path: string, handle: FileHandle): FileHandle {
    for (const name of ['appendFile', 'writeFile', 'write', 'writev'] as const) {
      const write = handle[name].bind(handle) as (...args: unknown[]) => Promise<never>;
      handle[name] = async (data: unknown, ...rest: unknown[]) => {
        if (this.#crashesInAppend && this.#durableBytes.get(path)! > 0)
          this.#operationsLeft = Math.min(this.#operationsLeft, 0);
        // The crash can interrupt the write.
        if (this.#operationsLeft === 0 && data instanceof Uint8Array && rest.length === 0) {
          const written = write(data.subarray(0, this.#draw.integer(0, data.length)));
          try {
            this.#operate();
          } finally {
            await written;
          }
        }
        this.#operate();
        return write(data, ...rest);
      };
    }
    for (const name of ['sync', 'datasync'] as const) {
      const sync = handle[name].bind(handle);
      handle[name] = async () => {
        this.#operate();
        const { size } = await handle.stat();
        await sync();
        this.#durableBytes.set(path, Math.max(size, this.#durableBytes.get(path) ?? 0));
      };
    }
    return handle;
  }
}
