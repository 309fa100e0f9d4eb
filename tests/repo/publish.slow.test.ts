import { execSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { read, repositoryFiles, root } from './files.js';

const registry = 'http://127.0.0.1:9/';

/** Runs the release script in a project with one prerelease. The real pnpm only reads its settings, so nothing is published. */
function release(args: readonly string[], npmrc = '') {
  const cwd = temporaryDirectory();
  const calls = join(cwd, 'calls');
  const real = `PATH='${process.env['PATH']}' '${execSync('command -v pnpm', { encoding: 'utf8' }).trim()}'`;
  const pnpm = `#!/bin/sh
case $1 in
  config | --version) ${real} "$@" ;;
  publish) echo "$(${real} config get registry) $*" >> '${calls}' ;;
  *) echo '{ "versions": ["0.1.0"], "dist-tags": {} }' ;;
esac`;
  const files = {
    calls: '',
    'package.json': '{ "name": "@raft/core", "version": "1.0.0-next.0" }',
    'pnpm-workspace.yaml': 'packages: [.]',
    'pnpm-lock.yaml': '',
    '.npmrc': npmrc,
    '.changeset/config.json': '{}',
    '.changeset/pre.json': '{ "mode": "pre", "tag": "next", "initialVersions": {}, "changesets": [] }',
    pnpm,
  };
  mkdirSync(join(cwd, '.changeset'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text, { mode: 0o755 });
  const script = join(root, 'scripts/release.mjs');
  const ended = spawnSync(process.execPath, [script, ...args], { cwd, encoding: 'utf8', env: { PATH: cwd } });
  return { status: ended.status, stderr: ended.stderr, published: readFileSync(calls, 'utf8').match(/.* publish .*/g) };
}

test('a prerelease is published to the named registry, with its own dist-tag', () => {
  expect(release([registry, '--no-git-tag'])).toMatchObject({
    status: 0,
    published: [expect.stringMatching(`^${registry} publish .*--tag next`)],
  });
});

test.each([
  ['is not named', [], undefined, 'Name the registry'],
  ['would be overridden for the scope', [registry], `@raft:registry=${registry}other/`, 'sets @raft:registry'],
])('nothing is published if the registry %s', (_, args, npmrc, message) => {
  expect(release(args, npmrc)).toEqual({ status: 2, stderr: expect.stringContaining(message), published: null });
});

interface Manifest {
  readonly scripts?: Record<string, string>;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
}

const manifest = (path: string): Manifest => JSON.parse(read(path));

// npm installs the root's development dependencies, and ignores `overrides` and `allowBuilds` in pnpm-workspace.yaml.
test('an install from Git runs no install script that compiles or downloads', () => {
  const suspects = new Set<string>();
  const manifests = new Map([[join(root, 'package.json'), 'root']]);
  for (const [path, name] of manifests) {
    const { dependencies, devDependencies, scripts = {} } = JSON.parse(readFileSync(path, 'utf8')) as Manifest;
    const hasScript = Object.keys(scripts).some((script) => /^(pre|post)?install$/.test(script));
    if (hasScript || existsSync(join(dirname(path), 'binding.gyp'))) suspects.add(name);
    for (const needed of Object.keys({ ...dependencies, ...(name === 'root' && devDependencies) })) {
      const folders = createRequire(path).resolve.paths(`${needed}/`) ?? [];
      const found = folders.map((folder) => join(folder, needed, 'package.json')).find((file) => existsSync(file));
      if (found === undefined) suspects.add(needed);
      else manifests.set(realpathSync(found), needed);
    }
  }
  // classic-level selects one of its prebuilt binaries, and protobufjs only checks a version range.
  expect([...suspects].toSorted()).toEqual(['classic-level', 'protobufjs']);
});

test('the root package.json lists the runtime dependencies of every package', () => {
  const needed = repositoryFiles()
    .filter((path) => /^(packages|apps)\/[^/]+\/package\.json$|^proto\/package\.json$/.test(path))
    .flatMap((path) => Object.entries(manifest(path).dependencies ?? {}))
    .filter(([, version]) => !version.startsWith('workspace:'));
  expect(manifest('package.json').dependencies).toEqual(Object.fromEntries(needed));
});

test('the lockfile works with any registry', () => {
  expect(read('pnpm-lock.yaml')).not.toMatch(/https?:|tarball:/);
});

// Version 1 finds the published packages in a line that the CLI no longer prints, and then succeeds without pushing their tags.
test('the release workflow uses a Changesets action that can read the output of the CLI', () => {
  const [, major] = /changesets\/action@v(\d+)/.exec(read('.github/workflows/release.yaml')) ?? [];
  expect(Number(major)).toBeGreaterThanOrEqual(2);
});
