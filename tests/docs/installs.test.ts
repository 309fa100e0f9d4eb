// npm asks the registry for any dependency whose tarball an install leaves out, and the project does not own its names there.
import { posix } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import pnpmfile from '../../.pnpmfile.cjs';
import { packages, tarballName } from '../../scripts/packages.mjs';
import { read, repositoryFiles } from '../repo/files.js';

const manifests = new Map(packages.map(({ manifest }) => [manifest.name, manifest]));

/** Returns the project's packages that those in `names` need, directly or indirectly, and that `names` lacks. */
function missingFrom(names: readonly string[]): string[] {
  const needed = new Set(names);
  for (const name of needed) {
    const { dependencies, peerDependencies } = manifests.get(name)!;
    for (const each of Object.keys({ ...dependencies, ...peerDependencies })) if (manifests.has(each)) needed.add(each);
  }
  return [...needed].filter((name) => !names.includes(name)).toSorted();
}

/** Returns the packages whose tarballs match a path with wildcards. */
function matching(path: string): string[] {
  const pattern = new RegExp(`^${posix.basename(path).replaceAll('.', '\\.').replaceAll('*', '.*')}$`);
  return [...manifests.values()].filter((manifest) => pattern.test(tarballName(manifest))).map(({ name }) => name);
}

/** Returns what is wrong with the install commands in a text. A Dockerfile installs the tarballs that it copies. */
function problemsIn(text: string): string[] {
  const commands = text
    .replaceAll('\\\n', '')
    .matchAll(/\b(?:(?:npm|pnpm|yarn|bun) (?:install|i|add)|COPY) ([^`\n&#]*)/g);
  return [...commands].flatMap(([, line = '']) => {
    const words = line.split(' ');
    const files = words.filter((word) => word.endsWith('.tgz'));
    return [
      ...words
        .filter((word) => /^(@raft\/|raft-)/.test(word) && !files.includes(word))
        .map((name) => `${name} is not a file`),
      ...files.filter((file) => matching(file).length === 0).map((file) => `${file} matches no package`),
      ...missingFrom(files.flatMap(matching)).map((name) => `${name} is missing`),
    ];
  });
}

it('every documented install names the files of all the packages that it needs', () => {
  const paths = repositoryFiles().filter((path) => /(\.md|Dockerfile)$/.test(path));
  expect(paths.filter((path) => read(path).includes('.tgz'))).toEqual(
    expect.arrayContaining(['README.md', 'README.zh-CN.md', 'apps/server/deploy/Dockerfile']),
  );
  expect(paths.flatMap((path) => problemsIn(read(path)).map((problem) => `${path}: ${problem}`))).toEqual([]);
});

it.each([
  ['npm install v/raft-core-*.tgz \\\n v/raft-transport-tcp-*.tgz', ['@raft/net is missing', '@raft/proto is missing']],
  ['COPY --from=build /packed/raft-cluster-*.tgz /packed/', ['raft-server is missing']],
  ['Run `pnpm add express @raft/core`.', ['@raft/core is not a file']],
  ['npm i ./raft-tcp-*.tgz', ['./raft-tcp-*.tgz matches no package']],
])('detects the incomplete install %j', (text, problems) => {
  expect(problemsIn(text)).toEqual(problems);
});

it.each(['README.md', 'README.zh-CN.md'])(
  'each row of the package table in %s names what the package needs',
  (path) => {
    const rows = read(path).match(/^\| \[`@raft\/.*/gm) ?? [];
    expect(rows.length).toBeGreaterThan(2);
    for (const row of rows) {
      const [name = '', ...others] = row.match(/@raft\/[a-z-]+/g)!;
      expect({ name, needs: others.toSorted() }).toEqual({ name, needs: missingFrom(['@raft/core', name]) });
    }
  },
);

it('a packed file has its siblings as peers, because npm queries the registry for a regular dependency', () => {
  const siblings = () =>
    packages
      .flatMap(({ manifest }) => Object.keys(pnpmfile.hooks.beforePacking(manifest).dependencies ?? {}))
      .filter((name) => manifests.has(name));
  expect(siblings()).toContain('@raft/proto');
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('RAFT_PACK_FILES', 'true');
  expect(siblings()).toEqual([]);
});
