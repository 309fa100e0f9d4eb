import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { root } from './packages.mjs';

/**
 * Imports a module of tests/simulate. It is bundled first, so that worker threads can load it, and it runs on the built
 * packages.
 * @param {string} name
 */
export async function importSimulator(name) {
  const program = join(root, `reports/simulate/${name}.mjs`);
  const { output } = await build({
    input: join(root, `tests/simulate/${name}.ts`),
    platform: 'node',
    external: (id) => !id.startsWith('.') && !isAbsolute(id),
    resolve: { extensionAlias: { '.js': ['.ts', '.js'] } },
    transform: { target: 'es2026' },
    output: { format: 'esm', keepNames: true },
    write: false,
  });

  // Replace the file atomically, because the worker threads of another run may be loading it.
  mkdirSync(dirname(program), { recursive: true });
  writeFileSync(`${program}.${process.pid}`, output[0].code);
  renameSync(`${program}.${process.pid}`, program);
  return import(pathToFileURL(program).href);
}
