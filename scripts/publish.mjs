// Publishes packed packages: `publish` to a registry on this machine and to no other, for rehearsals; `release.mjs` to the one that it is given.
import { execFileSync } from 'node:child_process';

/**
 * Names the registry for packages with and without a scope alike: npm would send either elsewhere if its settings said so.
 * @param {string} registry
 */
export const destination = (registry) => [`--registry=${registry}`, `--@raft:registry=${registry}`];

/** @param {string} registry */
export function registryFlags(registry) {
  const { hostname, host, protocol } = new URL(registry);
  if (protocol !== 'http:' || !['127.0.0.1', '[::1]', 'localhost'].includes(hostname))
    throw new Error(`${registry} is not on this machine: a rehearsal publishes to a registry on loopback only`);
  return [...destination(registry), `--//${host}/:_authToken=rehearsal`];
}

/** Without what pnpm has put there for the scripts that it runs: npm warns of each such setting. */
export const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));

/** @type {(tarball: string, registry: string) => void} */
export const publish = (tarball, registry) => send(tarball, registryFlags(registry));

/**
 * @param {string} tarball
 * @param {string[]} flags
 */
export function send(tarball, flags) {
  const quietly = ['--ignore-scripts', '--loglevel=error'];
  execFileSync('npm', ['publish', tarball, ...flags, '--access=public', '--tag=latest', ...quietly], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: environment,
  });
}
