// Follows "Bundlers and CommonJS" in the README of @raft/core.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { packages } from '../../scripts/packages.mjs';
import { environment } from '../../scripts/packages.mjs';
import { read, root } from '../repo/files.js';
import { makeFolder } from './folder.js';

const documented = /^esbuild [^`]+/m.exec(read('packages/core/README.md'))?.[0].trim() ?? '';
const banner = /--banner:js=.*/;
const asCommonJs = (command: string): string => command.replace('=esm', '=cjs').replace('.mjs', '.cjs');
const plain = documented.replace(/\\\n.*/s, '');

// Opening a pipe that has no writer blocks a thread of the pool, so the lock is granted only if the I/O thread works.
const embedded = `
  import { execFileSync } from 'node:child_process';
  import { open, openSync } from 'node:fs';
  import { joinCluster } from '@raft/embedded';
  void joinCluster({ directory: 'data' }).then(async (cluster) => {
    execFileSync('mkfifo', ['pipe']);
    for (let i = 0; i < 4; i++) open('pipe', 'r', () => {});
    console.log(await cluster.kv.withLock('report', () => 'sent').finally(() => openSync('pipe', 'r+')));
    await cluster.close();
  });`;
const monitored = `
  import { createServer, get } from 'node:http';
  import { joinCluster } from '@raft/embedded';
  import { monitor } from '@raft/monitor';
  void joinCluster({ directory: 'data' }).then((cluster) => {
    const server = createServer(monitor(cluster.node)).listen(0, '127.0.0.1', async () => {
      const { port } = server.address();
      for (const path of ['/', '/metrics']) {
        const response = await new Promise((resolve) => get({ host: '127.0.0.1', port, path, agent: false }, resolve));
        console.log(path, response.resume().statusCode);
      }
      server.close();
      await cluster.close();
    });
  });`;
const application = read('tests/platforms/application.mjs');
const blocking = read('tests/platforms/blocking.mjs');
const external = `${plain} --external:@raft/embedded`;

/** Installs a package in the npx cache, and returns the path of its command. */
function commandOf(name: string, version: string): string {
  const args = ['-y', '--prefer-offline', `--package=${name}@${version}`, '--call', `command -v ${name}`];
  return execFileSync('npx', args, { encoding: 'utf8', env: environment }).trim();
}

let esbuildDirectory: string;
beforeAll(() => void (esbuildDirectory = dirname(commandOf('esbuild', '0.28.2'))));

function node(cwd: string, ...args: string[]): string {
  const env = { ...process.env, UV_THREADPOOL_SIZE: '4' };
  const { error, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8', timeout: 150_000 });
  expect(error, `the process did not exit: ${stdout}${stderr}`).toBeUndefined();
  return stdout + stderr;
}

function install(cwd: string, name: string): void {
  const link = join(cwd, 'node_modules', name);
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(join(root, 'node_modules', name), link);
}

/** Bundles `source`, and runs the result with only the packages that `command` names as external. */
async function bundleAndRun(source: string, command: string): Promise<string> {
  const { cwd } = await makeFolder();
  writeFileSync(join(cwd, 'app.js'), source);
  install(cwd, '@raft');
  const env = { ...process.env, PATH: `${esbuildDirectory}:${process.env['PATH']}` };
  execFileSync('sh', ['-c', command], { cwd, env, stdio: 'pipe' });
  rmSync(join(cwd, 'node_modules/@raft'));
  for (const [, name = ''] of command.matchAll(/--external:(\S+)/g)) install(cwd, name);
  return node(cwd, /--outfile=(\S+)/.exec(command)?.[1] ?? '', 'grpc/level');
}

test.each([
  ['gRPC and LevelDB as ESM', application, documented, /^grpc\/level 3 6\n$/],
  ['gRPC and LevelDB as CommonJS', application, asCommonJs(documented).replace(banner, ''), /^grpc\/level 3 6\n$/],
  ['@raft/monitor', monitored, documented, /^\/ 200\n\/metrics 200\n$/],
  ['@raft/embedded as ESM, without settings', embedded, plain, /^sent\n$/],
  ['@raft/embedded as CommonJS, without settings', embedded, asCommonJs(plain), /^sent\n$/],
  ['thread: true as ESM', blocking, external, /^held\n$/],
  ['thread: true as CommonJS', blocking, asCommonJs(external), /^held\n$/],
])('a bundle runs %s', async (_, source, command, output) => {
  expect(await bundleAndRun(source, command)).toMatch(output);
});

test.each([
  [banner, application, /Dynamic require of ".*" is not supported/],
  ['--external:classic-level', application, /__dirname is not defined/],
  ['--external:@raft/monitor', monitored, /^\/ 404\n/],
])('a bundle fails without %s', async (setting, source, output) => {
  expect(await bundleAndRun(source, documented.replace(setting, ''))).toMatch(output);
});

test.each([
  ['ESM', plain],
  ['CommonJS', asCommonJs(plain)],
])('thread: true in a bundle as %s fails at startup, and names the package to keep external', async (_, command) => {
  expect(await bundleAndRun(blocking, command)).toMatch(/^InvalidArgumentError.*@raft\/embedded, as external/m);
});

/** Bundles `source` into `dist/main.js`. Also returns the directory of webpack and its dependencies. */
async function bundleWithWebpack(source: string): Promise<{ cwd: string; modules: string }> {
  const { cwd } = await makeFolder();
  writeFileSync(join(cwd, 'app.js'), source);
  install(cwd, '@raft');
  const modules = dirname(dirname(commandOf('webpack', '5.114.3')));
  const webpack = join(modules, 'webpack');
  // Minifying is slow, and the tests of the I/O thread cover it.
  const config = { mode: 'production', target: 'node', entry: './app.js', optimization: { minimize: false } };
  const build = `require(${JSON.stringify(webpack)})(${JSON.stringify(config)}, (error, stats) =>
    process.stdout.write(String(error ?? stats.toString('errors-warnings'))))`;
  expect(node(cwd, '-e', build)).toBe('webpack compiled successfully');
  rmSync(join(cwd, 'node_modules/@raft'));
  return { cwd, modules };
}

test('a webpack bundle runs @raft/embedded, without settings', async () => {
  const { cwd } = await bundleWithWebpack(embedded);
  // webpack sets NODE_ENV to production, where running without peers logs a warning.
  expect(node(cwd, 'dist/main.js')).toMatch(/^sent\nraft warn: peers is not set.*\n$/);
});

test('errors keep their names in a bundle that terser has minified', async () => {
  const { cwd, modules } = await bundleWithWebpack(`
    import { InvalidArgumentError, TimeoutError } from '@raft/core';
    const error = new InvalidArgumentError('invalid');
    console.log(error.name, error instanceof TimeoutError);`);
  const flags = ['--compress', '--mangle', '--toplevel', '--output', 'dist/minified.js'];
  expect(node(cwd, join(modules, 'terser/bin/terser'), 'dist/main.js', ...flags)).toBe('');
  expect(node(cwd, 'dist/minified.js')).toBe('InvalidArgumentError false\n');
});

test('require() loads every library', () => {
  const names = packages
    .filter(({ manifest }) => manifest.name.startsWith('@raft/'))
    .flatMap(({ manifest: { name, exports = {} } }) =>
      '.' in exports ? name : Object.keys(exports).map((path) => name + path.slice(1)),
    );
  const script = `console.log(${JSON.stringify(names)}.map((name) => require(name)).length)`;
  expect(node(root, '-e', script)).toBe(`${names.length}\n`);
});

test.each(['nodenext', 'node20'])('a CommonJS TypeScript project compiles and runs with module %s', async (module) => {
  const { cwd } = await makeFolder();
  for (const name of ['@raft', '@types/node']) install(cwd, name);
  writeFileSync(join(cwd, 'app.cts'), embedded);
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  expect(node(cwd, compiler, '--module', module, '--strict', '--types', 'node', 'app.cts')).toBe('');
  expect(node(cwd, 'app.cjs')).toBe('sent\n');
});
