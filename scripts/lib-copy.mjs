// Copies the compiled output of all packages into one directory, and rewrites the imports between them to relative paths.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { compiled, packages } from './packages.mjs';

/**
 * Replaces `lib` with the files that the root package exports. The packages must be built.
 * @param {string} lib
 */
export function writeLib(lib) {
  rmSync(lib, { recursive: true, force: true });
  for (const { folder } of compiled) copy(folder, lib);
  const { version, type } = packages[0].manifest;
  writeFileSync(join(lib, 'package.json'), `${JSON.stringify({ version, type })}\n`);
}

/**
 * @param {string} folder
 * @param {string} lib
 */
function copy(folder, lib) {
  const target = join(lib, basename(folder));
  cpSync(join(folder, 'dist'), target, {
    recursive: true,
    filter: (path) => !/\.(map|tsbuildinfo|bundle)$/.test(path),
  });
  for (const name of readdirSync(target, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.(js|d\.ts)$/.test(path),
  )) {
    const file = join(target, name);
    const text = readFileSync(file, 'utf8')
      // Examples in doc comments need the name that an application imports, not a relative path.
      .replaceAll(/^( *\* import .* from ')@raft\//gm, '$1raft-for-typescript/')
      .replaceAll(
        /(['"])(@raft\/[a-z-]+)(\/[a-z/-]+)?\1/g,
        (_, quote, to, entry = '') => quote + importPathOf(to, entry, file, lib) + quote,
      )
      .replace(/^\/\/# sourceMappingURL=.*\n?/m, '');
    writeFileSync(file, text);
  }
}

/**
 * Returns the relative import path from a file in lib/ to a package's entry point.
 * @param {string} name
 * @param {string} entry
 * @param {string} from
 * @param {string} lib
 */
function importPathOf(name, entry, from, lib) {
  const { folder, manifest } = packages.find((one) => one.manifest.name === name) ?? {};
  const target = manifest?.exports?.[`.${entry}`];
  if (folder === undefined || target === undefined)
    throw new Error(
      `${from} imports ${name}${entry}, which is not an entry point; if that file is stale, run node scripts/clean.mjs`,
    );
  const file = join(lib, basename(folder), relative('dist', target.default));
  const specifier = relative(dirname(from), file).replaceAll('\\', '/');
  return specifier.startsWith('.') ? specifier : `./${specifier}`;
}
