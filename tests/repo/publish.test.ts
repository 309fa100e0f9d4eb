import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { publish, registryFlags } from '../../scripts/publish.mjs';
import { temporaryDirectory } from '../support/cleanup.js';
import { read, repositoryFiles, root } from './files.js';

test('a release rehearsal refuses to publish to a non-local registry', () => {
  for (const registry of [
    'https://packages.example/',
    'http://127.0.0.1.example/',
    'https://127.0.0.1/',
    'http://192.0.2.1:4873/',
  ])
    expect(() => publish('nothing.tgz', registry)).toThrow(/is not on this machine/);
});

test('scoped and unscoped packages are both published to the given registry', () => {
  expect(registryFlags('http://127.0.0.1:4873/')).toEqual([
    '--registry=http://127.0.0.1:4873/',
    '--@raft:registry=http://127.0.0.1:4873/',
    '--//127.0.0.1:4873/:_authToken=rehearsal',
  ]);
});

test('a release publishes only unpublished packages and passes the registry to every npm call', () => {
  const folder = temporaryDirectory();
  // These stubs are the only commands on the PATH, so nothing is actually published.
  const calls = join(folder, 'calls');
  const npm = `#!/bin/sh\necho "$*" >> '${calls}'\ncase "$2" in @raft/core@*) echo "\${2##*@}";; esac\n`;
  writeFileSync(join(folder, 'npm'), npm, { mode: 0o755 });
  writeFileSync(join(folder, 'pnpm'), '#!/bin/sh\n', { mode: 0o755 });
  const release = (...args: string[]) =>
    spawnSync(process.execPath, [join(root, 'scripts/release.mjs'), ...args], {
      encoding: 'utf8',
      env: { PATH: folder },
    });
  expect(release()).toMatchObject({ status: 2, stderr: expect.stringContaining('Name the registry') });
  const { status, stdout, stderr } = release('http://127.0.0.1:9/');
  expect([status, stderr]).toEqual([0, '']);
  expect(stdout).toContain('published @raft/kv@');
  expect(stdout).not.toContain('published @raft/core@');
  expect(stdout).toMatch(/@raft\/proto@.*@raft\/kv@.*@raft\/testkit@/s);
  expect(stdout).toMatch(/raft-server@.*raft-cluster@/s);
  const lines = readFileSync(calls, 'utf8').trim().split('\n');
  expect(lines.filter((line) => line.startsWith('publish ')).length).toBe(stdout.trim().split('\n').length);
  const named = '--registry=http://127.0.0.1:9/ --@raft:registry=http://127.0.0.1:9/';
  expect(lines.filter((line) => !line.includes(named))).toEqual([]);
});

interface Manifest {
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
}

const manifest = (path: string): Manifest => JSON.parse(read(path));

test('the root package.json includes the dependencies needed to bundle the apps and libraries', () => {
  const { dependencies, devDependencies } = manifest('package.json');
  const needed = repositoryFiles()
    .filter((path) => /^(packages\/[^/]+|apps\/(client|server))\/package\.json$/.test(path))
    .flatMap((path) => Object.entries(manifest(path).devDependencies ?? {}));
  expect({ ...dependencies, ...devDependencies }).toMatchObject(
    Object.fromEntries(needed.filter(([, version]) => !version.startsWith('workspace:'))),
  );
});

test('the root package.json lists the runtime dependencies of every package', () => {
  const needed = repositoryFiles()
    .filter((path) => /^(packages|apps)\/[^/]+\/package\.json$|^proto\/package\.json$/.test(path))
    .flatMap((path) => Object.entries(manifest(path).dependencies ?? {}))
    .filter(([, version]) => !version.startsWith('workspace:'));
  expect(manifest('package.json').dependencies).toEqual(Object.fromEntries(needed));
});
