// pnpm exec node scripts/rehearse-release.mjs
// Publishes everything to a registry that runs on this machine, bumps the version by a changeset, publishes again, and uses
// the packages from empty folders: three nodes each time, with a state machine of their own or the programs. Then the same from a Git address.
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { counterProgram } from './counter.mjs';
import { environment, publish, registryFlags } from './publish.mjs';

const root = resolve(import.meta.dirname, '..');
const folder = mkdtempSync(join(tmpdir(), 'raft-release-'));
const clone = join(folder, 'clone');
const port = await freeBasePort();
const registry = `http://127.0.0.1:${port}/`;

const start = performance.now();
/** @param {string} text */
const say = (text) => console.log(`${((performance.now() - start) / 1000).toFixed(0).padStart(4)} s  ${text}`);

/** @type {import('node:child_process').ChildProcess | undefined} */
let server;
try {
  server = startRegistry();
  await registryIsUp();
  execFileSync('git', ['clone', '--quiet', root, clone]);
  run(clone, 'pnpm', 'install', '--frozen-lockfile', '--prefer-offline');
  const first = publishAll();
  writeFileSync(join(clone, '.changeset/rehearsal.md'), "---\n'@raft/core': patch\n---\n\nA rehearsal.\n");
  run(clone, 'pnpm', 'changeset', 'version');
  publishAll();
  for (const [name, storage, transport] of [
    ['memory', 'storage-memory', 'transport-memory'],
    ['files', 'storage-file', 'transport-tcp'],
    ['level', 'storage-level', 'transport-grpc'],
  ])
    await useLibrary(name, storage, transport);
  await upgradeCore(first);
  await usePrograms('raft-server, raft-client', emptyFolder('programs', ['raft-server', 'raft-client']));
  await runByName();
  for (const manager of ['npm', 'pnpm']) await useRepository(`from Git by ${manager}`, manager, `git+file://${root}`);
  execFileSync('git', ['clone', '--quiet', root, join(folder, 'bare-clone')]);
  await useRepository('from a folder', 'npm', '../bare-clone');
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

/** Packages of others come through it from the registry that npm uses here. */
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
  const place = join(folder, 'verdaccio');
  mkdirSync(place);
  const manifest = { private: true, dependencies: { verdaccio: '6.8.0' }, overrides: { 'node-fetch': '2.7.0' } };
  writeFileSync(join(place, 'package.json'), JSON.stringify(manifest));
  run(place, 'npm', 'install', '--no-audit', '--no-fund');
  const program = join(place, 'node_modules/verdaccio/bin/verdaccio');
  return spawn(process.execPath, [program, '--config', file, '--listen', `127.0.0.1:${port}`], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

async function registryIsUp() {
  for (let tries = 0; tries < 600; tries++) {
    if (server?.exitCode !== null) throw new Error('the registry did not start; its messages are above');
    const answer = await fetch(`${registry}-/ping`).catch(() => undefined);
    if (answer?.ok) return;
    await sleep(200);
  }
  throw new Error('the registry did not answer within two minutes');
}

/** Gives the version that was published. */
function publishAll() {
  const packed = join(folder, `packed-${readdirSync(folder).length}`);
  run(clone, 'pnpm', 'pack:all', packed);
  const tarballs = readdirSync(packed);
  for (const name of tarballs) publish(join(packed, name), registry);
  const [, version] = /-(\d+\.\d+\.\d+)\.tgz$/.exec(tarballs[0]) ?? [];
  say(`published ${tarballs.length} packages of version ${version}`);
  return version;
}

/**
 * @param {string} name
 * @param {string[]} packages
 */
function emptyFolder(name, packages) {
  const place = join(folder, name);
  mkdirSync(place);
  writeFileSync(join(place, 'package.json'), JSON.stringify({ name, private: true, type: 'module' }));
  run(place, 'npm', 'install', ...registryFlags(registry), ...packages);
  const copies = run(place, 'npm', 'ls', '@raft/core', '--all', '--parseable').split('\n');
  if (copies.length !== 1) throw new Error(`${name} has ${copies.length} copies of @raft/core`);
  return place;
}

/**
 * @param {string} name
 * @param {string} storage
 * @param {string} transport
 */
async function useLibrary(name, storage, transport) {
  const place = emptyFolder(name, ['@raft/core', `@raft/${storage}`, `@raft/${transport}`]);
  writeFileSync(join(place, 'counter.js'), counterProgram(storage, transport, await freeBasePort()));
  expectOutput(`@raft/core, ${storage}, ${transport}`, run(place, 'node', 'counter.js'), '3 3 3');
}

/**
 * The new core under the storage and the transport of the version before, which must not bring a core of their own.
 * @param {string} before
 */
async function upgradeCore(before) {
  const parts = /** @type {const} */ (['storage-file', 'transport-tcp']);
  const place = emptyFolder('mixed', ['@raft/core', ...parts.map((name) => `@raft/${name}@${before}`)]);
  writeFileSync(join(place, 'counter.js'), counterProgram(...parts, await freeBasePort()));
  expectOutput(`one new @raft/core with the others of ${before}`, run(place, 'node', 'counter.js'), '3 3 3');
}

/**
 * The repository as one package, which npm and pnpm build while they install it.
 * @param {string} what
 * @param {string} manager
 * @param {string} address
 */
async function useRepository(what, manager, address) {
  const place = join(folder, what.replaceAll(' ', '-'));
  mkdirSync(place);
  writeFileSync(join(place, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  writeFileSync(join(place, 'pnpm-workspace.yaml'), 'dangerouslyAllowAllBuilds: true\n');
  run(place, manager, manager === 'npm' ? 'install' : 'add', address);
  const program = counterProgram('storage-file', 'transport-tcp', await freeBasePort(), 'raft-for-typescript');
  writeFileSync(join(place, 'counter.js'), program);
  expectOutput(what, run(place, 'node', 'counter.js'), '3 3 3');
  await usePrograms(`the programs ${what}`, place);
}

/**
 * @param {string} what
 * @param {string} place
 */
async function usePrograms(what, place) {
  // A program that is missing must not be fetched from a registry by its name.
  /** @param {string[]} args */
  const npx = (...args) => run(place, 'npx', '--no', '--offline', '--', ...args);
  npx('raft-cluster', '--detach', '--base-port', String(await freeBasePort()));
  try {
    // Whether it works is the question here, not how fast: the machine may be busy.
    /** @param {string[]} args */
    const client = (...args) => npx('raft-client', ...args, '--timeout', '120000');
    client('set', 'key', 'a value');
    expectOutput(what, client('get', 'key'), 'a value');
  } finally {
    npx('raft-cluster', 'stop');
  }
}

/** On a machine that has nothing yet but npm. */
async function runByName() {
  const place = join(folder, 'bare');
  mkdirSync(place);
  /** @param {string[]} args */
  const npx = (...args) =>
    run(place, 'npx', '--yes', `--cache=${join(folder, 'cache')}`, ...registryFlags(registry), ...args);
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
  say(`installed ${what}: three nodes answer ${output}`);
}

/** A port that starts three free ones, with three more a hundred above: what a cluster takes. */
async function freeBasePort() {
  for (;;) {
    // Below the ports that systems hand out by themselves, as these have to be free a moment later too.
    const base = 10_000 + Math.floor(Math.random() * 20_000);
    const free = await Promise.all([0, 1, 2, 100, 101, 102].map((place) => isFree(base + place)));
    if (free.every(Boolean)) return base;
  }
}

/** @param {number} port */
async function isFree(port) {
  const probe = createServer();
  return new Promise((resolve) => {
    probe.once('error', () => resolve(false));
    probe.listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
  });
}
