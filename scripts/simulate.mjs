// Runs the simulators on the built packages: pnpm simulate --help
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';

const root = join(import.meta.dirname, '..');
const program = join(root, 'reports/simulate/main.mjs');
const { output } = await build({
  input: join(root, 'tests/simulate/main.ts'),
  platform: 'node',
  external: (id) => !id.startsWith('.') && !isAbsolute(id),
  resolve: { extensionAlias: { '.js': ['.ts', '.js'] } },
  transform: { target: 'es2023' },
  output: { format: 'esm', keepNames: true },
  write: false,
});

// Replace the file atomically, because the worker threads of another run may be loading it.
mkdirSync(dirname(program), { recursive: true });
writeFileSync(`${program}.${process.pid}`, output[0].code);
renameSync(`${program}.${process.pid}`, program);
await import(pathToFileURL(program).href);
