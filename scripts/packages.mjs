import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {string} type
 * @property {boolean} [private]
 * @property {object} [repository]
 * @property {Record<string, string>} [bin]
 * @property {Record<string, { '@raft/source'?: string, types?: string, default: string }>} [exports]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [peerDependencies]
 */

export const root = resolve(import.meta.dirname, '..');

/** The environment without the `npm_*` variables that pnpm sets for scripts, because npm warns about each of them. */
export const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));

/**
 * All packages that are published: the folder and the manifest of each.
 * @type {{ folder: string, manifest: Manifest }[]}
 */
export const packages = ['packages', 'apps']
  .flatMap((parent) => readdirSync(join(root, parent)).map((name) => join(root, parent, name)))
  .concat(join(root, 'proto'))
  .map((folder) => ({ folder, manifest: JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) }))
  .filter(({ manifest }) => manifest.private !== true);

/** The packages that have sources. The others are only aliases for one of these. */
export const compiled = packages.filter(({ folder }) => existsSync(join(folder, 'tsconfig.json')));

/** @param {Manifest} manifest */
export const tarballName = ({ name, version }) => `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;

/**
 * Writes a tarball of each package, as it would be published, to `folder`.
 * @param {string} folder
 */
export function packAll(folder) {
  const names = packages.flatMap(({ manifest }) => ['--filter', manifest.name]);
  // On Windows, pnpm is a batch file, which only a shell can run.
  const shell = process.platform === 'win32';
  execFileSync('pnpm', ['--recursive', ...names, 'pack', '--pack-destination', shell ? `"${folder}"` : folder], {
    shell,
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}
