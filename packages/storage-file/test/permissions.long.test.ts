import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

/** Opens a storage under the permission model, and returns its warnings and its error. */
function openWith(...allowed: string[]): string {
  const flags = ['--permission', '--allow-fs-read=*', '--allow-net', ...allowed];
  const source = `
    import { fileStorage } from '${new URL('../dist/index.js', import.meta.url).href}';
    const storage = fileStorage({ directory: process.argv[1], logger: (level, message) => console.log(level, message) });
    await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'g' }).catch((error) => console.log(error.message));
    await storage.close();`;
  const args = [...flags, '--no-warnings', '--input-type=module', '-e', source, temporaryDirectory()];
  return execFileSync(process.execPath, args, { encoding: 'utf8' });
}

test('locks the directory without the permission to run child processes', (context) => {
  if (process.platform !== 'linux') context.skip('only Linux uses the flock command');
  // Node.js 26 denies fsync whatever is allowed, so the storage gets past the lock, and fails at its first file.
  expect(openWith('--allow-fs-write=*')).toMatch(
    /^warn cannot start the I\/O thread.*\ncannot create .*store: fdatasync API is disabled.*\n$/,
  );
});

test('names a permission that it cannot work without', () => {
  expect(openWith()).toMatch(/grant the FileSystemWrite permission for /);
});
