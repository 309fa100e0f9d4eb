import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, describe, test } from 'vitest';
import { ClassicLevel } from 'classic-level';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { openContent, written } from './support/corruption.js';
import { identity } from './support/model.js';
import { skipReason } from './support/strace.js';

// Pauses a repair or recovery at each mutating operation and checks that no other process can open the directory.

const calls = 'rename,unlink,unlinkat,rmdir,link,linkat,mkdir,fsync,fdatasync';
const script = new URL('support/changer.mjs', import.meta.url).pathname;

let root: string;
beforeEach(() => void (root = temporaryDirectory()));

/** Returns whether LevelDB's own lock is held. Treats a missing database as locked, because opening would create it. */
async function isLocked(database: string): Promise<boolean> {
  if (!existsSync(join(database, 'CURRENT'))) return true;
  const level = new ClassicLevel(database, { errorIfExists: true });
  const error = (await level.open().catch((reason: unknown) => reason)) as Error;
  return (error.cause as { code?: string }).code === 'LEVEL_LOCKED';
}

describe('storage-level: directory lock during a repair or recovery', { timeout: 300_000 }, () => {
  test.for(['recover', 'repair'])('%s: excludes other processes at every step', async (what, context) => {
    const reason = skipReason();
    if (reason !== undefined) return context.skip(reason);
    const directory = join(root, 'data');
    await written(directory, 'killed');
    if (what === 'repair') rmSync(join(directory, 'raft-level'));
    const report = join(root, 'strace');
    const stops = ['-f', '-o', report, '-e', `trace=${calls}`, '-e', `inject=${calls}:signal=SIGSTOP`];
    const command = [...stops, process.execPath, script, directory, what, join(root, 'copy')];
    const child = spawn('strace', command, { detached: true, stdio: 'ignore' });
    const tell = (signal: NodeJS.Signals): unknown => child.exitCode ?? process.kill(-child.pid!, signal);
    context.signal.addEventListener('abort', () => tell('SIGKILL'));
    let tried = 0;
    const levelLocks: boolean[] = [];
    try {
      while (child.exitCode === null && child.signalCode === null) {
        const output = existsSync(report) ? readFileSync(report, 'latin1') : '';
        const stops = output.match(/--- SIGSTOP /g)?.length ?? 0;
        if (stops > tried) {
          const where = `after ${output.trimEnd().split('\n').slice(-3).join('\n')}`;
          await assert.rejects(levelStorage({ directory }).open(identity), { code: 'RAFT_STORAGE_IN_USE' }, where);
          await assert.rejects(inspectLevelStorage({ directory }), { code: 'RAFT_STORAGE_IN_USE' }, where);
          // A process that opens LevelDB directly sees only LevelDB's lock, so that must be held until the change is
          // applied.
          if (existsSync(join(directory, 'change', 'db')) || existsSync(join(directory, 'change', 'old')))
            levelLocks.push(await isLocked(join(directory, 'db')));
          tried = stops;
          tell('SIGCONT');
        }
        await sleep(1);
      }
    } finally {
      tell('SIGKILL');
    }
    assert.equal(child.exitCode, 0);
    assert.ok(tried > 20, `stopped ${tried} times`);
    assert.ok(levelLocks.length > 5 && !levelLocks.includes(false), levelLocks.join());
    if (what === 'repair') await openContent(directory);
    else await assert.rejects(openContent(directory), { code: 'RAFT_STORAGE_IDENTITY' });
  });
});
