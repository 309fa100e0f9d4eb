// Packs every package as it would be published, and checks that its exports exist and its types resolve. Also compiles
// the declarations with the compiler versions and settings that users may have.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packages, packAll, root } from './packages.mjs';
import { outdated } from './sizes.mjs';

const folder = mkdtempSync(join(tmpdir(), 'raft-packages-'));
try {
  checkTypes();
  packAll(folder);
  const differences = outdated(folder);
  if (differences.length > 0) {
    console.error(`${differences.join('\n')}\nRun: pnpm sizes`);
    process.exitCode = 1;
  }
  for (const name of readdirSync(folder)) {
    const tarball = join(folder, name);
    run(`publint run "${tarball}" --strict`);
    // The CLI packages have no importable entry point, so there are no types to check.
    if (name.startsWith('raft-core') || !/^raft-(cluster|server|client)-/.test(name)) {
      run(`attw "${tarball}" --profile esm-only --no-emoji --no-color`);
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/** Compiles the declarations without `skipLibCheck` on TypeScript 7, 6 and 5.6 (the version that attw installs). */
function checkTypes() {
  const declarations = packages.flatMap(({ folder: directory, manifest }) =>
    Object.values(manifest.exports ?? {}).flatMap(({ types }) => (types === undefined ? [] : join(directory, types))),
  );
  const ours = createRequire(import.meta.url);
  const ofTools = createRequire(ours.resolve('@arethetypeswrong/cli/package.json'));
  const older = createRequire(ofTools.resolve('@arethetypeswrong/core'));
  /** @type {(compiler: string, flags: string, files?: string[]) => void} */
  const compile = (compiler, flags, files = declarations) => {
    run(`node "${compiler}" --noEmit --strict --target es2022 ${flags} ${files.join(' ')}`, folder);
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
