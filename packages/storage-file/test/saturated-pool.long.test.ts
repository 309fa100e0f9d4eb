import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { beforeEach, describe, expect, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

let root: string;
beforeEach(() => void (root = temporaryDirectory()));

describe('with a saturated thread pool', () => {
  const url = new URL('support/saturated-pool.mjs', import.meta.url);
  const script = fileURLToPath(url);
  const result = { lastBytes: [9, 10], snapshotBytes: 2 * 1024 * 1024, snapshots: 1, code: 'RAFT_STORAGE_IO' };
  const printed = (isPoolBlocked: boolean): string => `${JSON.stringify({ ...result, isPoolBlocked })}\n`;

  beforeEach(({ skip }) => {
    if (process.platform === 'win32') skip('needs named pipes in the file system');
    execFileSync('mkfifo', [join(root, 'pipe')]);
  });

  function run(command: string, args: string[], extra: Record<string, string> = {}): string {
    const env = { ...process.env, DIRECTORY: root, UV_THREADPOOL_SIZE: '4', DENO_NO_UPDATE_CHECK: '1', ...extra };
    const ended = spawnSync(command, args, { env, encoding: 'utf8', timeout: 120_000, killSignal: 'SIGKILL' });
    expect({ status: ended.status, stderr: ended.stderr }).toEqual({ status: 0, stderr: '' });
    return ended.stdout;
  }

  test('a storage keeps working, and its thread does not load preloaded modules', () => {
    const preload = join(root, 'preload.cjs');
    writeFileSync(preload, `if (!require('node:worker_threads').isMainThread) throw new Error('preloaded');`);
    const args = ['--require', preload, '--input-type=module', '-e', `import '${url.href}'`];
    expect(run(process.execPath, args, { NODE_OPTIONS: `--require "${preload}"` })).toBe(printed(true));
  });

  test('it works in a worker thread', () => {
    const source = `new (require('node:worker_threads').Worker)(${JSON.stringify(script)})`;
    expect(run(process.execPath, ['-e', source])).toBe(printed(true));
  });

  test('it works in a minified CommonJS bundle', async () => {
    const file = join(root, 'bundle.cjs');
    await build({ input: script, tsconfig: false, platform: 'node', output: { file, format: 'cjs', minify: true } });
    expect(run(process.execPath, [file])).toBe(printed(true));
  });

  test.for([['bun'], ['deno', 'run', '--allow-all']])('it works on %s', ([command, ...flags], { skip }) => {
    if (spawnSync(command!, ['--version']).error !== undefined) skip(`needs ${command}`);
    // Their pools may have more than four threads.
    expect([printed(true), printed(false)]).toContain(run(command!, [...flags, script]));
  });

  test.for([['node'], ['bun'], ['deno', 'run', '--allow-all']])(
    'on %s, one thread writes the log, and the kernel receives O_DSYNC',
    ([name, ...flags], { skip }) => {
      const command = name === 'node' ? process.execPath : name!;
      if (spawnSync(command, ['--version']).error !== undefined) skip(`needs ${command}`);
      if (spawnSync('strace', ['-o', '/dev/null', 'true']).status !== 0) skip('needs strace and ptrace permission');
      // With -ff, each thread has its own report.
      const traced = ['-ff', '-y', '-s0', '-e', 'trace=execve,openat,pwrite64', '-o', join(root, 'trace')];
      expect(run('strace', [...traced, command, ...flags, script], { SATURATE: 'no' })).toBe(printed(false));
      const writers = readdirSync(root)
        .filter((file) => file.startsWith('trace.'))
        .map((file) => readFileSync(join(root, file), 'utf8'))
        .filter((report) => /^pwrite64\(\d+<.*\.log>/m.test(report));
      expect(writers).toHaveLength(1);
      expect(writers[0], 'the writer is the main thread').not.toContain('execve(');
      const openedAs = new Map<string, string>();
      for (const line of writers[0]!.split('\n')) {
        const opened = /^openat\(.* = (\d+)</.exec(line)?.[1];
        if (opened !== undefined) openedAs.set(opened, line);
        const written = /^pwrite64\((\d+)<.*\.log>/.exec(line)?.[1];
        if (written !== undefined) expect(openedAs.get(written)).toContain('O_DSYNC');
      }
    },
  );

  // Node.js 26 denies fsync whatever is allowed.
  test('under the permission model, it warns that it has no I/O thread, and does not open without fsync', () => {
    const allowed = [
      '--allow-fs-read=*',
      '--allow-fs-write=*',
      '--allow-child-process',
      '--allow-worker',
      '--allow-net',
    ];
    const source = `process.on('unhandledRejection', (error) => console.log(error.code, error.message)); import('${url.href}')`;
    const output = run(process.execPath, ['--permission', ...allowed, '--no-warnings', '-e', source], {
      SATURATE: 'no',
    });
    expect(output.split(/(?<=\n)/)).toEqual([
      expect.stringMatching(/^warn: .*permission model/),
      expect.stringMatching(/^RAFT_STORAGE_IO cannot create .*Permission Model/),
    ]);
  });
});
