import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { root } from '../repo/files.js';
import { blocksOf, manual, namesInTables, withPackageImports } from './documents.js';
import { referenceChecks } from './reference.js';

/** Variables that code fragments may use without declaring them. */
const given = `
import type * as core from '@raft/core';
import type { Cluster } from '@raft/embedded';
import type { KvClient } from '@raft/kv';
declare global {
  const node: core.RaftNode<any, any, any, any>;
  const transport: core.Transport;
  const connector: core.Connector;
  const logger: core.Logger;
  const signal: AbortSignal;
  const command: Uint8Array;
  const client: KvClient;
  const kv: KvClient;
  const cluster: Cluster;
}
`;

/** Each table must have exactly one row for every member of the type. */
const tables = [
  ['docs/errors.md', '## Codes', '@raft/core', 'RaftErrorCode'],
  ['packages/core/README.md', '## Options', '@raft/core', 'keyof RaftNodeOptions<never, never, never, never>'],
  ['packages/core/README.md', '## Membership', '@raft/core', 'Exclude<keyof MembershipOptions, keyof CallOptions>'],
  ['packages/storage-file/README.md', '## Options', '@raft/storage-file', 'keyof FileStorageOptions'],
  ['packages/storage-level/README.md', '## Options', '@raft/storage-level', 'keyof LevelStorageOptions'],
  ['packages/transport-tcp/README.md', '## Options', '@raft/transport-tcp', 'keyof TcpTransportOptions'],
  ['packages/transport-grpc/README.md', '## Options', '@raft/transport-grpc', 'keyof GrpcTransportOptions'],
  ['packages/service/README.md', '## Client options', '@raft/service', 'keyof StateMachineClientOptions<1>'],
  ['packages/service/README.md', '## Server options', '@raft/service', 'keyof ServiceOptions'],
  ['docs/testing.md', '## A state machine', '@raft/testkit', 'keyof StateMachineSuiteOptions<1, 1, 1, 1>'],
  ['docs/testing.md', '### Options of `simulate`', '@raft/testkit', 'keyof SimulationOptions'],
  ['docs/testing.md', '### Options of `simulateMany`', '@raft/testkit', 'keyof BatchOptions'],
] as const;

const compilerOptions = {
  target: 'es2023',
  lib: ['es2023', 'esnext.disposable'],
  module: 'nodenext',
  types: ['node'],
  strict: true,
  exactOptionalPropertyTypes: true,
  moduleDetection: 'force',
  skipLibCheck: true,
  rewriteRelativeImportExtensions: true,
  rootDir: '.',
  outDir: 'out',
};

const execute = promisify(execFile);
const blocks = manual.flatMap((path) => blocksOf(path)).filter(({ language }) => language === 'ts');
const programs = blocks.filter(({ runs }) => runs);
let folder: string;

beforeAll(async () => {
  // Compile outside the repository against the built packages, as a user would.
  folder = await mkdtemp(join(tmpdir(), 'raft-docs-'));
  await symlink(join(root, 'node_modules'), join(folder, 'node_modules'));
  await save('package.json', '{ "type": "module" }');
  await save('tsconfig.json', JSON.stringify({ compilerOptions }));
  await save('given.ts', given);
  for (const [name, text] of referenceChecks()) await save(`reference/${name}.ts`, text);
  for (const { path, line, file = `line-${line}.ts`, text } of blocks)
    await save(join(path, file), withPackageImports(text));
  for (const [path, heading, from, type] of tables) {
    const names = type.match(/\b(?!Exclude)[A-Z]\w+/g)?.join(', ');
    const rows = namesInTables(path, heading).map((name) => `${name}: true`);
    const text = `import type { ${names} } from '${from}';\nconst rows: Record<${type}, true> = { ${rows.join(', ')} };\n`;
    await save(join(path, `${heading.replaceAll(/\W+/g, '-')}.ts`), text);
  }
});
afterAll(async () => rm(folder, { recursive: true, force: true }));

async function save(path: string, text: string): Promise<void> {
  await mkdir(dirname(join(folder, path)), { recursive: true });
  await writeFile(join(folder, path), text);
}

it('the code in the docs type-checks, and the reference and the option tables are complete', async () => {
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  const tsc = execute(process.execPath, [compiler, '-p', folder]);
  const { stdout } = await tsc.catch((error: { stdout: string }) => error);
  expect(stdout).toBe('');
});

it('the runnable examples finish and print what their comments say', async ({ signal }) => {
  // Run them all in one process, because starting Node.js takes longer than most examples.
  const files = programs.map(({ path, file = '' }) => `./out/${path}/${file.replace(/ts$/, 'js')}`);
  await save('all.js', files.map((file) => `console.log('${file}');\nawait import('${file}');\n`).join(''));
  const { stdout } = await execute(process.execPath, [join(folder, 'all.js')], { cwd: folder, signal });
  const promised = programs.map(({ text }, at) => [
    files[at],
    ...[...text.matchAll(/console\.log.*\/\/ (.*)/g)].map(([, line]) => line),
  ]);
  expect(promised.length).toBeGreaterThan(0);
  expect(stdout.trimEnd().split('\n')).toEqual(promised.flat());
});

it('the first example of each library runs, even if it prints nothing', async ({ signal }) => {
  const imports = manual
    // @raft/member has no public API to show.
    .filter((path) => path.startsWith('packages/') && path !== 'packages/member/README.md')
    .map((readme) => blocks.find(({ path }) => path === readme) ?? expect.unreachable(`${readme} has no example`))
    .filter(({ runs }) => !runs)
    .map(({ path, line, file = `line-${line}.ts` }) => `import './${path}/${file}';\n`);
  // The testkit's example needs a test runner.
  await save('first.test.js', imports.join(''));
  // The packages are symlinked here, so Vitest would otherwise treat them as sources and transform them.
  await save('vitest.config.js', 'export default { test: { server: { deps: { external: [/[/]dist[/]/] } } } };');
  const vitest = [
    join(root, 'node_modules/vitest/vitest.mjs'),
    'run',
    '--no-cache',
    '--testTimeout=0',
    'first.test.js',
  ];
  const { stdout } = await execute(process.execPath, vitest, { cwd: folder, signal });
  expect(stdout).toContain('1 passed');
});
