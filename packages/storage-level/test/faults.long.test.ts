import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test } from 'vitest';
import { seededRandom } from '@raft/core';
import { levelStorage } from '@raft/storage-level';
import { memoryDirectory } from '../../../tests/support/memory-directory.js';
import { seed } from '../../../tests/support/seed.js';
import { isExhaustive, isLong, sweepOffset, sweepStep, swept } from '../../../tests/support/tier.js';
import { entry, identity } from './support/model.js';
import { calls, filesOf, skipReason, readReport, strace, writePart } from './support/strace.js';
import type { Call } from './support/strace.js';
import { WriterProcess } from './support/writer-process.js';

// Injects a fault into one I/O operation at a time, both in a process that appends, truncates, compacts and takes a
// snapshot, and in its recovery. After reopening, every acknowledged step must be present, and every other step must be
// either complete or absent.

/** The long tier sweeps the operations. Otherwise, the seed selects a few. */
const random = seededRandom(seed);
const below = (limit: number): number => Math.floor(random() * limit);
const minCases = isExhaustive ? 100 : isLong ? 75 / sweepStep : 0;
const steps = 30;
/** With this seed, the writer truncates, compacts and takes a snapshot within `steps` steps. */
const writerSeed = 5;

interface Fault {
  readonly calls: readonly string[];
  readonly inject: (call: string, at: number) => string;
  /** Whether part of the failed write still reaches the file. */
  readonly leavesPart?: true;
}

const writes: readonly Call[] = ['write', 'pwrite64'];
const faults: Record<string, Fault> = {
  'EIO once': { calls, inject: (call, at) => `${call}:error=EIO:when=${at}` },
  'EIO for ever': { calls: [...calls, calls.join()], inject: (call, at) => `${call}:error=EIO:when=${at}+` },
  'ENOSPC once': { calls, inject: (call, at) => `${call}:error=ENOSPC:when=${at}` },
  kill: { calls, inject: (call, at) => `${call}:signal=SIGKILL:when=${at}` },
  'torn write': { calls: writes, leavesPart: true, inject: (call, at) => `${call}:signal=SIGKILL:when=${at}` },
  // After a short write, both LevelDB's C library and Node.js try to write the remainder, so later writes must fail
  // too.
  'short write': { calls: writes, leavesPart: true, inject: (call, at) => `${call}:error=EIO:when=${at}+` },
};

let root: string;
let report: string;
beforeEach(() => {
  root = memoryDirectory();
  report = join(root, 'strace');
});

/** Creates a writer process with an empty directory, or with a copy of the state of `from`. */
function newWriter(from?: WriterProcess): { writer: WriterProcess; directory: string } {
  const directory = mkdtempSync(join(root, 'data-'));
  return { writer: from?.copy(directory) ?? new WriterProcess(directory), directory };
}

interface Baseline {
  /** The number of times each system call is made in a run without faults. */
  readonly counts: ReadonlyMap<string, number>;
  /** For each write to a LevelDB file, a file size limit that would cut that write short. */
  readonly cuts: readonly number[];
}

async function runBaseline(todo: number, from?: WriterProcess): Promise<Baseline> {
  const { writer, directory } = newWriter(from);
  await writer.run(writerSeed, todo, strace(report, filesOf(directory), undefined, { logsData: true }));
  const counts = new Map<string, number>();
  const sizes = new Map<string, number>();
  const cuts: number[] = [];
  for (const { call, path, bytes } of readReport(report)) {
    counts.set(call, (counts.get(call) ?? 0) + 1);
    if (call !== 'write') continue;
    const size = sizes.get(path) ?? 0;
    sizes.set(path, size + bytes.length);
    if (bytes.length > 1) cuts.push(size + 1 + below(bytes.length - 1));
  }
  await writer.verify(`seed ${seed}: nothing failed`);
  return { counts, cuts: cuts.toSorted((a, b) => a - b) };
}

/** Runs the writer with a fault at the `at`-th call. Returns false if the writer made fewer calls than that. */
async function fail(
  { writer, directory }: ReturnType<typeof newWriter>,
  fault: Fault,
  call: string,
  at: number,
  todo: number,
): Promise<boolean> {
  const logsData = fault.leavesPart === true;
  await writer.run(writerSeed, todo, strace(report, filesOf(directory), fault.inject(call, at), { logsData }));
  if (!/\(INJECTED\)|killed by SIGKILL/.test(readFileSync(report, 'latin1'))) return false;
  if (!fault.leavesPart) return true;
  const cut = readReport(report).find((each) => each.call === call && !each.happened);
  assert.ok(cut && cut.bytes.length > 0, `${call} ${at} was not seen`);
  writePart(cut, below(cut.bytes.length));
  return true;
}

/** Injects the fault into one operation at a time, each in a fresh copy of `from`. Returns the number of cases. */
async function failEach(
  kind: string,
  todo: number,
  { counts }: Baseline,
  few: number,
  from?: WriterProcess,
): Promise<number> {
  const fault = faults[kind]!;
  let cases = 0;
  const chosen = isLong ? fault.calls : shuffled(fault.calls).slice(0, few);
  for (const call of chosen) {
    const count = counts.get(call) ?? 10;
    for (let at = 1 + (isLong ? sweepOffset % count : below(count)); ; at += sweepStep) {
      const made = newWriter(from);
      if (!(await fail(made, fault, call, at, todo))) break;
      await made.writer.verify(`seed ${seed}: ${kind} at ${call} ${at}`);
      await expectWritable(made.directory);
      rmSync(made.directory, { recursive: true });
      cases++;
      if (!isLong) break;
    }
  }
  return cases;
}

/** Causes a short write at one write at a time by limiting the file size. */
async function limitEach(todo: number, { cuts }: Baseline, few: number, from?: WriterProcess): Promise<number> {
  let cases = 0;
  for (const limit of isLong ? swept(cuts) : shuffled(cuts).slice(0, few)) {
    const { writer, directory } = newWriter(from);
    // Node.js ignores SIGXFSZ, so exceeding the limit fails the write instead of killing the process.
    const { failed } = await writer.run(writerSeed, todo, ['prlimit', `--fsize=${limit}`]);
    // Batching varies between runs, and so do file sizes, so the limit is not always reached.
    if (failed) cases++;
    await writer.verify(`seed ${seed}: files of ${limit} bytes at most`);
    await expectWritable(directory);
    rmSync(directory, { recursive: true });
  }
  return cases;
}

/** Asserts that the storage accepts a new entry after a failure, and that the entry survives a restart. */
async function expectWritable(directory: string): Promise<void> {
  const storage = levelStorage({ directory });
  const { lastIndex, hardState } = await storage.open(identity);
  await storage.append({ entries: [entry(lastIndex + 1, hardState.term + 1)] });
  await storage.close();
  const restored = await storage.open(identity);
  assert.equal(restored.lastIndex, lastIndex + 1);
  assert.deepEqual(restored.repairs, []);
  await storage.close();
}

function shuffled<T>(values: readonly T[]): T[] {
  return values
    .map((value) => ({ value, key: random() }))
    .toSorted((a, b) => a.key - b.key)
    .map(({ value }) => value);
}

describe('storage-level: fault injection in I/O operations', () => {
  let normally: Promise<Baseline> | undefined;

  test.for(Object.keys(faults))('%s: no acknowledged write is lost', async (kind, context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    const cases = await failEach(kind, steps, await (normally ??= runBaseline(steps)), 2);
    console.log(`level, ${kind}: ${cases} cases (seed ${seed})`);
    assert.ok(cases > minCases);
  });

  test('file size limit: no acknowledged write is lost', async (context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    const cases = await limitEach(steps, await (normally ??= runBaseline(steps)), 2);
    console.log(`level, short write at a limit of the file size: ${cases} cases (seed ${seed})`);
    assert.ok(cases > minCases);
  });

  // LevelDB treats a read error as the end of its WAL, and then deletes the WAL.
  test.for(['openat', 'read'])('skips no writes when %s fails on the WAL during recovery', async (call, context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    const killed = newWriter();
    await fail(killed, faults['kill']!, 'write', 40, steps);
    const logs = readdirSync(join(killed.directory, 'db')).filter((name) => name.endsWith('.log'));
    for (let at = 1; ; at += isLong || call === 'openat' ? 1 : 3) {
      const { writer, directory } = newWriter(killed.writer);
      const files = logs.map((name) => join(directory, 'db', name));
      await writer.run(writerSeed, 0, strace(report, files, `${call}:error=EIO:when=${at}`));
      await writer.verify(`EIO at ${call} ${at} of the log`);
      rmSync(directory, { recursive: true });
      if (!readFileSync(report, 'latin1').includes('(INJECTED)')) {
        // Both the storage backend and LevelDB access the WAL, so there must be at least two cases.
        assert.ok(at > 2, `${at - 1} cases`);
        return undefined;
      }
    }
  });

  test('loses no acknowledged write when a second fault occurs during recovery', async (context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    let cases = 0;
    for (let killedAt = isExhaustive ? 10 : 10 + below(100); ; killedAt += isExhaustive ? 60 : isLong ? 180 : 1000) {
      const killed = newWriter();
      if (!(await fail(killed, faults['torn write']!, 'write', killedAt, steps))) break;
      const normally = await runBaseline(0, killed.writer);
      for (const kind of Object.keys(faults)) cases += await failEach(kind, 0, normally, 1, killed.writer);
      cases += await limitEach(0, normally, 2, killed.writer);
      if (isLong) console.log(`level, ${cases} failures of recoveries, up to the one killed at write ${killedAt}`);
    }
    console.log(`level, faults during recovery: ${cases} cases (seed ${seed})`);
    assert.ok(cases > Math.max(2, 2 * minCases));
  });
});
