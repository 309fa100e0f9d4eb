import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test, vi } from 'vitest';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { nodeFileSystem } from '../src/disk/node-file-system.js';
import { entry, identity } from './support/model.js';

let directory: string;
beforeEach(() => void (directory = temporaryDirectory()));
afterEach(() => {
  vi.unstubAllEnvs();
});

const entryPoint = new URL('../dist/index.js', import.meta.url).href;

describe('storage-file: opening a directory', () => {
  test.each(['1', 'a/b', './c//d/', '../e'])('creates the relative directory %s', async (relative) => {
    const before = process.cwd();
    mkdirSync(join(directory, 'here'));
    process.chdir(join(directory, 'here'));
    try {
      const storage = fileStorage({ directory: relative });
      await storage.open(identity);
      await storage.close();
      assert(readdirSync(join(directory, 'here', relative)).includes('store'));
    } finally {
      process.chdir(before);
    }
  });

  test('removes only its own temporary files', async () => {
    const storage = fileStorage({ directory });
    await storage.open(identity);
    await storage.close();
    for (const name of ['0000000002.snapshot.tmp', 'notes.tmp']) writeFileSync(join(directory, name), 'x');
    await assert.rejects(storage.open({ ...identity, nodeId: 'x' }), { code: 'RAFT_STORAGE_IDENTITY' });
    assert(readdirSync(directory).includes('0000000002.snapshot.tmp'));
    await storage.open(identity);
    await storage.close();
    assert.deepEqual(
      readdirSync(directory).filter((name) => name.endsWith('.tmp')),
      ['notes.tmp'],
    );
  });

  test('reports the original error when cleanup also fails', async () => {
    const storage = fileStorage({ directory });
    await storage.open(identity);
    await storage.close();
    writeFileSync(join(directory, 'store.tmp'), '');
    const broken = async (): Promise<never> => {
      throw Object.assign(new Error('EIO'), { code: 'EIO' });
    };
    const fileSystem = {
      ...nodeFileSystem,
      remove: broken,
      list: async () => ['store', 'store.tmp', '0000000001.snapshot'],
      open: async (...args: Parameters<typeof nodeFileSystem.open>) => {
        const file = await nodeFileSystem.open(...args);
        const close = async (): Promise<void> => file.close().then(broken);
        return {
          read: file.read.bind(file),
          write: file.write.bind(file),
          sync: broken,
          size: () => file.size(),
          close,
        };
      },
    };
    const failed = { code: 'RAFT_STORAGE_IO', message: /\.snapshot: ENOENT/ };
    await assert.rejects(fileStorage({ directory, fileSystem }).open(identity), failed);
    await storage.open(identity);
    await storage.close();
  });

  test('locks with a socket file, and does not warn, when flock is not installed', async (context) => {
    if (process.platform !== 'linux') context.skip('only Linux uses the flock command');
    vi.stubEnv('RAFT_TEST_FLOCK', 'real');
    vi.stubEnv('PATH', directory);
    const output: string[] = [];
    const storage = fileStorage({ directory, logger: (level, message) => void output.push(`${level}: ${message}`) });
    await storage.open(identity);
    assert.match(readdirSync(directory).join(), /LOCK-/);
    await storage.close();
    assert.doesNotMatch(output.join('\n'), /flock/);
  });

  test('fails while a process in another container holds the lock file', async (context) => {
    if (spawnSync('flock', ['--version']).status !== 0) context.skip('requires the flock command');
    vi.stubEnv('RAFT_TEST_FLOCK', 'real');
    const other = spawn('flock', ['-x', join(directory, 'LOCK'), 'sh', '-c', 'echo locked; cat']);
    await once(other.stdout, 'data');
    const storage = fileStorage({ directory });
    await assert.rejects(storage.open(identity), { code: 'RAFT_STORAGE_IN_USE' });
    other.stdin.end();
    await once(other, 'close');
    await storage.open(identity);
    await storage.close();
  });

  test('fsyncs every parent directory before creating the superblock', (context) => {
    const report = join(directory, 'report');
    const script = `
      import { fileStorage } from ${JSON.stringify(entryPoint)};
      const storage = fileStorage({ directory: ${JSON.stringify(join(directory, 'a/b/c'))} });
      await storage.open(${JSON.stringify(identity)});
      await storage.close();`;
    const traced = ['-f', '-y', '-e', 'trace=fsync,rename', '-o', report];
    if (spawnSync('strace', ['-o', '/dev/null', 'true']).status !== 0)
      context.skip('requires strace and ptrace permission');
    const { status, stderr } = spawnSync('strace', [...traced, process.execPath, '--input-type=module', '-e', script]);
    assert.equal(status, 0, String(stderr));
    const text = readFileSync(report, 'utf8');
    const store = text.indexOf('c/store"');
    for (const path of ['', '/a', '/a/b']) {
      const synced = text.indexOf(`<${directory}${path}>)`);
      assert(synced > 0 && synced < store, `${directory}${path} was not fsynced before the superblock was created`);
    }
  });
});

describe('storage-file: running out of file descriptors', () => {
  test('resumes once descriptors are available again', async () => {
    const script = `
      import { openSync, closeSync } from 'node:fs';
      import { fileStorage } from ${JSON.stringify(entryPoint)};
      const storage = fileStorage({ directory: ${JSON.stringify(directory)}, segmentBytes: 131072 });
      await storage.open(${JSON.stringify(identity)});
      const append = (index) => storage.append({ entries: [{ index, term: 1, type: 1, data: new Uint8Array(20000) }] });
      await append(1);
      const taken = [];
      try { for (;;) taken.push(openSync('/dev/null')); } catch (error) { console.log(error.code); }
      // These appends need new segments, and therefore new descriptors.
      let done = 1;
      const rest = (async () => { for (let index = 2; index <= 30; index++) { await append(index); done = index; } })();
      rest.catch((error) => console.log(error.message));
      setTimeout(() => { console.log(done < 30 ? 'waits' : 'does not wait'); for (const fd of taken) closeSync(fd); }, 500);
      await rest;
      await storage.close();
      console.log('done');`;
    const child = spawn(
      'sh',
      ['-c', 'ulimit -n 200; exec "$0" --input-type=module -e "$1"', process.execPath, script],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    let output = '';
    child.stdout.on('data', (text: Buffer) => (output += text.toString()));
    await once(child, 'close');
    assert.equal(output, 'EMFILE\nwaits\ndone\n');
  });
});

test('storage-file: opens each segment only once when reading a long range of the log', async () => {
  let opened = 0;
  const fileSystem = {
    ...nodeFileSystem,
    open: (...args: Parameters<typeof nodeFileSystem.open>) => {
      if (args[1] === 'read' && args[0].endsWith('.log')) opened++;
      return nodeFileSystem.open(...args);
    },
  };
  const storage = fileStorage({ directory, segmentBytes: 4 * 1024 * 1024, fileSystem });
  await storage.open(identity);
  for (let i = 0; i < 40; i++) {
    await storage.append({ entries: Array.from({ length: 50 }, (_, at) => entry(i * 50 + at + 1, 1, 4000)) });
  }
  await storage.close();
  const restored = await storage.open(identity);
  opened = 0;
  const entries = await storage.entries(1, restored.lastIndex, 64 * 1024 * 1024);
  assert.equal(entries.length, 2000);
  for (const [at, { index, data }] of entries.entries()) {
    assert(index === at + 1 && Buffer.compare(data, entry(index, 1, 4000).data) === 0, `entry ${index}`);
  }
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log')).length;
  assert(opened <= segments, `${opened} openings of ${segments} segments`);
  await storage.close();
});
