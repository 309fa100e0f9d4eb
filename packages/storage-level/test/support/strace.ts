import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, fstatSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

// Injects system call failures into a child process with strace(1). An intercepted call has no effect at all, so a
// partial write is simulated afterwards from the bytes that strace logged.

export const calls = [
  'openat',
  'read',
  'pread64',
  'write',
  'pwrite64',
  'fdatasync',
  'fsync',
  'rename',
  'unlink',
  // Existence checks: Node.js uses statx, and LevelDB uses access.
  'statx',
  'access',
] as const;
export type Call = (typeof calls)[number];
/** Large enough to log any write in full, because LevelDB writes 32 KiB blocks. */
const shownBytes = 64 * 1024;

/** Returns a skip reason if strace is not usable. */
export function skipReason(): string | undefined {
  const { status } = spawnSync('strace', ['-f', '-o', '/dev/null', 'true']);
  return status === 0 ? undefined : 'requires strace and ptrace permission';
}

/**
 * Uses seccomp where possible, so that only traced calls stop the process. This halves the run time, but strace cannot
 * inject signals in that mode.
 */
export function tracer(report: string, injection = ''): string[] {
  return ['strace', '-f', '-o', report, ...(injection.includes('signal=') ? [] : ['--seccomp-bpf'])];
}

/**
 * Returns a command prefix that traces calls on `files` and applies `injection` to them. strace counts calls per system
 * call and per thread. Set `logsData` to read the written bytes with {@link readReport}.
 */
export function strace(
  report: string,
  files: readonly string[],
  injection?: string,
  { logsData = false }: { logsData?: boolean } = {},
): string[] {
  const inject = injection === undefined ? [] : ['-e', `inject=${injection}`];
  // Stopping at a call and logging its data is slow, so trace only the calls that can fail.
  const traced = injection?.split(':')[0] ?? calls.join(',');
  const shown = ['-y', '-xx', '-s', `${logsData ? shownBytes : 0}`];
  const filter = files.flatMap((path) => ['-P', path]);
  return [...tracer(report, injection), ...shown, '-e', `trace=${traced}`, ...inject, ...filter];
}

/** Lists every path that the storage may access, because strace does not support glob patterns. */
export function filesOf(directory: string): string[] {
  const numbers = Array.from({ length: 40 }, (_, i) => String(i + 1).padStart(6, '0'));
  const names = numbers.flatMap((number) => [
    ...['log', 'ldb', 'dbtmp'].map((kind) => `${number}.${kind}`),
    `MANIFEST-${number}`,
  ]);
  const database = join(directory, 'db');
  const paths = [...names, 'CURRENT'].map((name) => join(database, name));
  const beside = ['raft-level', 'raft-level.tmp', 'change', 'change/db', 'change/raft-level', 'logs.tmp-kept'];
  return [directory, database, ...paths, ...beside.map((name) => join(directory, name))];
}

export interface TracedCall {
  readonly call: Call;
  /** The file that was written to. Set only for writes. */
  readonly path: string;
  readonly bytes: Buffer;
  /** Undefined if the write appends to the file. */
  readonly offset: number | undefined;
  /** Whether the call ran and succeeded. */
  readonly happened: boolean;
}

/** Parses strace's output. A call that is interrupted by a call on another thread spans two lines. */
export function readReport(report: string): TracedCall[] {
  const found: TracedCall[] = [];
  const waiting = new Map<string, number>();
  for (const line of readFileSync(report, 'latin1').split('\n')) {
    const happened = / = \d+(<[^>]*>)?$/.test(line);
    const [, thread, call, rest] = /^(\d+) +(?:<\.\.\. )?(\w+)(.*)$/.exec(line) ?? [];
    const place = waiting.get(thread ?? '');
    if (thread === undefined || !calls.includes(call as Call)) continue;
    if (rest!.startsWith(' resumed>') && place !== undefined) found[place] = { ...found[place]!, happened };
    if (!rest!.startsWith('(')) continue;
    const [, path = '', data = ''] = /^\(\d+<([^>]*)>, "([^"]*)"/.exec(rest!) ?? [];
    const offset = call === 'pwrite64' ? Number(/", \d+, (\d+)/.exec(rest!)?.[1]) : undefined;
    waiting.set(thread, found.length);
    found.push({ call: call as Call, path: unescape(path).toString(), bytes: unescape(data), offset, happened });
  }
  return found;
}

/** Decodes a string in which every byte is escaped as `\xNN`. */
function unescape(text: string): Buffer {
  return Buffer.from(text.replaceAll('\\x', ''), 'hex');
}

/** Writes the first `length` bytes of an intercepted write. Returns false if the file no longer exists. */
export function writePart({ path, bytes, offset }: TracedCall, length: number): boolean {
  if (!existsSync(path)) return false;
  const file = openSync(path, 'r+');
  try {
    writeSync(file, bytes, 0, length, offset ?? fstatSync(file).size);
  } finally {
    closeSync(file);
  }
  return true;
}
