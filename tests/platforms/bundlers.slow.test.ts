// Follows "Bundlers and CommonJS" in the README of @raft/core.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { packages } from '../../scripts/packages.mjs';
import { environment } from '../../scripts/publish.mjs';
import { read, root } from '../repo/files.js';
import { makeFolder } from './folder.js';

const documented = /^esbuild [^`]+/m.exec(read('packages/core/README.md'))?.[0].trim() ?? '';
const banner = /--banner:js=.*/;
const asCommonJs = (command: string): string => command.replace('=esm', '=cjs').replace('.mjs', '.cjs');
const plain = documented.replace(/\\\n.*/s, '');

const embedded = `
  import { joinCluster } from '@raft/embedded';
  void joinCluster({ directory: 'data' }).then(async (cluster) => {
    console.log(await cluster.kv.withLock('report', () => 'sent'));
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

let esbuildDirectory: string;
beforeAll(() => {
  const args = ['-y', '--prefer-offline', '--package=esbuild@0.28.2', '--call', 'command -v esbuild'];
  esbuildDirectory = dirname(execFileSync('npx', args, { encoding: 'utf8', env: environment }).trim());
});

function node(cwd: string, ...args: string[]): string {
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8', timeout: 50_000 });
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

test('require() loads every library', () => {
  const names = packages.map(({ manifest }) => manifest.name).filter((name) => name.startsWith('@raft/'));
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
