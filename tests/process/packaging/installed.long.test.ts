import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { counterProgram } from '../../../scripts/counter.mjs';
import { environment } from '../../../scripts/packages.mjs';
import { read, root } from '../../repo/files.js';
import { freeBasePort } from '../../support/ports.js';

const node = (...args: readonly string[]): string =>
  execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' }).trim();

/**
 * Returns a script that prints whether two copies of the core are identical, and whether an error from the other copy
 * passes `instanceof` checks against this copy's classes.
 */
const twoCopies = (other: string): string => `
  import { RaftError, StorageError, TimeoutError } from '@raft/core';
  import { StorageError as Other } from '${other}';
  const error = new Other('RAFT_STORAGE_FULL', 'disk full');
  console.log(Other === StorageError, ...[RaftError, StorageError, TimeoutError].map((type) => error instanceof type));
`;

test('the repository works as a single package, with its libraries and commands, outside the workspace', () => {
  node('scripts/prepare.mjs');
  const manifest = JSON.parse(read('package.json')) as {
    bin: Record<string, string>;
    exports: Record<string, unknown>;
  };
  const named = Object.keys(manifest.exports).filter((path) => path !== './*' && path !== './testkit/vitest');
  const libraries = [
    'archive',
    'core',
    'kv',
    'proto',
    'storage-file',
    'storage-level',
    'transport-grpc',
    'transport-tcp',
  ];
  const paths = [...named, ...libraries.map((name) => `./${name}`)].filter((path) => path !== './package.json');
  // Importing the package by its own name resolves it as users would. All subpaths share one copy of the core.
  const specifiers = paths.map((path) => join('raft-for-typescript', path));
  const script = `
    const all = await Promise.all(${JSON.stringify(specifiers)}.map((specifier) => import(specifier)));
    const { createNode } = await import('raft-for-typescript/core');
    console.log(all.length, all[0].createNode === createNode);`;
  expect(node('--input-type=module', '-e', script)).toBe(`${paths.length} true`);
  const version = /"version": "(.*)"/.exec(read('packages/core/package.json'))?.[1];
  for (const program of Object.values(manifest.bin)) expect(node(program, '--version')).toBe(version);
});

test('the tarballs from `pnpm pack:all`, installed as it suggests, are enough to run three nodes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-packed-'));
  const { packageManager } = JSON.parse(read('package.json')) as { packageManager: string };
  const workflow = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'owner/raft' };
  const run = (cwd: string, command: string): string =>
    execFileSync(command, { cwd, shell: true, encoding: 'utf8', env: { ...environment, ...workflow } }).trim();
  try {
    const advice = run(root, `npx -y ${packageManager} --silent pack:all "${folder}"`);
    for (const [storage, transport] of [
      ['storage-memory', 'transport-memory'],
      ['storage-file', 'transport-tcp'],
    ] as const) {
      const place = join(folder, storage);
      mkdirSync(place);
      writeFileSync(join(place, 'package.json'), '{ "type": "module" }');
      writeFileSync(join(place, 'counter.js'), counterProgram(storage, transport, await freeBasePort()));
      const lines = advice.split('\n').filter((line) => line.includes(storage) && line.includes(transport));
      // Pick the shortest line, because the line for the commands lists these packages too.
      const install = lines.toSorted((a, b) => a.length - b.length)[0];
      run(place, `${install} --prefer-offline --no-audit --no-fund`);
      expect(run(place, 'node counter.js')).toBe('3 3 3');
      const packed = JSON.parse(readFileSync(join(place, `node_modules/@raft/${storage}/package.json`), 'utf8'));
      expect(packed.dependencies).not.toHaveProperty('@raft/core');
      expect(packed).toMatchObject({
        peerDependencies: { '@raft/core': packed.version },
        repository: { url: 'git+https://git.example/owner/raft.git', directory: `packages/${storage}` },
      });
      // A bundler or a linked directory can still give the storage package a separate copy of the core.
      const copy = `node_modules/@raft/${storage}/node_modules/@raft/core`;
      cpSync(join(place, 'node_modules/@raft/core'), join(place, copy), { recursive: true });
      writeFileSync(join(place, 'twice.js'), twoCopies(`./${copy}/dist/index.js`));
      expect(run(place, 'node twice.js')).toBe('false true true false');
      // The file backend still has the three increments from the first run.
      expect(run(place, 'node counter.js')).toMatch(/^([36]) \1 \1$/);
    }
    const place = join(folder, 'by-name');
    mkdirSync(place);
    writeFileSync(join(place, 'package.json'), '{}');
    run(place, 'npm install ../raft-cluster-*.tgz ../raft-server-*.tgz --prefer-offline --no-audit --no-fund');
    const { version } = JSON.parse(read('apps/cluster/package.json')) as { version: string };
    expect(run(place, 'node node_modules/raft-cluster/cluster.js --version')).toBe(version);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
