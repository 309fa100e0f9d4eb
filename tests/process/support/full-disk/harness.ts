import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { TestContext } from 'vitest';
import { freeBasePort } from '../../../support/ports.js';

const run = promisify(execFile);
const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const canPreload =
  spawnSync('getconf', ['GNU_LIBC_VERSION']).status === 0 && spawnSync('cc', ['--version']).status === 0;

/** Runs a script of this folder with a C file of this folder preloaded, and resolves with its output. */
export async function runPreloaded(
  context: TestContext,
  library: string,
  script: string,
  args: readonly string[],
): Promise<string> {
  if (!canPreload) context.skip('requires glibc and a C compiler');
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'raft-disk-')));
  context.onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const env = {
    ...process.env,
    LD_PRELOAD: join(root, 'preload.so'),
    FULL_DISK_ROOT: join(root, 'disk'),
    FULL_DISK_CONTROL: join(root, 'control'),
    FULL_DISK_PORT: `${await freeBasePort()}`,
    NODE_COMPILE_CACHE: join(root, 'cache'),
    // io_uring would bypass the C library.
    UV_USE_IO_URING: '0',
  };
  mkdirSync(env.FULL_DISK_ROOT);
  writeFileSync(env.FULL_DISK_CONTROL, new Int32Array(4));
  await run('cc', ['-shared', '-fPIC', '-o', env.LD_PRELOAD, pathOf(library), '-ldl']);
  const { stdout } = await run(process.execPath, [pathOf(script), ...args], { env, signal: context.signal });
  return stdout.trim();
}
