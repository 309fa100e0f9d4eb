// node scripts/compile.mjs [--no-declarations] [FOLDER …]
// Builds the given packages, or all of them, with one compiler process and one bundler process. `pnpm build` runs this
// script through Turborepo's cache. Types are checked by `pnpm check`, not here.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { makePage, makeScript } from '../apps/dashboard/scripts/page.mjs';
import { bundleLibrary } from './bundle-library.mjs';
import { bundleCommands } from './bundle.mjs';
import { compiled, root } from './packages.mjs';

const dashboard = join(root, 'apps/dashboard');
const servesDashboard = new Set(['@raft/monitor', 'raft-server']);
/** @type {Promise<string> | undefined} */
let page;
const dashboardPage = () => (page ??= makePage());

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { 'no-declarations': { type: 'boolean', default: false } },
});
const all = [dashboard, ...compiled.map(({ folder }) => folder)];
const folders = positionals.length === 0 ? all : positionals.map((path) => resolve(path));
const unknown = folders.find((folder) => !all.includes(folder));
if (unknown !== undefined) throw new Error(`cannot build ${unknown}: not the folder of a package with sources`);
const selected = compiled.filter(({ folder }) => folders.includes(folder));

// The bundles read only sources, so they need neither the compiler nor each other.
const declarations = values['no-declarations'] || selected.length === 0 ? undefined : writeDeclarations();
try {
  if (folders.includes(dashboard)) await buildDashboard();
  for (const { folder, manifest } of selected) {
    await (manifest.bin === undefined ? bundleLibrary : bundleCommands)(folder, manifest);
    if (servesDashboard.has(manifest.name)) await writeLivePage(folder);
  }
} finally {
  await declarations;
}

/** Writes the declarations of the selected packages and of their dependencies. */
async function writeDeclarations() {
  // The compiler reads these generated declarations, but does not emit them.
  cpSync(join(root, 'proto/src/generated/protos.d.ts'), join(root, 'proto/dist/generated/protos.d.ts'));
  const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
  const args = [compiler, '-b', '--noCheck', ...selected.map(({ folder }) => folder)];
  const [code] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'exit');
  if (code !== 0) process.exitCode = 1;
}

/** Writes the playground, and the script that it loads to simulate whole nodes. */
async function buildDashboard() {
  mkdirSync(join(dashboard, 'dist'), { recursive: true });
  writeFileSync(join(dashboard, 'dist/index.html'), await dashboardPage());
  // Keep class names, because the simulator's log prints errors by name.
  writeFileSync(join(dashboard, 'dist/simulator.js'), await makeScript('simulator.ts', { keepNames: true }));
}

/**
 * Writes the dashboard next to the code that serves it. `data-live` tells the page that it has a real cluster to show.
 * @param {string} folder
 */
async function writeLivePage(folder) {
  const html = (await dashboardPage()).replace('<html ', '<html data-live ');
  writeFileSync(join(folder, 'dist/page.html.gz'), gzipSync(html, { level: 9 }));
}
