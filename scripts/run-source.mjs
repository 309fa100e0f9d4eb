import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { rolldown } from 'rolldown';

/**
 * Runs `tests/NAME/main.ts` with this process's arguments. It is bundled directly from the sources, so no build is needed.
 * @param {string} name
 * @param {string[]} nodeFlags
 */
export async function runSource(name, nodeFlags) {
  const root = join(import.meta.dirname, '..');
  const program = join(root, 'reports', name, 'main.mjs');
  const bundle = await rolldown({
    input: join(root, 'tests', name, 'main.ts'),
    platform: 'node',
    external: ['yargs', 'classic-level', 'rolldown'],
    resolve: {
      conditionNames: ['@raft/source', 'import', 'node', 'default'],
      extensionAlias: { '.js': ['.ts', '.js'] },
    },
  });
  await bundle.write({ file: program, format: 'esm', sourcemap: true });
  await bundle.close();
  const args = [...nodeFlags, '--enable-source-maps', program, ...process.argv.slice(2)];
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
}
