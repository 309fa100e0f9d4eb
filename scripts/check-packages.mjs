// Packs every package as it would be published, and checks that its exports exist and its types resolve. Also compiles
// the declarations with the compiler versions and settings that users may have.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { getExitCode } from '@arethetypeswrong/cli/internal/getExitCode';
import { publint } from 'publint';
import { packages, packAll, root } from './packages.mjs';

const ours = createRequire(import.meta.url);
const attw = createRequire(ours.resolve('@arethetypeswrong/cli/package.json')).resolve('@arethetypeswrong/core');

const folder = mkdtempSync(join(tmpdir(), 'raft-packages-'));
try {
  checkTypes();
  packAll(folder);
  // Starting the tools for each package takes longer than the checks, so call them as libraries. Their commands run
  // only to explain a failure.
  for (const name of readdirSync(folder)) {
    const tarball = join(folder, name);
    const bytes = new Uint8Array(readFileSync(tarball));
    if (!(await passesPublint(bytes))) fail(`publint run "${tarball}" --strict`);
    // The CLI packages have no importable entry point, so there are no types to check.
    if (/^raft-(cluster|server|client)-/.test(name)) continue;
    if (!(await passesAttw(bytes))) fail(`attw "${tarball}" --ignore-rules cjs-resolves-to-esm --no-emoji --no-color`);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/** @param {Uint8Array<ArrayBuffer>} tarball */
async function passesPublint(tarball) {
  const { messages } = await publint({ pack: { tarball: tarball.buffer }, strict: true });
  return messages.every(({ type }) => type !== 'error');
}

/** @param {Uint8Array} tarball */
async function passesAttw(tarball) {
  const { checkPackage, createPackageFromTarballData } = await import(pathToFileURL(attw).href);
  const analysis = await checkPackage(createPackageFromTarballData(tarball));
  // `module: node16` does not know that Node.js can require an ES module. `module: commonjs` (node10) must resolve.
  return getExitCode(analysis, { ignoreResolutions: ['node16-cjs'] }) === 0;
}

/** Compiles the declarations without `skipLibCheck` on TypeScript 7, 6 and 5.6 (the version that attw installs). */
function checkTypes() {
  const declarations = packages.flatMap(({ folder: directory, manifest }) =>
    Object.values(manifest.exports ?? {}).flatMap(({ types }) => (types === undefined ? [] : join(directory, types))),
  );
  const older = createRequire(attw);
  /** @type {(compiler: string, flags: string, files?: string[]) => void} */
  const compile = (compiler, flags, files = declarations) => {
    run(
      `node "${compiler}" --noEmit --strict --skipDefaultLibCheck --target es2022 ${flags} ${files.join(' ')}`,
      folder,
    );
  };
  /** @type {(require: NodeJS.Require, name: string) => string} */
  const compilerOf = ({ resolve }, name) => join(dirname(resolve(`${name}/package.json`)), 'bin/tsc');
  const latest = compilerOf(ours, 'typescript');
  const forNode = `--types node --typeRoots "${join(root, 'node_modules/@types')}"`;
  for (const compiler of [latest, compilerOf(ours, 'typescript-6'), compilerOf(older, 'typescript')]) {
    compile(compiler, `--module nodenext ${forNode}`);
  }
  compile(latest, `--module esnext --moduleResolution bundler ${forNode}`);
  // The packages that run in browsers must compile with the DOM types and without the Node.js types.
  const forPages = declarations.filter((file) => /\/(core|kv|testkit|[a-z]+-memory)\/dist\/index/.test(file));
  compile(latest, '--module esnext --moduleResolution bundler --lib es2022,dom,esnext.disposable --types ""', forPages);
}

/** @param {string} command */
function run(command, cwd = root) {
  const { status, stdout, stderr } = spawnSync(command, { cwd, shell: true, encoding: 'utf8' });
  if (status === 0) return;
  console.error(`$ ${command}\n${stdout}${stderr}`);
  process.exitCode = 1;
}

/**
 * Records a failure, and prints the output of the command that explains it.
 * @param {string} command
 */
function fail(command) {
  console.error(`$ ${command}`);
  spawnSync(command, { cwd: root, shell: true, stdio: 'inherit' });
  process.exitCode = 1;
}
