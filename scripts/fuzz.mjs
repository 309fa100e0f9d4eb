// Fuzzes the parsers with malformed input: node scripts/fuzz.mjs [--inputs 200000] [--seed S] [--only NAME] [--max-ms MS]
// The fuzzer is bundled directly from the sources, so no build is needed.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { rolldown } from 'rolldown';

const root = join(import.meta.dirname, '..');
const program = join(root, 'reports/fuzz/main.mjs');
const bundle = await rolldown({
  input: join(root, 'tests/fuzz/main.ts'),
  platform: 'node',
  external: ['yargs', 'classic-level'],
  resolve: { conditionNames: ['@raft/source', 'import', 'node', 'default'], extensionAlias: { '.js': ['.ts', '.js'] } },
});
await bundle.write({ file: program, format: 'esm', sourcemap: true });
await bundle.close();
const { status } = spawnSync(
  process.execPath,
  ['--expose-gc', '--enable-source-maps', program, ...process.argv.slice(2)],
  { stdio: 'inherit' },
);
process.exitCode = status ?? 1;
