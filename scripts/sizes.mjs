// `pnpm sizes` updates the package tables in the READMEs with each package's download size and installed size.
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { packages, packAll, root, tarballName } from './packages.mjs';

const documents = ['README.md', 'README.zh-CN.md'];
/** Matches `| [name](README link) | description | packed | installed | dependencies |`. */
const row = /^\| \[`([^`]+)`\]\([^)]*\) *\|[^|]*\|(.*)\|$/gm;
/** Sizes change with every commit, so a table counts as outdated only if it is off by more than this factor. */
const tolerance = 1.25;

/**
 * Maps each package name to its tarball size, its installed size including dependencies, and its dependency count.
 * @param {string} tarballs
 */
function measure(tarballs) {
  const packed = Object.fromEntries(
    packages.map(({ manifest }) => {
      const tarball = readFileSync(join(tarballs, tarballName(manifest)));
      return [manifest.name, { packed: tarball.length, unpacked: gunzipSync(tarball).length }];
    }),
  );
  return new Map(
    packages.map(({ folder, manifest: { name } }) => {
      const all = withDependencies(folder);
      const sizes = [...all].map(([each, directory]) => packed[each]?.unpacked ?? bytesIn(directory));
      return [name, [packed[name].packed, sizes.reduce((sum, bytes) => sum + bytes, 0), all.size - 1]];
    }),
  );
}

/**
 * Maps the names of a package and all its transitive dependencies to their directories.
 * @param {string} folder
 * @param {Map<string, string>} found
 */
function withDependencies(folder, found = new Map()) {
  const file = join(folder, 'package.json');
  const { name, dependencies = {} } = JSON.parse(readFileSync(file, 'utf8'));
  if (found.has(name)) return found;
  found.set(name, folder);
  // Use a placeholder name, because `resolve.paths` returns null for the name of a built-in module such as `buffer`.
  const folders = createRequire(file).resolve.paths('any') ?? [];
  for (const dependency of Object.keys(dependencies)) {
    const installed = folders.map((parent) => join(parent, dependency)).find((path) => existsSync(path));
    if (installed === undefined) throw new Error(`${dependency}, a dependency of ${name}, is not installed`);
    withDependencies(realpathSync(installed), found);
  }
  return found;
}

/** @param {string} folder */
const bytesIn = (folder) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);

/** @param {number} bytes */
const show = (bytes) => (bytes < 1e6 ? `${Math.round(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`);
/** @param {string} text */
const read = (text) => Number.parseFloat(text) * (text.includes('MB') ? 1e6 : text.includes('kB') ? 1e3 : 1);

/**
 * Returns a message for each package whose size in the tables is outdated.
 * @param {string} tarballs
 */
export function outdated(tarballs) {
  const sizes = measure(tarballs);
  return documents.flatMap((document) => {
    const rows = new Map(
      [...readFileSync(join(root, document), 'utf8').matchAll(row)].map(([, name, cells]) => [name, cells]),
    );
    return [...sizes].flatMap(([name, [packed, installed, dependencies]]) => {
      const [shownPacked = 0, shownInstalled = 0, shownDependencies] = (rows.get(name) ?? '').split('|').map(read);
      /** @type {(shown: number, bytes: number) => boolean} */
      const isNear = (shown, bytes) => shown < bytes * tolerance && shown > bytes / tolerance;
      const isRight =
        isNear(shownPacked, packed) && isNear(shownInstalled, installed) && shownDependencies === dependencies;
      return isRight
        ? []
        : [`${document}: ${name} has ${show(packed)}, ${show(installed)}, ${dependencies} dependencies`];
    });
  });
}

/** @param {string} tarballs */
function write(tarballs) {
  const sizes = measure(tarballs);
  for (const document of documents) {
    const file = join(root, document);
    const text = readFileSync(file, 'utf8').replaceAll(row, (line, name, cells) => {
      const size = sizes.get(name);
      if (size === undefined) throw new Error(`${document} lists ${name}, which is not a published package`);
      const [packed, installed, dependencies] = size;
      return `${line.slice(0, -cells.length - 1)}${show(packed)} | ${show(installed)} | ${dependencies} |`;
    });
    writeFileSync(file, text);
  }
  execFileSync('oxfmt', documents, { cwd: root });
}

if (resolve(process.argv[1] ?? '') === import.meta.filename) {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sizes-'));
  try {
    packAll(folder);
    write(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
