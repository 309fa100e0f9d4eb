import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, test, vi } from 'vitest';
import { RaftError } from '@raft/core';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { memoryDirectory } from '../../../tests/support/memory-directory.js';
import { isLong, shareOf, sweepOffset, sweepStep } from '../../../tests/support/tier.js';
import { written } from './support/corruption.js';
import { contentOf, identity } from './support/model.js';
import { filesOf, skipReason, strace, tracer } from './support/strace.js';
import { faultEnv } from './support/writer-process.js';

// Kills a repair or recovery, or fails its I/O, at one operation at a time. The change must be applied either
// completely or not at all.

/** The long tier sweeps the operations. Otherwise, a few are sampled. */
const [stride, offset] = isLong ? [sweepStep, sweepOffset] : [83, 0];
/**
 * System calls that change a directory or make data durable. Writes to a file that is not in place yet do not count.
 */
const calls = 'rename,renameat,renameat2,unlink,unlinkat,rmdir,link,linkat,mkdir,fsync,fdatasync';
const script = new URL('support/changer.mjs', import.meta.url).pathname;

let root: string;
beforeEach(() => void (root = memoryDirectory()));

interface Case {
  readonly what: 'recover' | 'repair';
  damage(directory: string): void;
}

const cases: Readonly<Record<string, Case>> = {
  'a recovery': { what: 'recover', damage: () => undefined },
  'a repair of a corrupt WAL': { what: 'repair', damage: (directory) => flip(directory, /\.log$/, 0.7) },
  "a salvage with LevelDB's repair": {
    what: 'repair',
    damage: (directory) => rmSync(join(directory, 'db', 'CURRENT')),
  },
  'a repair of a missing superblock': {
    what: 'repair',
    damage: (directory) => rmSync(join(directory, 'raft-level')),
  },
};

/** Flips a bit in the largest file that matches `name`. */
function flip(directory: string, name: RegExp, where: number): void {
  const files = readdirSync(join(directory, 'db')).filter((each) => name.test(each));
  const contents = files.map((each) => ({
    path: join(directory, 'db', each),
    bytes: readFileSync(join(directory, 'db', each)),
  }));
  const { path, bytes } = contents.toSorted((a, b) => b.bytes.length - a.bytes.length)[0]!;
  bytes[Math.floor(bytes.length * where)]! ^= 8;
  writeFileSync(path, bytes);
}

/** Opens the storage with the old or the new cluster id. Returns its contents, or the error that prevented startup. */
async function start(directory: string, oldStoreId: string): Promise<string> {
  const as = async (clusterId: string): Promise<string> => {
    const storage = levelStorage({ directory });
    try {
      const restored = await storage.open({ ...identity, clusterId });
      const content = await contentOf(storage, restored);
      const { storeId, ...state } = JSON.parse(content.state) as { storeId: string };
      return JSON.stringify({ clusterId, isOld: storeId === oldStoreId, ...content, state });
    } finally {
      await storage.close();
    }
  };
  try {
    return await as('c');
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    if (error.code === 'RAFT_STORAGE_IDENTITY') return as('d');
    return `${error.code} ${error.message.replaceAll(directory, '')}`;
  }
}

/** Makes the same change as changer.mjs, without the cost of starting a process. */
async function rerun(directory: string, { what }: Case, copyTo: string): Promise<void> {
  const members = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const options = { apply: true, copyTo, clusterId: 'd', configuration: { ...members, clusterUuid: 'c' } };
  const inspector = await inspectLevelStorage({ directory });
  const now = vi.spyOn(Date, 'now').mockReturnValue(Date.UTC(2030, 0));
  try {
    await inspector[what](options);
  } finally {
    now.mockRestore();
    await inspector.close();
  }
}

function run(
  command: readonly string[],
  directory: string,
  { what }: Case,
  copyTo: string,
): 'done' | 'failed' | 'killed' {
  const [program, ...args] = [...command, process.execPath, script, directory, what, copyTo];
  const options = { encoding: 'utf8', env: faultEnv, timeout: 120_000, killSignal: 'SIGKILL' } as const;
  const { status, signal, stdout, stderr, error } = spawnSync(program, args, options);
  assert.ifError(error);
  if (signal === 'SIGKILL' || status === 137) return 'killed';
  assert.ok(status === 0 || status === 3, `${status} ${signal}: ${stdout} ${stderr}`);
  return status === 0 ? 'done' : 'failed';
}

/**
 * Lists the traced calls, each numbered among the calls of the same name, which is how strace counts them per thread.
 */
function readOperations(report: string): [call: string, at: number][] {
  const counts = new Map<string, number>();
  const lines = readFileSync(report, 'utf8').matchAll(/^\d+ +(\w+)\(/gm);
  return Array.from(lines, ([, call]) => {
    counts.set(call!, (counts.get(call!) ?? 0) + 1);
    return [call!, counts.get(call!)!];
  });
}

describe('storage-level: repair and recovery are atomic', () => {
  test.for(Object.entries(cases))('%s is atomic no matter which operation fails', async ([name, one], context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    const made = join(root, 'made');
    const content = await written(made, 'killed');
    const { storeId } = JSON.parse(content.state) as { storeId: string };
    one.damage(made);
    const report = join(root, 'strace');
    const copyOf = (to: string): string => {
      const directory = join(root, to);
      rmSync(directory, { recursive: true, force: true });
      rmSync(`${directory}-copy`, { recursive: true, force: true });
      cpSync(made, directory, { recursive: true });
      return directory;
    };
    const changed = copyOf('changed');
    assert.equal(run([...tracer(report), '-e', `trace=${calls}`], changed, one, `${changed}-copy`), 'done');
    const operations = readOperations(report);
    const [before, after] = [await start(copyOf('before'), storeId), await start(changed, storeId)];
    assert.notEqual(before, after);
    const counts = new Map<string, number>();
    const tryWith = async (command: (directory: string) => string[], what: string): Promise<void> => {
      const directory = copyOf('data');
      const ended = run(command(directory), directory, one, `${directory}-copy`);
      const found = await start(directory, storeId);
      const isDone = found === after;
      assert.ok(isDone || found === before, `${what}: ${found.slice(0, 500)}`);
      assert.ok(isDone || ended !== 'done', `${what}: reported success, but the change was not applied`);
      rmSync(`${directory}-copy`, { recursive: true, force: true });
      if (!isDone) await assert.doesNotReject(rerun(directory, one, `${directory}-copy`), what);
      assert.equal(await start(directory, storeId), after, `${what}, after a rerun`);
      const key = `${ended}, ${isDone ? 'done' : 'not done'}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
    };
    // Kill the process at writes to the files that startup reads.
    for (let at = 1 + offset; ; at += Math.min(stride, 9)) {
      const isReached = (): boolean => /killed by SIGKILL/.test(readFileSync(report, 'utf8'));
      await tryWith(
        (directory) => strace(report, filesOf(directory), `write,pwrite64:signal=SIGKILL:when=${at}`),
        `kill at write ${at}`,
      );
      if (!isReached()) break;
    }
    const failing = shareOf(name, Object.keys(cases), ['statx', 'unlink']);
    // A file must not be treated as missing when stat fails with an I/O error.
    for (let at = 1 + offset; failing.includes('statx'); at += Math.min(stride, 23)) {
      const fault = `statx:error=EIO:when=${at}`;
      await tryWith((directory) => strace(report, filesOf(directory), fault), fault);
      if (!readFileSync(report, 'latin1').includes('(INJECTED)')) break;
    }
    // LevelDB silently continues when it cannot remove a WAL.
    for (let at = 1; failing.includes('unlink') && at <= 6; at += isLong ? 1 : 4) {
      const inject = `inject=unlink:error=EIO:when=${at}`;
      await tryWith(() => [...tracer(report), '-e', 'trace=unlink', '-e', inject], inject);
    }
    for (const [way, fault] of ['signal=SIGKILL', 'error=EIO'].entries()) {
      // Iterate backward, so that the sample includes operations after the commit point.
      for (let i = operations.length - 1 - ((offset + 11 * way) % stride); i >= 0; i -= stride) {
        const [call, at] = operations[i]!;
        const inject = `inject=${call}:${fault}:when=${at}`;
        const command = [...tracer(report, fault), '-e', `trace=${call}`, '-e', inject];
        await tryWith(() => command, `${fault} at ${call} ${at}`);
      }
    }
    console.log(
      `level, ${name}: ${[...counts].map(([key, count]) => `${count} ${key}`).join('; ')} of ${operations.length} operations`,
    );
    assert.ok(
      [...counts].some(([key]) => key === 'killed, done') && [...counts].some(([key]) => key === 'killed, not done'),
    );
  });

  test('startup fails if it cannot determine whether a change was committed', async (context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    const directory = join(root, 'data');
    await written(directory, 'closed');
    const change = join(directory, 'change');
    const report = join(root, 'strace');
    // The `change` directory is fsynced after the rename that commits it, so this kills the process just after the
    // commit.
    const killed = strace(report, [change], 'fsync:signal=SIGKILL');
    assert.equal(run(killed, directory, cases['a recovery']!, join(root, 'copy')), 'killed');
    assert.ok(existsSync(change));
    const [program, ...args] = strace(report, [change], 'statx,access:error=EIO');
    const writer = new URL('support/writer.mjs', import.meta.url).pathname;
    const { stdout } = spawnSync(program!, [...args, process.execPath, writer, directory, '1', '3'], {
      encoding: 'utf8',
      timeout: 120_000,
      killSignal: 'SIGKILL',
    });
    assert.match(stdout, /^failed RAFT_STORAGE_IO cannot inspect .*EIO/);
    await assert.rejects(levelStorage({ directory }).open(identity), { code: 'RAFT_STORAGE_IDENTITY' });
  });
});
