import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '../support/ports.js';
import { isLong } from '../support/tier.js';

// Fails each write of a startup, a shutdown and a takeover with ENOSPC, once and until space is freed. Afterward, the
// node must start with all acknowledged data. Workers that share a directory must recover without a restart.

const support = (name: string): string => fileURLToPath(new URL(`support/full-disk/${name}`, import.meta.url));

/** Failing every write is slow, so a short run takes a fixed sample. */
const stepOf = (scenario: string): number => (isLong ? 1 : scenario === 'new' ? 11 : 4);

const subjects = ['joinCluster', 'shared', 'simplefile', 'level', 'raft-server simplefile', 'raft-server level'];
const sweeps = [
  ['shared', 'takeover'],
  ...subjects.flatMap((subject) => [
    [subject, 'new'],
    [subject, 'existing'],
  ]),
] as [subject: string, scenario: string][];

function skipReason(subject: string): string | undefined {
  if (spawnSync('getconf', ['GNU_LIBC_VERSION']).status !== 0) return 'requires glibc';
  if (spawnSync('cc', ['--version']).status !== 0) return 'requires a C compiler';
  const isSlow = subject.startsWith('raft-server') && !isLong;
  return isSlow ? 'starts hundreds of servers; use pnpm test:long' : undefined;
}

it.for(sweeps)('survives a full disk at any write: %s, %s', { timeout: 1_800_000 }, async (sweep, context) => {
  const reason = skipReason(sweep[0]);
  if (reason !== undefined) return context.skip(reason);
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'raft-full-')));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const env = {
    ...process.env,
    LD_PRELOAD: join(root, 'preload.so'),
    FULL_DISK_ROOT: join(root, 'disk'),
    FULL_DISK_CONTROL: join(root, 'control'),
    FULL_DISK_PORT: `${await freeBasePort()}`,
    // io_uring would bypass the C library.
    UV_USE_IO_URING: '0',
  };
  mkdirSync(env.FULL_DISK_ROOT);
  writeFileSync(env.FULL_DISK_CONTROL, new Int32Array(3));
  const run = promisify(execFile);
  await run('cc', ['-shared', '-fPIC', '-o', env.LD_PRELOAD, support('preload.c'), '-ldl']);
  const { signal } = context;
  const args = ['--enable-source-maps', support('sweep.mjs'), ...sweep, `${stepOf(sweep[1])}`];
  const { stdout } = await run(process.execPath, args, { env, signal });
  console.log(`${sweep.join(', ')}: ${stdout.trim()} cases`);
  expect(Number(stdout)).toBeGreaterThanOrEqual(isLong ? 10 : 2);
});
