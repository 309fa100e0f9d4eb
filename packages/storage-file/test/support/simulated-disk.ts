import { basename, dirname, normalize } from 'node:path';
import { StorageError } from '@raft/core';
import type { Random } from '@raft/core';
import type { File, FileSystem, OpenMode } from '@raft/storage-file';

/** The fault to inject. `kill` simulates a process crash, and `torn write` simulates a power failure. */
export type Fault =
  | 'EIO once'
  | 'EIO for ever'
  | 'ENOSPC once'
  | 'ENOSPC for ever'
  | 'short write'
  | 'kill'
  | 'torn write';

export const faults: readonly Fault[] = [
  'EIO once',
  'EIO for ever',
  'ENOSPC once',
  'ENOSPC for ever',
  'short write',
  'kill',
  'torn write',
];

const SECTOR_BYTES = 512;

interface Inode {
  /** The contents as the process sees them, including unsynced writes. */
  bytes: Buffer;
  /** The contents that are guaranteed to survive a power failure. */
  durable: Buffer;
  unsynced: { readonly position: number; readonly data: Buffer }[];
}

type Names = Map<string, Inode>;

/**
 * An in-memory disk with fault injection. A crash can lose anything that was not fsynced: whole writes, individual
 * sectors, and directory changes. Operations are counted, so that a test can make the Nth one fail.
 */
export class SimulatedDisk {
  #names: Names = new Map();
  #durableNames: Names = new Map();
  /** Directory changes that have not been fsynced, oldest first. */
  #renamings: { readonly directory: string; readonly change: (names: Names) => unknown }[] = [];
  readonly #directories = new Set<string>();
  #locks = new Set<string>();
  #operations = 0;
  #fault: { readonly at: number; readonly kind: Fault } | undefined;
  #life = 0;
  /** The maximum total size of all files, in bytes. */
  capacity: number = Number.POSITIVE_INFINITY;
  #killed: () => void = () => {};
  #whenKilled: Promise<void> = Promise.resolve();
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** The number of the first mutating operation, or 0 if there has been none. */
  firstChange: number = 0;
  /** A description of the last operation that failed. */
  failed: string = '';
  /** The paths of the open files. */
  readonly open: string[] = [];

  get isLocked(): boolean {
    return this.#locks.size > 0;
  }

  get operations(): number {
    return this.#operations;
  }

  get used(): number {
    return [...new Set(this.#names.values())].reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  get files(): ReadonlyMap<string, { bytes: Buffer; durable: Buffer }> {
    return this.#names;
  }

  /** Makes the `at`-th operation from now fail. Pass 0 to disable fault injection. */
  failAt(at: number, kind: Fault): void {
    this.#operations = 0;
    this.firstChange = 0;
    this.#fault = at === 0 ? undefined : { at, kind };
    this.#whenKilled = new Promise((resolve) => (this.#killed = resolve));
  }

  /** Resolves when a fault has killed the process. */
  killed(): Promise<void> {
    return this.#whenKilled;
  }

  /** Simulates a process crash. Everything that the process wrote survives. */
  kill(): void {
    this.#life++;
    this.#fault = undefined;
    this.#locks.clear();
    this.open.length = 0;
  }

  /** Simulates a power failure. A random subset of the unsynced changes survives. */
  crash(): void {
    this.kill();
    const survivors = Math.floor(this.#random() * (this.#renamings.length + 1));
    for (const { change } of this.#renamings.slice(0, survivors)) change(this.#durableNames);
    this.#renamings = [];
    for (const inode of new Set(this.#durableNames.values())) this.#settle(inode);
    this.#names = new Map(this.#durableNames);
  }

  #settle(inode: Inode): void {
    for (const { position, data } of inode.unsynced) {
      for (let at = 0; at < data.length;) {
        const end = at + SECTOR_BYTES - ((position + at) % SECTOR_BYTES);
        if (this.#random() < 0.5) inode.durable = put(inode.durable, data.subarray(at, end), position + at);
        at = end;
      }
    }
    inode.unsynced = [];
    inode.bytes = Buffer.from(inode.durable);
  }

  /** Returns a copy of the disk on which all data is durable. */
  clone(random: Random): SimulatedDisk {
    const disk = new SimulatedDisk(random);
    for (const [path, { bytes }] of this.#names) {
      disk.#names.set(path, { bytes: Buffer.from(bytes), durable: Buffer.from(bytes), unsynced: [] });
    }
    disk.#durableNames = new Map(disk.#names);
    for (const directory of this.#directories) disk.#directories.add(directory);
    disk.failAt(0, 'kill');
    return disk;
  }

  /** Saves the state of the disk, including what is not durable. Returns a function that restores that state. */
  checkpoint(): () => void {
    const [names, durableNames] = [new Map(this.#names), new Map(this.#durableNames)];
    const [renamings, directories] = [[...this.#renamings], [...this.#directories]];
    const inodes = new Set([...names.values(), ...durableNames.values()]);
    // A crash can bring back a file that was created and removed since the last directory fsync.
    const interim = new Map(durableNames);
    for (const { change } of renamings) {
      change(interim);
      for (const inode of interim.values()) inodes.add(inode);
    }
    const saved = [...inodes].map((inode) => [inode, copyOf(inode)] as const);
    return () => {
      this.kill();
      this.#names = new Map(names);
      this.#durableNames = new Map(durableNames);
      this.#renamings = [...renamings];
      this.#directories.clear();
      for (const directory of directories) this.#directories.add(directory);
      for (const [inode, content] of saved) Object.assign(inode, copyOf(content));
    };
  }

  /** Corrupts a file in place, in both its cached and its durable contents. */
  damage(path: string, change: (bytes: Buffer) => unknown): void {
    const inode = this.#find(path);
    change(inode.bytes);
    inode.durable = Buffer.from(inode.bytes);
    inode.unsynced = [];
  }

  /** Makes a file disappear without counting an operation. */
  lose(path: string): void {
    this.#names.delete(path);
    this.#durableNames.delete(path);
  }

  /** Returns a file system for the current simulated process. Its calls hang after that process is killed. */
  fileSystem(): FileSystem {
    const life = this.#life;
    const step = <T>(what: string, work: () => T): Promise<T> => this.#step(life, what, work);
    return {
      open: (path, mode) => step(`open ${path}`, () => this.#open(life, path, mode)),
      makeDirectory: (path) => step('make directory', () => void this.#directories.add(path)),
      list: (directory) =>
        step('list', () => {
          const names = [...this.#names.keys()]
            .filter((path) => dirname(path) === normalize(directory))
            .map((path) => basename(path));
          if (names.length === 0 && !this.#directories.has(directory)) throw systemError('ENOENT', directory);
          return names;
        }),
      rename: (from, to) =>
        step(`rename ${from}`, () => {
          const inode = this.#find(from);
          this.#change(from, (names) => names.delete(from) && names.set(to, inode));
        }),
      remove: (path) =>
        step(`remove ${path}`, () => {
          this.#find(path);
          this.#change(path, (names) => names.delete(path));
        }),
      copy: (from, to) =>
        step(`copy ${from}`, () => {
          if (this.#names.has(to)) throw systemError('EEXIST', to);
          const bytes = Buffer.from(this.#find(from).bytes);
          const made: Inode = { bytes, durable: Buffer.from(bytes), unsynced: [] };
          this.#change(to, (names) => names.set(to, made));
        }),
      syncDirectory: (directory) =>
        step('sync directory', () => {
          for (const each of this.#renamings)
            if (each.directory === normalize(directory)) each.change(this.#durableNames);
          this.#renamings = this.#renamings.filter((each) => each.directory !== normalize(directory));
        }),
      lock: (directory) =>
        step('lock', () => {
          if (this.#locks.has(directory)) throw new StorageError('RAFT_STORAGE_IN_USE', 'in use');
          this.#locks.add(directory);
          return async () => void this.#locks.delete(directory);
        }),
    };
  }

  #find(path: string): Inode {
    const inode = this.#names.get(path);
    if (inode === undefined) throw systemError('ENOENT', path);
    return inode;
  }

  #change(path: string, change: (names: Names) => unknown): void {
    change(this.#names);
    this.#renamings.push({ directory: dirname(path), change });
  }

  #open(life: number, path: string, mode: OpenMode): File {
    if (mode === 'create') {
      if (this.#names.has(path)) throw systemError('EEXIST', path);
      const made: Inode = { bytes: Buffer.alloc(0), durable: Buffer.alloc(0), unsynced: [] };
      this.#change(path, (names) => names.set(path, made));
    }
    const inode = this.#find(path);
    this.open.push(path);
    return {
      read: (target, position) => this.#step(life, `read ${path}`, () => inode.bytes.copy(target, 0, position)),
      write: (source, position) => this.#write(life, inode, path, mode, Buffer.from(source), position),
      sync: () =>
        this.#step(life, `sync ${path}`, () => {
          for (const { position, data } of inode.unsynced) inode.durable = put(inode.durable, data, position);
          inode.unsynced = [];
        }),
      size: () => this.#step(life, `size ${path}`, () => inode.bytes.length),
      close: () => {
        this.open.splice(this.open.indexOf(path), 1);
        return this.#step(life, `close ${path}`, () => undefined);
      },
    };
  }

  #write(life: number, inode: Inode, path: string, mode: OpenMode, data: Buffer, position: number): Promise<number> {
    const write = (part: Buffer, durable: boolean): number => {
      inode.bytes = put(inode.bytes, part, position);
      // Update overlapping unsynced writes, so that flushing them later does not restore stale bytes.
      for (const earlier of inode.unsynced) overlay(earlier, part, position);
      if (durable) inode.durable = put(inode.durable, part, position);
      else inode.unsynced.push({ position, data: part });
      return part.length;
    };
    const longer = Math.max(0, position + data.length - inode.bytes.length);
    const missing = longer > 0 ? longer - (this.capacity - this.used) : 0;
    if (missing > 0 && life === this.#life) {
      this.#operations++;
      const fits = Math.max(0, data.length - missing);
      if (fits === 0) return Promise.reject(systemError('ENOSPC', path));
      return Promise.resolve(write(data.subarray(0, fits), false));
    }
    const kind = this.#due();
    if (kind === 'short write') {
      this.#operations++;
      this.#fault = undefined;
      return Promise.resolve(write(data.subarray(0, data.length >> 1), false));
    }
    // A failed or torn write may partially reach the disk. A killed process writes a random prefix of the data.
    const reached = kind === 'kill' ? data.subarray(0, Math.floor(this.#random() * (data.length + 1))) : data;
    if (kind !== undefined && life === this.#life) write(reached, false);
    return this.#step(life, `write ${path}`, () => write(data, mode === 'durable'));
  }

  #due(): Fault | undefined {
    const fault = this.#fault;
    if (fault === undefined) return undefined;
    const forEver = fault.kind === 'EIO for ever' || fault.kind === 'ENOSPC for ever';
    const next = this.#operations + 1;
    return next === fault.at || (forEver && next > fault.at) ? fault.kind : undefined;
  }

  async #step<T>(life: number, what: string, work: () => T): Promise<T> {
    if (life !== this.#life) return new Promise(() => {});
    const kind = this.#due();
    this.#operations++;
    if (/^(write|rename|remove|copy)/.test(what)) this.firstChange ||= this.#operations;
    if (kind === undefined || kind === 'short write') return work();
    if (kind === 'kill' || kind === 'torn write') {
      this.#life++;
      this.#killed();
      return new Promise(() => {});
    }
    const full = kind.startsWith('ENOSPC');
    // Reading and closing need no space.
    if (full && /^(read|close|size|list|lock|remove)/.test(what)) return work();
    if (kind.endsWith('once')) this.#fault = undefined;
    this.failed = what;
    throw systemError(full ? 'ENOSPC' : 'EIO', what);
  }
}

function copyOf({ bytes, durable, unsynced }: Inode): Inode {
  return {
    bytes: Buffer.from(bytes),
    durable: Buffer.from(durable),
    unsynced: unsynced.map(({ position, data }) => ({ position, data: Buffer.from(data) })),
  };
}

/** Copies the overlapping bytes of a new write into an earlier one. */
function overlay(earlier: { readonly position: number; readonly data: Buffer }, data: Buffer, position: number): void {
  const from = Math.max(earlier.position, position);
  const to = Math.min(earlier.position + earlier.data.length, position + data.length);
  if (from < to) data.copy(earlier.data, from - earlier.position, from - position, to - position);
}

function put(bytes: Buffer, data: Buffer, position: number): Buffer {
  if (position + data.length <= bytes.length) {
    data.copy(bytes, position);
    return bytes;
  }
  const longer = grow(bytes, position + data.length);
  if (position > bytes.length) longer.fill(0, bytes.length, position);
  data.copy(longer, position);
  return longer;
}

/** The memory that `grow` allocated. Other buffers may share theirs. */
const growable = new WeakSet<ArrayBufferLike>();

/** Doubles the capacity when it runs out, so that appending does not copy the whole file each time. */
function grow(bytes: Buffer, length: number): Buffer {
  if (growable.has(bytes.buffer) && length <= bytes.buffer.byteLength) return Buffer.from(bytes.buffer, 0, length);
  const longer = Buffer.allocUnsafeSlow(Math.max(length, 2 * bytes.length));
  growable.add(longer.buffer);
  bytes.copy(longer);
  return longer.subarray(0, length);
}

function systemError(code: string, what: string): Error {
  return Object.assign(new Error(`${code}: ${what}`), { code });
}
