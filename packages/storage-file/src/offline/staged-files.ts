import { closeOnError } from '@raft/storage-common/internal';
import type { File, FileSystem, OpenMode } from '../disk/file-system.js';
import { isZero } from '../disk/file-window.js';
import { temporarySuffix } from '../format/layout.js';
import type { FileChange, FileWrite } from '../format/change.js';

interface StagedFile {
  /** True if the file is written from scratch, even if it replaces another. False if it is modified in place. */
  readonly isMade: boolean;
  bytes: number;
  readonly writes: FileWrite[];
}

/** A copy-on-write view of a directory. Reads fall through to the real files; changes are collected in memory. */
export class StagedFiles {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #present: ReadonlySet<string>;
  /** The changed files by name; undefined for a removed one. */
  readonly #files = new Map<string, StagedFile | undefined>();

  /** `names` lists the existing files. */
  constructor(fileSystem: FileSystem, directory: string, names: readonly string[]) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#present = new Set(names);
  }

  /** The changes that turn the existing files into the staged ones. */
  changes(): FileChange[] {
    return [...this.#files].flatMap(([name, file]): FileChange[] => {
      if (file === undefined) return this.#present.has(name) ? [{ name, removed: true, madeBytes: 0, writes: [] }] : [];
      const { isMade, bytes, writes } = file;
      if (!isMade) return writes.length > 0 ? [{ name, removed: false, madeBytes: 0, writes }] : [];
      // A new file starts out zero-filled, so leading writes of zeros can be skipped.
      const first = writes.findIndex(({ zeros }) => zeros === 0);
      return [{ name, removed: false, madeBytes: bytes, writes: first < 0 ? [] : writes.slice(first) }];
    });
  }

  /** Names of the existing files that change. */
  get changed(): string[] {
    const names = this.changes().map(({ name }) => name);
    return names.filter((name) => this.#present.has(name) && !name.endsWith(temporarySuffix));
  }

  /** The view as a file system. Locks and syncs have no effect. */
  fileSystem(): FileSystem {
    const nothing = (): Promise<void> => Promise.resolve();
    return {
      open: (path, mode) => this.#open(path, mode),
      list: () =>
        Promise.resolve([...new Set([...this.#present, ...this.#files.keys()])].filter((name) => this.#has(name))),
      rename: async (from, to) => {
        const file = this.#files.get(this.#nameOf(from));
        if (!file?.isMade) throw new Error(`cannot rename ${from}: only newly staged files can be renamed`);
        this.#files.set(this.#nameOf(from), undefined);
        this.#files.set(this.#nameOf(to), file);
      },
      remove: async (path) => {
        if (!this.#has(this.#nameOf(path))) throw systemError('ENOENT', path);
        this.#files.set(this.#nameOf(path), undefined);
      },
      copy: () => Promise.reject(new Error('the staged file system does not support copying')),
      makeDirectory: nothing,
      syncDirectory: nothing,
      lock: () => Promise.resolve(nothing),
    };
  }

  async #open(path: string, mode: OpenMode): Promise<File> {
    const name = this.#nameOf(path);
    if (mode === 'create') {
      if (this.#has(name)) throw systemError('EEXIST', path);
      const made = { isMade: true, bytes: 0, writes: [] };
      this.#files.set(name, made);
      return fileOf(made, undefined);
    }
    if (!this.#has(name)) throw systemError('ENOENT', path);
    const staged = this.#files.get(name);
    if (staged?.isMade) return fileOf(staged, undefined);
    return closeOnError(await this.#fileSystem.open(path, 'read'), async (present) => {
      const file = staged ?? { isMade: false, bytes: await present.size(), writes: [] };
      this.#files.set(name, file);
      return fileOf(file, present);
    });
  }

  #has(name: string): boolean {
    return this.#files.has(name) ? this.#files.get(name) !== undefined : this.#present.has(name);
  }

  #nameOf(path: string): string {
    return path.slice(this.#directory.length + 1);
  }
}

function fileOf(staged: StagedFile, present: File | undefined): File {
  return {
    async read(target, position) {
      const bytes = Math.max(0, Math.min(target.length, staged.bytes - position));
      const part = target.subarray(0, bytes).fill(0);
      await present?.read(part, position);
      for (const write of staged.writes) overlay(part, position, write);
      return bytes;
    },
    async write(source, position) {
      const isNothing = isZero(Buffer.from(source.buffer, source.byteOffset, source.length));
      const data = isNothing ? new Uint8Array() : new Uint8Array(source);
      staged.writes.push({ offset: position, data, zeros: isNothing ? source.length : 0 });
      staged.bytes = Math.max(staged.bytes, position + source.length);
      return source.length;
    },
    sync: () => Promise.resolve(),
    size: () => Promise.resolve(staged.bytes),
    close: async () => present?.close(),
  };
}

/** Copies the overlapping bytes of a write into `part`, which begins at `position` of the file. */
function overlay(part: Uint8Array, position: number, { offset, data, zeros }: FileWrite): void {
  const from = Math.max(position, offset);
  const to = Math.min(position + part.length, offset + (zeros || data.length));
  if (from >= to) return;
  if (zeros > 0) part.fill(0, from - position, to - position);
  else part.set(data.subarray(from - offset, to - offset), from - position);
}

function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code });
}
