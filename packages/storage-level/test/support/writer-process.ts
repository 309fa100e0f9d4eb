import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import type { HardState, Restored, Storage } from '@raft/core';
import { levelStorage } from '@raft/storage-level';
import { identity } from './model.js';

/**
 * The environment of a process with injected faults. A single I/O thread makes the order of file operations
 * deterministic. Loading extra CA certificates would double the startup time of Node.js.
 */
export const faultEnv: NodeJS.ProcessEnv = { ...process.env, UV_THREADPOOL_SIZE: '1', NODE_EXTRA_CA_CERTS: undefined };

interface Intent {
  readonly first: number;
  readonly count: number;
  readonly term: number;
  readonly truncateFrom?: number;
  readonly hardState?: HardState;
  readonly compact?: number;
  readonly snapshot?: number;
}

/** The contents of a log. Entry data is omitted because it is derived from the index and term. */
interface Log {
  readonly hardState: HardState;
  readonly firstIndex: number;
  readonly terms: readonly number[];
  readonly snapshot: number;
}

const emptyLog: Log = {
  hardState: { term: 0, votedFor: undefined, commitIndex: 0 },
  firstIndex: 1,
  terms: [],
  snapshot: 0,
};

function after(log: Log, { first, count, term, truncateFrom, hardState, compact, snapshot }: Intent): Log {
  if (snapshot !== undefined) return { ...log, snapshot };
  if (compact !== undefined) {
    const gone = Math.max(0, compact + 1 - log.firstIndex);
    return { ...log, firstIndex: log.firstIndex + gone, terms: log.terms.slice(gone) };
  }
  const kept = truncateFrom === undefined ? log.terms : log.terms.slice(0, first - log.firstIndex);
  const terms = [...kept, ...Array.from({ length: count }, () => term)];
  return { ...log, hardState: hardState ?? log.hardState, terms };
}

/** A child process that writes to a directory until it is killed. Each run continues from the previous one. */
export class WriterProcess {
  readonly #directory: string;
  #log = emptyLog;
  #child: ChildProcess | undefined;
  #closed: Promise<unknown> = Promise.resolve();
  #output = '';
  /** The length of the output at the moment the file system shutdown began. */
  #outputBeforeCut: number | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  async start(seed: number): Promise<void> {
    const script = new URL('writer.mjs', import.meta.url).pathname;
    const child = spawn(process.execPath, [script, this.#directory, `${seed}`], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    this.#closed = once(child, 'close');
    this.#output = '';
    this.#outputBeforeCut = undefined;
    let stderr = '';
    child.stderr.on('data', (text: Buffer) => (stderr += text.toString()));
    await new Promise<void>((resolve, reject) => {
      child.once('close', () => reject(new Error(`the writer ended: ${this.#output}${stderr}`)));
      child.stdout.on('data', (text: Buffer) => {
        this.#output += text.toString();
        if (/^open$/m.test(this.#output)) resolve();
      });
    });
  }

  /**
   * Runs the writer for `steps` steps under a wrapper command, until it finishes or the wrapper makes it fail. With 0
   * steps, it only opens and closes the storage.
   */
  async run(seed: number, steps: number, command: readonly string[]): Promise<{ failed: boolean }> {
    const script = new URL('writer.mjs', import.meta.url).pathname;
    const [program, ...args] = [...command, process.execPath, script, this.#directory, `${seed}`, `${steps}`];
    if (steps > 0) this.#output = '';
    this.#outputBeforeCut = undefined;
    const child = spawn(program, args, { env: faultEnv, detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
    child.stdout.on('data', (text: Buffer) => (this.#output += text.toString()));
    let hangs = false;
    const timer = setTimeout(() => {
      hangs = true;
      process.kill(-(child.pid as number), 'SIGKILL');
    }, 60_000);
    const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
    clearTimeout(timer);
    const end = `exited with ${code ?? signal}; output: ${this.#output.slice(-500)}`;
    assert.ok(!hangs, `the writer did not exit; ${end}`);
    assert.doesNotMatch(this.#output, /^acknowledged/m, 'a batch was acknowledged after a write that failed');
    const isKilled = signal === 'SIGKILL';
    if (code !== 0 && !isKilled) assert.match(this.#output, /^failed RAFT_STORAGE_(IO|FULL) cannot /m, end);
    return { failed: code !== 0 };
  }

  /** Returns a writer with the same history that uses a copy of the directory. */
  copy(directory: string): WriterProcess {
    cpSync(this.#directory, directory, { recursive: true });
    const copy = new WriterProcess(directory);
    copy.#log = this.#log;
    copy.#output = this.#output;
    return copy;
  }

  /**
   * Ignores all further acknowledgments, because an in-flight fdatasync may return 0 when XFS is shut down even though
   * its data is lost. (A plain append loop saw this in 9 of 60 shutdowns, and never for an fdatasync that had already
   * returned.) A real machine without power would not acknowledge anything.
   */
  ignoreLaterAcks(): void {
    this.#outputBeforeCut = this.#output.length;
  }

  /** Kills the process unless it has already exited. Returns the number of steps that it acknowledged. */
  async kill(): Promise<number> {
    const child = this.#child;
    if (!child) return 0;
    this.#child = undefined;
    child.kill('SIGKILL');
    await this.#closed;
    return this.#output.slice(0, this.#outputBeforeCut).match(/^done/gm)?.length ?? 0;
  }

  /** Verifies that all acknowledged steps survived in order, and that every other step is either complete or absent. */
  async verify(what: string): Promise<void> {
    const intents: Intent[] = [];
    const done = new Set<number>();
    let at = 0;
    for (const line of this.#output.split('\n').slice(0, -1)) {
      const isBelieved = (at += line.length + 1) <= (this.#outputBeforeCut ?? Number.POSITIVE_INFINITY);
      const [word, rest] = [line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1)];
      if (word === 'done' && isBelieved) done.add(Number(rest));
      else if (/^\d+$/.test(word)) intents[Number(word) - 1] = JSON.parse(rest) as Intent;
    }
    const states: Log[] = [this.#log];
    // Snapshots are committed concurrently with log writes, so they are checked separately.
    const steps = intents.filter(({ snapshot }) => snapshot === undefined);
    const certain = steps.filter((step) => done.has(intents.indexOf(step) + 1)).length;
    for (const step of steps) states.push(after(states.at(-1)!, step));
    const snapshots = intents.filter(({ snapshot }, i) => snapshot !== undefined && done.has(i + 1));
    const snapshot = snapshots.at(-1)?.snapshot ?? this.#log.snapshot;
    const storage = levelStorage({ directory: this.#directory });
    try {
      const found = await read(storage, await storage.open(identity), snapshot, what);
      const match = states.slice(certain).find((state) => isSame(state, found));
      const expected = states.slice(certain).map(summary).join(' or ');
      assert.ok(
        match,
        `${what}: ${certain} of ${steps.length} steps were done; found ${summary(found)}, not ${expected}`,
      );
      this.#log = found;
    } finally {
      await storage.close();
    }
  }
}

function isSame(a: Log, b: Log): boolean {
  return JSON.stringify([a.hardState, a.firstIndex, a.terms]) === JSON.stringify([b.hardState, b.firstIndex, b.terms]);
}

function summary({ hardState, firstIndex, terms }: Log): string {
  return `${JSON.stringify(hardState)}, entries ${firstIndex} to ${firstIndex + terms.length - 1}`;
}

async function read(storage: Storage, restored: Restored, least: number, what: string): Promise<Log> {
  const { hardState, firstIndex, lastIndex } = restored;
  const terms: number[] = [];
  while (firstIndex + terms.length <= lastIndex) {
    for (const { index, term, data } of await storage.entries(firstIndex + terms.length, lastIndex, 1_000_000)) {
      assert.equal(data.length, (index * 37 + term * 11) % 3000, `${what}: entry ${index}`);
      assert.ok(data.every((byte, i) => byte === ((i * 7 + index * 31 + term) & 0xff)));
      terms.push(term);
    }
  }
  const reader = await storage.openSnapshot();
  const snapshot = reader?.meta.index ?? 0;
  assert.ok(snapshot >= least, `${what}: snapshot ${least} was committed, but found ${snapshot}`);
  for await (const chunk of reader?.chunks() ?? []) assert.ok(Buffer.alloc(chunk.length, snapshot % 251).equals(chunk));
  await reader?.close();
  return { hardState, firstIndex, terms, snapshot };
}
