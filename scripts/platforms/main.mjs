// `pnpm test:platforms` installs each platform outside the workspace, and tests the packed packages on it.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { environment, packages, packAll, root, tarballName } from '../packages.mjs';
import { freeBasePort } from '../ports.mjs';
import { testInstalls } from './installs.mjs';
import { runScenario } from './scenario.mjs';

/** @type {Record<string, string>} */
const versions = {
  ...JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).devDependencies,
  ...JSON.parse(readFileSync(join(import.meta.dirname, 'runtimes.json'), 'utf8')),
  '@swc/core': '1.16.32',
  '@swc/jest': '0.2.39',
  jest: '30.5.2',
  next: '16.5.3',
  react: '19.3.1',
  'react-dom': '19.3.1',
};

const env = {
  ...environment,
  DO_NOT_TRACK: '1',
  DENO_NO_UPDATE_CHECK: '1',
  NEXT_TELEMETRY_DISABLED: '1',
  npm_config_update_notifier: 'false',
};
const express = ['express', 'express-session'];

/** Thrown if this machine cannot install a platform. */
class Skip extends Error {}

/** @type {Record<string, (cwd: string) => void | Promise<void>>} */
const platforms = {
  async archive(cwd) {
    install(cwd, ['bun']);
    for (const runtime of [process.execPath, join(cwd, 'node_modules/.bin/bun')]) {
      run(cwd, [runtime, '--version']);
      const args = ['archive.mjs', String(await freeBasePort())];
      assert.equal(execFileSync(runtime, args, { cwd, env, encoding: 'utf8', timeout: 300_000 }), '100 1 100\n');
    }
  },

  bun: (cwd) => testRuntime(cwd, 'Bun', ['bun']),
  deno: (cwd) => testRuntime(cwd, 'Deno', ['deno', 'run', '--allow-all']),

  jest(cwd) {
    const { transformers, config, flag } = jestRecipes();
    install(cwd, ['jest', ...transformers]);
    runJest(cwd, 'mjs', { NODE_OPTIONS: flag });
    runJest(cwd, 'cjs', { NODE_OPTIONS: flag });
    runJest(cwd, 'cjs', {}, config);
  },

  async next(cwd) {
    install(cwd, ['next', 'react', 'react-dom']);
    run(cwd, [process.execPath, 'node_modules/next/dist/bin/next', 'build']);
    // Leave the project's node_modules behind, as a deployment does.
    const deployed = `${cwd}-standalone`;
    remove(deployed);
    cpSync(join(cwd, '.next/standalone'), deployed, { recursive: true });
    await runScenario([process.execPath, join(deployed, 'server.js')], {
      cwd,
      env: { ...env, NEXT_MANUAL_SIG_HANDLE: 'true' },
      isNext: true,
    });
  },

  npm11: (cwd) => testNpm(cwd, '11.21.3'),
  npm12: (cwd) => testNpm(cwd, '12.2.3'),

  async wine(cwd) {
    if (process.platform !== 'linux' || process.arch !== 'x64') throw new Skip('needs Linux on x64');
    const node = installWindowsNode();
    if (!has('wine')) {
      if (process.getuid?.() !== 0 || !has('apt-get')) throw new Skip('needs wine, or root and apt-get to install it');
      run(root, ['apt-get', 'update']);
      run(root, ['apt-get', 'install', '--yes', '--no-install-recommends', 'wine', 'wine64']);
    }
    install(cwd, express);
    // The overrides keep Wine from downloading Mono and Gecko, and from adding menu entries.
    const wine = {
      WINEPREFIX: join(directory, 'wine-prefix'),
      WINEDEBUG: '-all',
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    };
    try {
      run(cwd, ['wine', 'winecfg', '-v', 'win10'], wine);
      await runScenario(['wine', node, 'server.mjs'], { cwd, env: { ...env, ...wine } });
    } finally {
      // The server of this prefix exits a few seconds after its last process.
      run(cwd, ['wineserver', '--wait'], wine);
    }
  },
};

/** @type {(cwd: string, command: string[], variables?: NodeJS.ProcessEnv) => void} */
function run(cwd, [file, ...args], variables) {
  execFileSync(file, args, { cwd, env: { ...env, ...variables }, stdio: 'inherit', timeout: 900_000 });
}

/** @param {string} path */
const remove = (path) => rmSync(path, { recursive: true, force: true });

/** @param {string} command */
const has = (command) => spawnSync(command, ['--version']).error === undefined;

/**
 * Sets up the test project with the tarballs and the named packages. Only the latter are reused from an earlier run.
 * @param {string} cwd
 * @param {string[]} names
 */
function install(cwd, names) {
  const manifests = packages.map(({ manifest }) => manifest).filter(({ name }) => name.startsWith('@raft/'));
  const tarballs = manifests.map((manifest) => join(directory, 'packed', tarballName(manifest)));
  const pinned = names.map((name) => `${name}@${versions[name]}`);
  const stampFile = join(cwd, 'node_modules/.installed.json');
  const stamp = JSON.stringify([pinned, manifests]);
  const isInstalled = existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp;

  for (const stale of ['data', '.next']) remove(join(cwd, stale));
  mkdirSync(join(cwd, 'data'), { recursive: true });
  cpSync(join(root, 'tests/platforms/project'), cwd, { recursive: true });
  if (isInstalled) {
    // No dependency has changed, and npm would take as long as it did the first time.
    for (const [index, { name }] of manifests.entries()) {
      remove(join(cwd, 'node_modules', name, 'dist'));
      run(join(cwd, 'node_modules', name), ['tar', '-xzf', tarballs[index], '--strip-components=1']);
    }
  } else {
    remove(join(cwd, 'node_modules'));
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    const flags = ['--prefer-offline', '--no-audit', '--no-fund', '--no-package-lock'];
    run(cwd, ['npm', 'install', ...flags, ...tarballs, ...pinned]);
    writeFileSync(stampFile, stamp);
  }
}

/** Installs Node.js for Windows from conda-forge, and returns the path of its executable. */
function installWindowsNode() {
  const node = join(directory, 'node-26-win-64/node.exe');
  if (existsSync(node)) return node;
  if (!has('micromamba')) throw new Skip('needs micromamba to install Node.js for Windows');
  const spec = ['--override-channels', '--channel', 'conda-forge', '--platform', 'win-64', 'nodejs>=26.6,<27'];
  const { stdout } = spawnSync('micromamba', ['search', ...spec], { encoding: 'utf8' });
  if (!/\b26\.\d+\.\d+/.test(stdout)) throw new Skip('cannot find Node.js 26 for Windows on conda-forge');
  run(root, ['micromamba', 'create', '--yes', '--quiet', '--prefix', dirname(node), ...spec]);
  return node;
}

/**
 * Runs the scenario, and then the runtime's smoke tests, which add the commands, gRPC, LevelDB and TLS.
 * @type {(cwd: string, title: string, command: string[]) => Promise<void>}
 */
async function testRuntime(cwd, title, [name, ...flags]) {
  install(cwd, [name, ...express]);
  // Deno's entry in .bin is a Node.js wrapper, which cannot pass on SIGKILL.
  const bin = join(cwd, 'node_modules', name === 'deno' ? 'deno' : '.bin');
  await runScenario([join(bin, name), ...flags, 'server.mjs'], { cwd, env });
  run(root, ['pnpm', 'exec', 'vitest', 'run', 'tests/platforms/runtimes', '-t', title], {
    PATH: bin + delimiter + process.env.PATH,
  });
}

/** @type {(cwd: string, version: string) => Promise<void>} */
async function testNpm(cwd, version) {
  const PATH = [join(cwd, 'bin'), process.env.PATH].join(delimiter);
  run(directory, ['npm', 'install', '--global', '--prefix', cwd, `npm@${version}`], { PATH });
  const data = join(cwd, 'data');
  remove(data);
  mkdirSync(data);
  // pnpm sets this variable for scripts. It would keep the README's commands from installing their dependencies.
  await testInstalls(data, { ...env, PATH, pnpm_config_verify_deps_before_run: undefined });
}

function jestRecipes() {
  const page = readFileSync(join(root, 'docs/library/development.md'), 'utf8');
  /** @param {RegExp} pattern */
  const find = (pattern) => {
    const match = pattern.exec(page);
    if (match === null) throw new Error(`cannot find ${pattern} in the manual's Jest recipes`);
    return match[1];
  };
  return {
    example: find(/```js app\.test\.mjs\n(.+?)```/s)
      .replaceAll(/\bvi\b/g, 'jest')
      .replace("'vitest'", "'@jest/globals'"),
    flag: find(/NODE_OPTIONS=(\S+) npx jest/),
    transformers: find(/npm install --save-dev ([^`]+)/).split(' '),
    config: find(/```json\n([^`]+)/).replace('ts-jest', 'babel-jest'),
  };
}

/**
 * Runs the manual's example and our own cases, each with an empty cache.
 * @type {(cwd: string, format: 'mjs' | 'cjs', variables: NodeJS.ProcessEnv, config?: string) => void}
 */
function runJest(cwd, format, variables, config = '{}') {
  writeFileSync(join(cwd, 'jest.config.json'), config);
  const sources = { manual: jestRecipes().example, cases: readFileSync(join(cwd, 'jest-cases.mjs'), 'utf8') };
  for (const [name, source] of Object.entries(sources)) {
    const file = `${name}.test.${format}`;
    const commonJs = source
      .replace(/^import .*@jest.*$/m, '')
      .replaceAll(/^import (.*) from (.*);/gm, 'const $1 = require($2);');
    writeFileSync(join(cwd, file), format === 'cjs' ? commonJs : source);
    const cache = join(cwd, 'data', `cache-${name}-${format}`);
    remove(cache);
    run(cwd, [process.execPath, 'node_modules/jest/bin/jest.js', file, '--cacheDirectory', cache], variables);
  }
}

const usage = `Usage: pnpm test:platforms [--directory DIR] [--fail-on-skip] [NAME...]

  NAME             ${Object.keys(platforms).join(', ')} (default: all)
  --directory DIR  install in DIR, which must be outside the repository, and keep it for the next run
  --fail-on-skip   fail if this machine cannot install a platform

archive runs @raft/archive on Node.js and Bun.
npm11 and npm12 run the documented install commands on a clone of the last commit.
wine needs micromamba. If Wine is missing and you are root, it is installed with apt-get.`;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { directory: { type: 'string' }, 'fail-on-skip': { type: 'boolean' }, help: { type: 'boolean' } },
});
// Inside the repository, the workspace's node_modules would hide a dependency that a tarball does not declare.
const isInside = values.directory !== undefined && (resolve(values.directory) + sep).startsWith(root + sep);
if (values.help || isInside || positionals.some((name) => !Object.hasOwn(platforms, name))) {
  console.log(usage);
  process.exit(values.help ? 0 : 2);
}

const directory = resolve(values.directory ?? mkdtempSync(join(tmpdir(), 'raft-platforms-')));
packAll(join(directory, 'packed'));
const results = [];
for (const name of positionals.length > 0 ? positionals : Object.keys(platforms)) {
  console.log(`\n== ${name}`);
  const startedAt = performance.now();
  try {
    await platforms[name](join(directory, name));
    results.push(`${name}: passed in ${Math.round((performance.now() - startedAt) / 1000)} s`);
  } catch (error) {
    if (error instanceof Skip) {
      results.push(`${name}: SKIPPED, ${error.message}`);
      if (values['fail-on-skip']) process.exitCode = 1;
    } else {
      console.error(error);
      results.push(`${name}: FAILED, see above and ${join(directory, name, 'data')}`);
      process.exitCode = 1;
    }
  }
}
console.log(`\n${results.join('\n')}`);
if (values.directory === undefined && process.exitCode !== 1) remove(directory);
