import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packages, root } from '../../../scripts/packages.mjs';
import type { Manifest } from '../../../scripts/packages.mjs';

const { version } = packages[0]!.manifest;

/** Runs `program` in an application that has the built packages, except for a copy of the core at `coreVersion`. */
function runWithCore(coreVersion: string, program: string): string {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-mixed-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'node_modules/@raft'), { recursive: true });
  for (const name of ['core', 'storage-memory']) {
    for (const part of ['package.json', 'dist']) {
      const filter = (path: string): boolean => !/\.(map|ts)$/.test(path);
      cpSync(join(root, 'packages', name, part), join(cwd, 'node_modules/@raft', name, part), {
        recursive: true,
        filter,
      });
    }
  }
  const dist = join(cwd, 'node_modules/@raft/core/dist');
  for (const file of readdirSync(dist).filter((name) => name.endsWith('.js'))) {
    const text = readFileSync(join(dist, file), 'utf8');
    writeFileSync(join(dist, file), text.replaceAll(`"${version}"`, `"${coreVersion}"`));
  }
  // These resolve to the repository's core, which is a second copy.
  for (const name of ['monitor', 'storage-memory', 'transport-memory'])
    symlinkSync(join(root, 'packages', name), join(cwd, 'node_modules', `linked-${name}`), 'junction');
  const source = `try { ${program}; console.log('works'); } catch (error) { console.log(error.message); }`;
  return spawnSync(process.execPath, ['--input-type=module', '-e', source], { cwd, encoding: 'utf8' }).stdout.trim();
}

const advice = 'install the same version of all @raft packages';

test('published packages require each other at exactly their own version', () => {
  const { hooks } = createRequire(import.meta.url)('../../../.pnpmfile.cjs') as {
    hooks: { beforePacking(manifest: Manifest): Manifest };
  };
  const names = new Set(packages.map(({ manifest }) => manifest.name));
  const ranges = packages
    .map(({ manifest }) => hooks.beforePacking(manifest))
    .flatMap(({ dependencies, peerDependencies }) => Object.entries({ ...dependencies, ...peerDependencies }))
    .flatMap(([name, range]) => (names.has(name) ? [range] : []));
  expect(new Set(ranges)).toEqual(new Set([version]));
});

test('a package loads only with a core of its own version', () => {
  const program = `await import('@raft/storage-memory')`;
  expect(runWithCore(version, program)).toBe('works');
  expect(runWithCore('9.0.0', program)).toBe(
    `cannot load @raft/storage-memory ${version} with @raft/core 9.0.0; ${advice}`,
  );
});

test('a node from another copy of the core is accepted only if the versions are equal', () => {
  const program = `
    const { createNode } = await import('@raft/core');
    const { memoryStorage } = await import('linked-storage-memory');
    const { memoryNetwork } = await import('linked-transport-memory');
    const { monitor } = await import('linked-monitor');
    const stateMachine = { apply: () => [], query() {}, snapshot() {}, restore() {} };
    monitor(createNode({ id: 'a', storage: memoryStorage(), transport: memoryNetwork().transport({ nodeId: 'a', listen: 'a' }), stateMachine }))`;
  expect(runWithCore(version, program)).toBe('works');
  expect(runWithCore('9.0.0', program)).toBe(
    `cannot use a node from @raft/core 9.0.0 with packages of version ${version}; ${advice}`,
  );
});
