// pnpm exec node scripts/rehearse-release.mjs
// Rehearses `pnpm release` on a loopback registry, with two versions and then a prerelease. Then installs the packages
// into empty directories and runs three nodes in each, using the library or the binaries. Finally repeats the test with
// an installation from a Git URL.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { archiveProgram, counterProgram } from './counter.mjs';
import { environment, packages as published, root } from './packages.mjs';
import { freeBasePort } from './ports.mjs';

const folder = mkdtempSync(join(tmpdir(), 'raft-release-'));
const clone = join(folder, 'clone');
const port = await freeBasePort();
const registry = `http://127.0.0.1:${port}/`;
const registryFlags = [`--registry=${registry}`, `--@raft:registry=${registry}`];

const start = performance.now();
/** @param {string} text */
const log = (text) => console.log(`${((performance.now() - start) / 1000).toFixed(0).padStart(4)} s  ${text}`);

/** @type {import('node:child_process').ChildProcess | undefined} */
let server;
try {
  server = startRegistry();
  await registryIsUp();
  execFileSync('git', ['clone', '--quiet', '-c', 'user.name=Rehearsal', '-c', 'user.email=<>', root, clone]);
  run(clone, 'pnpm', 'install', '--frozen-lockfile', '--prefer-offline');
  assert.match(run(clone, 'pnpm', 'build'), /\b(\d+) cached, \1 total/, 'the build repeated work of the install');
  const first = release();
  bumpVersion();
  const latest = release();
  run(clone, 'pnpm', 'changeset', 'pre', 'enter', 'next');
  bumpVersion();
  await expectTags({ latest, next: release() });
  for (const [name, storage, transport] of [
    ['memory', 'storage-memory', 'transport-memory'],
    ['files', 'storage-file', 'transport-tcp'],
    ['level', 'storage-level', 'transport-grpc'],
  ])
    await useLibrary(name, storage, transport);
  useAdapters();
  await useArchive();
  await usePrevious(first);
  await usePrograms('raft-server, raft-client', emptyFolder('programs', ['raft-server', 'raft-client']));
  await runByName();
  await useRepository('from Git by npm', 'npm', 'install', '--allow-git=root', `git+file://${root}`);
  await useRepository('from Git by pnpm', 'pnpm', 'add', `git+file://${root}`);
  execFileSync('git', ['clone', '--quiet', root, join(folder, 'bare-clone')]);
  run(join(folder, 'bare-clone'), 'pnpm', 'install');
  await useRepository('from a folder', 'npm', 'install', '../bare-clone');
} finally {
  server?.kill('SIGTERM');
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
}

/** @type {(cwd: string, command: string, ...args: string[]) => string} */
function run(cwd, command, ...args) {
  return execFileSync(command, args, {
    cwd,
    env: environment,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();
}

/** Starts a local registry that proxies third-party packages from the registry that npm is configured to use. */
function startRegistry() {
  const config = {
    storage: join(folder, 'registry'),
    uplinks: { others: { url: run(root, 'npm', 'config', 'get', 'registry') } },
    packages: {
      '@raft/*': { access: '$all', publish: '$all' },
      'raft-*': { access: '$all', publish: '$all' },
      '**': { access: '$all', proxy: 'others' },
    },
    log: { type: 'stdout', format: 'pretty', level: 'error' },
  };
  const file = join(folder, 'settings.yaml');
  writeFileSync(file, JSON.stringify(config));
  const directory = join(folder, 'verdaccio');
  mkdirSync(directory);
  const manifest = { private: true, dependencies: { verdaccio: '6.8.0' }, overrides: { 'node-fetch': '2.7.0' } };
  writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest));
  run(directory, 'npm', 'install', '--no-audit', '--no-fund');
  const program = join(directory, 'node_modules/verdaccio/bin/verdaccio');
  return spawn(process.execPath, [program, '--config', file, '--listen', `127.0.0.1:${port}`], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

async function registryIsUp() {
  for (let tries = 0; tries < 600; tries++) {
    if (server?.exitCode !== null) throw new Error('the registry did not start; see its output above');
    const response = await fetch(`${registry}-/ping`).catch(() => undefined);
    if (response?.ok) return;
    await sleep(200);
  }
  throw new Error('the registry did not respond within two minutes');
}

function bumpVersion() {
  writeFileSync(join(clone, '.changeset/rehearsal.md'), "---\n'@raft/core': patch\n---\n\nA rehearsal.\n");
  run(clone, 'pnpm', 'changeset', 'version');
}

/** Publishes all packages and returns their version. */
function release() {
  // This replaces the user's tokens. Publishing fails if it uses the default registry instead of the named one.
  const config = join(folder, 'npmrc');
  writeFileSync(config, `registry=${registry}not/named/\n//127.0.0.1:${port}/:_authToken=rehearsal\n`);
  const env = { ...environment, npm_config_userconfig: config };
  execFileSync('pnpm', ['release', registry], { cwd: clone, env, encoding: 'utf8', stdio: 'pipe' });
  const { version } = JSON.parse(readFileSync(join(clone, 'packages/core/package.json'), 'utf8'));
  assert.equal(run(clone, 'git', 'tag', '--list', `*@${version}`).split('\n').length, published.length);
  log(`published and tagged ${published.length} packages of version ${version}`);
  return version;
}

/** @param {Record<string, string>} tags */
async function expectTags(tags) {
  for (const { manifest } of published) {
    const response = await fetch(`${registry}-/package/${encodeURIComponent(manifest.name)}/dist-tags`);
    assert.deepEqual({ [manifest.name]: await response.json() }, { [manifest.name]: tags });
  }
  log(`each package has the dist-tags ${JSON.stringify(tags)}`);
}

/**
 * @param {string} name
 * @param {string[]} packages
 */
function emptyFolder(name, packages) {
  const directory = join(folder, name);
  mkdirSync(directory);
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ name, private: true, type: 'module' }));
  run(directory, 'npm', 'install', ...registryFlags, ...packages);
  const copies = run(directory, 'npm', 'ls', '@raft/core', '--all', '--parseable').split('\n');
  if (copies.length !== 1) throw new Error(`${name} has ${copies.length} copies of @raft/core`);
  return directory;
}

/**
 * @param {string} name
 * @param {string} storage
 * @param {string} transport
 */
async function useLibrary(name, storage, transport) {
  const directory = emptyFolder(name, ['@raft/core', `@raft/${storage}`, `@raft/${transport}`]);
  writeFileSync(join(directory, 'counter.js'), counterProgram(storage, transport, await freeBasePort()));
  expectOutput(`@raft/core, ${storage}, ${transport}`, run(directory, 'node', 'counter.js'), '3 3 3');
}

/** Tests that an adapter works without the optional peers of the others. */
function useAdapters() {
  const directory = emptyFolder('adapters', ['@raft/embedded', '@raft/adapters']);
  const program = `
    import { rateLimitStore } from '@raft/adapters/express-rate-limit';
    import { joinCluster } from '@raft/embedded';
    const cluster = await joinCluster({ ephemeral: true, logger() {} });
    const { totalHits } = await rateLimitStore(cluster.kv, { prefix: 'rate/', timeoutMs: 120_000 }).increment('client');
    console.log(String(totalHits));
    await cluster.close();`;
  expectOutput('@raft/adapters', run(directory, 'node', '--input-type=module', '-e', program), '1');
}

async function useArchive() {
  const names = ['archive', 'core', 'service', 'storage-file', 'transport-tcp'].map((name) => `@raft/${name}`);
  const directory = emptyFolder('archive', names);
  writeFileSync(join(directory, 'archive.js'), archiveProgram());
  expectOutput('@raft/archive', run(directory, 'node', 'archive.js', String(await freeBasePort())), '100 1 100');
}

/**
 * Tests that the previous version installs none of the new packages, and that npm refuses to mix it with the new core.
 * @param {string} before
 */
async function usePrevious(before) {
  const parts = /** @type {const} */ (['storage-file', 'transport-tcp']);
  const directory = emptyFolder(
    'previous',
    parts.map((name) => `@raft/${name}@${before}`),
  );
  writeFileSync(join(directory, 'counter.js'), counterProgram(...parts, await freeBasePort()));
  expectOutput(`the packages of ${before}`, run(directory, 'node', 'counter.js'), '3 3 3');
  const mixed = ['install', ...registryFlags, '@raft/core@latest', `@raft/storage-file@${before}`];
  const { stderr } = spawnSync('npm', mixed, { cwd: directory, env: environment, encoding: 'utf8' });
  expectOutput(`a new @raft/core with the others of ${before}`, /ERESOLVE/.exec(stderr)?.[0] ?? stderr, 'ERESOLVE');
}

/**
 * Tests installing the repository as a single package.
 * @param {string} what
 * @param {string} manager
 * @param {string[]} args
 */
async function useRepository(what, manager, ...args) {
  const directory = join(folder, what.replaceAll(' ', '-'));
  mkdirSync(directory);
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  writeFileSync(join(directory, 'pnpm-workspace.yaml'), 'dangerouslyAllowAllBuilds: true\n');
  run(directory, manager, ...args);
  const program = counterProgram('storage-file', 'transport-tcp', await freeBasePort(), 'raft-for-typescript');
  writeFileSync(join(directory, 'counter.js'), program);
  expectOutput(what, run(directory, 'node', 'counter.js'), '3 3 3');
  await usePrograms(`the binaries ${what}`, directory);
}

/**
 * @param {string} what
 * @param {string} directory
 */
async function usePrograms(what, directory) {
  // Do not let npx download a missing binary from a registry.
  /** @param {string[]} args */
  const npx = (...args) => run(directory, 'npx', '--no', '--offline', '--', ...args);
  npx('raft-cluster', '--detach', '--base-port', String(await freeBasePort()));
  try {
    // Use a long timeout, because the machine may be busy and this does not test speed.
    /** @param {string[]} args */
    const client = (...args) => npx('raft-client', ...args, '--timeout', '120000');
    client('set', 'key', 'a value');
    expectOutput(what, client('get', 'key'), 'a value');
  } finally {
    npx('raft-cluster', 'stop');
  }
}

/** Tests running the binaries through npx, with nothing installed and an empty cache. */
async function runByName() {
  const directory = join(folder, 'bare');
  mkdirSync(directory);
  /** @param {string[]} args */
  const npx = (...args) =>
    run(directory, 'npx', '--yes', `--cache=${join(folder, 'cache')}`, ...registryFlags, ...args);
  npx('raft-cluster', '--detach', '--base-port', String(await freeBasePort()));
  try {
    npx('raft-client', 'set', 'key', 'a value', '--timeout', '120000');
    expectOutput('by npx raft-cluster alone', npx('raft-client', 'get', 'key', '--timeout', '120000'), 'a value');
  } finally {
    npx('raft-cluster', 'stop');
  }
}

/**
 * @param {string} what
 * @param {string} output
 * @param {string} expected
 */
function expectOutput(what, output, expected) {
  if (output !== expected) throw new Error(`${what}: expected ${expected}, but got ${output}`);
  log(`installed ${what}: the cluster returned ${output}`);
}
